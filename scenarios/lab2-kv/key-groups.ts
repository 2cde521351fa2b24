/**
 * Splits a history into groups of operations that share no keys, and checks each by itself. That is
 * far cheaper than one search, in which the uncertain operations of all keys multiply.
 *
 * A declaration does not say which keys it uses, and those may depend on the store. So each search
 * records the keys that it has used, and groups that turn out to share one are joined.
 */
import type { StoreOperation } from '../../kvsrv/index.ts';
import { checkOperations } from '../../porcupine-ts/check.ts';
import type { CheckResult, Operation, VersionedKvOutput } from '../../porcupine-ts/index.ts';
import type { Model } from '../../porcupine-ts/model/model.ts';
import { ALL_KEYS } from './declared-store.ts';
import type { CallArgs } from './operations.ts';
import type { TimedInput } from './timed-input.ts';

export type TimedOperation = Operation<TimedInput, VersionedKvOutput>;

/** The search of one group is limited to this many steps. */
const MAX_STEPS = 200_000;

/** The name of {@link lastOperation}. No method of a clerk has it. */
export const LAST = '\0last';

/** Reads some keys, so that their timers may fire. No recorded result is equal to its result. */
export const lastOperation: StoreOperation = {
  labs: [],
  draw: () => [],
  apply: (store, ...keys) => keys.map((key) => store.has(key as string)),
};

/** The model for one search. */
export interface WatchedModel<S> {
  readonly model: Model<S, TimedInput, VersionedKvOutput>;
  /** The keys that the model's steps have used so far. */
  readonly used: ReadonlySet<string>;
  hasOverflowed(): boolean;
}

interface Searched<S> extends WatchedModel<S> {
  /** The indices of the group's operations in the history. */
  readonly indices: readonly number[];
  readonly result: CheckResult<TimedInput, VersionedKvOutput>;
}

/**
 * Returns an order in which each group is legal, or a group that is illegal whatever the others do.
 * Returns undefined if it finds neither. A step may have iterated over the keys of other groups, so
 * the caller must verify the order.
 */
export function checkByGroups<S>(
  operations: readonly TimedOperation[],
  create: () => WatchedModel<S>,
): { order: number[] } | { illegal: Searched<S> } | undefined {
  const groups = new KeyGroups(operations);
  const search = (indices: readonly number[], last: TimedOperation[] = []): Searched<S> => {
    const watched = create();
    const own = [...indices.map((i) => operations[i]!), ...last];
    const result = checkOperations(watched.model, own, { maxSteps: MAX_STEPS });
    groups.join(indices[0]!, watched.used);
    return { ...watched, indices, result };
  };
  for (let all = groups.list(); all.length > 1; all = groups.list()) {
    const searched = all.map((indices) => search(indices));
    if (groups.list().length < all.length) continue;
    if (searched.every(({ result }) => result.verdict === 'ok'))
      return { order: merged(operations, searched) };
    const illegal = searched.find(isExhausted);
    if (illegal === undefined || searched.some(({ used }) => used.has(ALL_KEYS))) return undefined;
    // In some other order, another group might write this one's keys. An impossible last operation
    // makes a search try all orders.
    const joins = groups.joins;
    const isConfined = all
      .filter((indices) => indices.some((i) => 'args' in operations[i]!.input))
      .every((indices) =>
        isExhausted(search(indices, [impossibleLast(operations, groups.keysOf(indices[0]!))])),
      );
    if (!isConfined) return undefined;
    if (groups.joins === joins) return { illegal };
  }
  return undefined;
}

/** Returns true if a search has tried all orders, and has used keys only by their names. */
function isExhausted(searched: Searched<unknown>): boolean {
  const { result, used } = searched;
  return result.verdict === 'illegal' && !searched.hasOverflowed() && !used.has(ALL_KEYS);
}

function impossibleLast(operations: readonly TimedOperation[], keys: string[]): TimedOperation {
  const end = operations.reduce((max, one) => Math.max(max, one.return ?? one.call), 0);
  const times = { callMs: 0, returnMs: Number.MAX_SAFE_INTEGER };
  const input = { op: LAST, args: keys, times } as never;
  return { clientId: LAST, input, output: { err: 'OK' }, call: end + 1, return: end + 2 };
}

/** Interleaves the orders of the groups. Each operation takes effect as early as it can. */
function merged(
  operations: readonly TimedOperation[],
  searched: readonly Searched<unknown>[],
): number[] {
  const timed = searched.flatMap(({ indices, result }) => {
    let at = -Infinity;
    return result.linearization![0]!.map((i) => {
      at = Math.max(at, operations[indices[i]!]!.call);
      return { index: indices[i]!, at };
    });
  });
  return timed.toSorted((a, b) => a.at - b.at).map(({ index }) => index);
}

/** A union-find structure over the indices of operations and their keys. */
class KeyGroups {
  /** The number of times that a group has grown. */
  joins = 0;
  private readonly count: number;
  private readonly parents = new Map<number | string, number | string>();

  constructor(operations: readonly TimedOperation[]) {
    this.count = operations.length;
    const keys = new Set<unknown>(operations.map(({ input }) => input.key));
    for (const [i, { input }] of operations.entries()) {
      const { args = [input.key] } = input as unknown as CallArgs;
      const isKey = (arg: unknown): arg is string => typeof arg === 'string' && keys.has(arg);
      this.join(i, args.flat().filter(isKey));
    }
  }

  /** Adds some keys to the group of an operation. */
  join(index: number, keys: Iterable<string>): void {
    for (const key of keys) {
      const [own, other] = [this.rootOf(index), this.rootOf(key)];
      if (key === ALL_KEYS || own === other) continue;
      // The root of a group is always an operation, so that every key has a parent.
      if (typeof other === 'string') this.parents.set(other, own);
      else this.parents.set(own, other);
      this.joins++;
    }
  }

  /** Returns the indices of each group's operations. */
  list(): number[][] {
    const indices = Array.from({ length: this.count }, (_, i) => i);
    return [...Map.groupBy(indices, (i) => this.rootOf(i)).values()];
  }

  keysOf(index: number): string[] {
    const keys = [...this.parents.keys()].filter((one) => typeof one === 'string');
    return keys.filter((key) => this.rootOf(key) === this.rootOf(index));
  }

  private rootOf(member: number | string): number | string {
    let root = member;
    while (this.parents.has(root)) root = this.parents.get(root)!;
    return root;
  }
}
