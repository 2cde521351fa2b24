/**
 * Finds out from a history what the operations that a user has added have done to the store. The
 * checks that assume a store of only gets and puts ask this before they report a failure.
 */
import type { Entry, StoreOperation } from '../../kvsrv/index.ts';
import { toOperation } from '../../porcupine-ts/history/recorded.ts';
import { checkOperations } from '../../porcupine-ts/check.ts';
import type { VersionedKvInput, VersionedKvOutput } from '../../porcupine-ts/index.ts';
import { openMaybe } from '../../porcupine-ts/models/open-maybe.ts';
import { callText } from '../../framework/common/value-text.ts';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';
import { kvModel, MAX_STORE_STEPS } from './declared-model.ts';
import { isAdded, isOnStore, OPERATIONS } from './operations.ts';
import { PossibleStores } from './possible-stores.ts';
import { isSame, type Operations } from './store-model.ts';
import { clockTags, withTimes } from './timed-input.ts';
import type { TimedStore } from './timed-store.ts';

/** A call that has changed a key. */
export interface KeyChange {
  readonly key: string;
  readonly client: string;
  readonly call: string;
}

const BELOW = '\0below';

/** An operation that no client calls. It returns true if a key's version is below a number. */
const isBelow: StoreOperation<[key: string, version: number]> = {
  labs: [],
  draw: () => ['', 0],
  apply: (store, key, version) => (store.get(key)?.version ?? 0) < version,
};

export class DeclaredEffects {
  private readonly history: readonly HistoryLine[];
  private readonly operations: Operations;

  /** @param history the lines of a run, which may still be growing */
  constructor(history: readonly HistoryLine[], operations: Operations = OPERATIONS) {
    this.history = history;
    this.operations = { ...operations, [BELOW]: isBelow };
  }

  /**
   * Returns true if the added operations may have deleted a key or lowered it below a version by
   * now, and undefined if the history does not show whether they have.
   */
  mayHaveLowered(
    key: string,
    version: number,
    nowUs: number,
    clockErrorUs: number,
  ): boolean | undefined {
    const { history } = this;
    if (!history.some((line) => this.isAdded(line))) return false;
    const isWhole = history.some((line) => isOnStore(this.operations[inputOf(line).op]));
    const lines = isWhole ? history : history.filter((line) => inputOf(line).key === key);
    // Each line has at most two sequence numbers.
    const invoked = 2 * history.length;
    const question: HistoryLine = {
      ...{ id: -1, client: BELOW, status: 'ok', invoked, completed: invoked + 1 },
      ...{ input: { op: BELOW, args: [key, version] }, output: true },
      ...{ invokedUs: nowUs, completedUs: nowUs, tags: clockTags(clockErrorUs) },
    };
    const { verdict } = this.check([...lines, question]);
    if (verdict === 'ok') return true;
    return verdict === 'illegal' && this.check(lines).verdict === 'ok' ? false : undefined;
  }

  /** Returns the first change that an added operation has made to one of the watched keys. */
  firstChange(
    isWatched: (key: string, client: string, op: string) => boolean,
  ): KeyChange | undefined {
    if (!this.history.some((line) => this.isAdded(line))) return undefined;
    const { order, stores = [] } = this.check(this.history);
    for (const [i, after] of stores.slice(1).entries()) {
      const [line, before] = [order[i]!, stores[i]!];
      if (!this.isAdded(line)) continue;
      const keys = new Set([...before[0]!.entries.keys(), ...after[0]!.entries.keys()]);
      const isChanged = (key: string): boolean =>
        entriesOf(before, key).every((a) => !entriesOf(after, key).some((b) => isSame(a, b)));
      const key = [...keys].find(
        (one) => isWatched(one, line.client, inputOf(line).op) && isChanged(one),
      );
      if (key !== undefined)
        return { key, client: line.client, call: line.label ?? callText(line.input) };
    }
    return undefined;
  }

  private isAdded(line: HistoryLine): boolean {
    return isAdded(this.operations[inputOf(line).op]);
  }

  /** Returns a legal order of some lines, with the possible stores before and after each. */
  private check(lines: readonly HistoryLine[]): {
    verdict: string;
    order: HistoryLine[];
    stores: (readonly TimedStore[])[] | undefined;
  } {
    const possible = new PossibleStores(kvModel(this.operations), this.operations);
    const read = openMaybe(lines.map(toOperation<VersionedKvInput, VersionedKvOutput>));
    const timed = read.map((one, i) => ({ ...one, input: withTimes(one.input, lines[i]!) }));
    const result = checkOperations(possible.model, timed, { maxSteps: MAX_STORE_STEPS });
    const indices = result.linearization?.[0] ?? [];
    return {
      verdict:
        result.verdict === 'illegal' && possible.hasOverflowed() ? 'unknown' : result.verdict,
      order: indices.map((i) => lines[i]!),
      stores: possible.storesAlong(indices.map((i) => timed[i]!)),
    };
  }
}

function inputOf({ input }: HistoryLine): VersionedKvInput {
  return input as VersionedKvInput;
}

function entriesOf(stores: readonly TimedStore[], key: string): (Entry | null)[] {
  return stores.map(({ entries }) => entries.get(key) ?? null);
}
