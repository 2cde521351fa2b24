import type { Part } from '../history/partition.ts';
import { NEVER } from '../history/timeline.ts';
import type { Model } from '../model/model.ts';
import { contentKeyIfAny } from '../model/content-key.ts';
import { INITIAL_STATE, NO_STATE, States } from '../search/states.ts';

/**
 * The search charges one step of its budget for comparing this many characters of states, or for
 * looking at this many operations.
 */
const WORK_PER_STEP = 64;

/** The result of {@link searchRelaxed}, and its cost in model calls or equivalent work. */
export interface RelaxedOutcome {
  readonly isIllegal: boolean;
  readonly steps: number;
}

/** A state of the search: the operations that are placed in the order, and the model's state. */
interface Configuration {
  /**
   * Tracks which operations have been linearized. With the operations sorted by return time, this
   * is the index of the first one that has not been linearized yet.
   */
  readonly front: number;
  /**
   * A bit mask of the operations that were linearized ahead of return order. With the operations
   * sorted by return time, bit i is set if operation `front + i` is linearized. Bit 0 is never set,
   * because `front` is the first operation that is not linearized.
   */
  readonly ahead: bigint;
  readonly state: number;
  /**
   * The pending operations that have taken effect. Operations with equal inputs are
   * interchangeable, so each is stored as the index of its group in `classes`. The list is sorted.
   */
  readonly used: readonly number[];
}

/**
 * Checks whether a partition of a history is not linearizable. This search is designed for
 * partitions that have few results and many pending operations.
 *
 * `PartitionSearch` would try every subset of the pending operations. This search visits
 * configurations in order of how many pending operations they use, and drops one that uses a
 * superset of an otherwise equal one, because it can reach nothing new. Pending operations with
 * equal inputs are interchangeable, so they are used in call order. For a register, this leaves
 * only a few subsets per state.
 *
 * It is meant for small parts, because it stores configurations as strings.
 *
 * @param maxSteps - if this is exceeded, the part is not reported as illegal
 */
export function searchRelaxed<S, I, O>(
  model: Model<S, I, O>,
  part: Part<I, O>,
  maxSteps: number,
): RelaxedOutcome {
  const candidatesAt = candidatesOf(part, maxSteps * WORK_PER_STEP);
  if (candidatesAt === undefined) return { isIllegal: false, steps: maxSteps };
  return new RelaxedSearch(model, part, candidatesAt).run(maxSteps);
}

class RelaxedSearch<S, I, O> {
  private applications = 0;
  /** The number of operations that the search has looked at. It is charged to the step budget. */
  private visits = 0;
  private readonly part: Part<I, O>;
  private readonly states: States<S, I, O>;
  private readonly readOnly: Uint8Array;
  /**
   * For each return event, the operations that are in progress just before it. Each operation is
   * given by its index in return order, and each list is sorted in descending order.
   */
  private readonly candidatesAt: readonly (readonly number[])[];
  /** The pending operations, grouped by equal input and in call order. */
  private readonly classes: readonly (readonly number[])[];
  /**
   * The search states that are still to be explored, grouped by the number of pending operations
   * that they use.
   */
  private readonly layers: Configuration[][] = [[]];
  /**
   * The visited search states. The key encodes a model state and the completed operations that have
   * been linearized. The value lists each set of pending operations that the search has applied to
   * get there.
   */
  private readonly visited = new Map<string, (readonly number[])[]>();

  constructor(
    model: Model<S, I, O>,
    part: Part<I, O>,
    candidatesAt: readonly (readonly number[])[],
  ) {
    this.part = part;
    this.states = new States(model, part.operations);
    this.readOnly = Uint8Array.from(part.operations, ({ input, output }) =>
      output !== undefined && model.isReadOnly?.(input, output) === true ? 1 : 0,
    );
    this.candidatesAt = candidatesAt;
    for (const candidates of candidatesAt) this.visits += candidates.length;
    this.classes = classesOf(part);
  }

  private get steps(): number {
    return this.applications + (this.visits + this.states.charactersRead) / WORK_PER_STEP;
  }

  run(maxSteps: number): RelaxedOutcome {
    const { returnedCount } = this.part.timeline;
    this.offer({ front: 0, ahead: 0n, state: INITIAL_STATE, used: [] });
    // Explore the search states in order of how many pending operations they use (one layer per
    // count). The loop also visits layers that are added while it runs.
    for (const layer of this.layers) {
      for (let next = layer.pop(); next !== undefined; next = layer.pop()) {
        if (next.front === returnedCount || this.steps > maxSteps) {
          return { isIllegal: false, steps: this.steps };
        }
        if (this.isKnown(next)) continue;
        this.placeReturned(next);
        this.placePending(next);
      }
    }
    return { isIllegal: true, steps: this.steps };
  }

  /**
   * Queues a search state (a model state and a set of linearized operations) for exploration.
   * Before that, linearizes every read-only operation that is legal in the model state.
   */
  private offer(configuration: Configuration): void {
    let { front, ahead } = configuration;
    const { state, used } = configuration;
    const { byReturn } = this.part.timeline;
    for (let found = true; found;) {
      found = false;
      while (isPlaced(ahead, 0)) [front, ahead] = [front + 1, ahead >> 1n];
      const candidates = this.candidates(front);
      this.visits += candidates.length;
      for (const rank of candidates) {
        const operation = byReturn[rank]!;
        if (this.readOnly[operation] === 0 || isPlaced(ahead, rank - front)) continue;
        if (this.step(state, operation) === NO_STATE) continue;
        ahead |= 1n << BigInt(rank - front);
        found = true;
      }
    }
    const layer = (this.layers[used.length] ??= []);
    layer.push({ front, ahead, state, used });
  }

  private placeReturned({ front, ahead, state, used }: Configuration): void {
    const { byReturn } = this.part.timeline;
    // Queue the possible next operations from the latest return to the earliest. The search
    // explores the last one queued first, so it starts with the operation that returned earliest.
    for (const rank of this.candidates(front)) {
      const operation = byReturn[rank]!;
      if (this.readOnly[operation] === 1 || isPlaced(ahead, rank - front)) continue;
      const after = this.step(state, operation);
      if (after === NO_STATE) continue;
      this.offer({ front, ahead: ahead | (1n << BigInt(rank - front)), state: after, used });
    }
  }

  private placePending({ front, ahead, state, used }: Configuration): void {
    const { byReturn, callAt, returnAt } = this.part.timeline;
    const end = returnAt[byReturn[front]!]!;
    const usedOf = new Map<number, number>();
    for (const number of used) usedOf.set(number, (usedOf.get(number) ?? 0) + 1);
    this.visits += used.length + this.classes.length;
    for (const [number, members] of this.classes.entries()) {
      const operation = members[usedOf.get(number) ?? 0];
      if (operation === undefined || callAt[operation]! > end) continue;
      const after = this.step(state, operation);
      if (after === NO_STATE || after === state) continue;
      this.visits += used.length;
      this.offer({ front, ahead, state: after, used: [...used, number].toSorted((a, b) => a - b) });
    }
  }

  /**
   * Returns true if the search has already visited a search state that equals this one, or that
   * differs only in having applied fewer of the pending operations. Otherwise records this search
   * state as visited.
   */
  private isKnown({ front, ahead, state, used }: Configuration): boolean {
    const key = `${front},${ahead},${state}`;
    const sets = this.visited.get(key);
    this.visits += (sets?.length ?? 0) * used.length;
    if (sets === undefined) this.visited.set(key, [used]);
    else if (sets.some((set) => isContained(set, used))) return true;
    else sets.push(used);
    return false;
  }

  /**
   * Returns the operations that real-time order allows to be linearized next, given that the first
   * `front` operations to return are already linearized. Each operation is given by its index in
   * return order.
   */
  private candidates(front: number): readonly number[] {
    return this.candidatesAt[front] ?? [];
  }

  private step(state: number, operation: number): number {
    this.applications++;
    return this.states.step(state, operation);
  }
}

function isPlaced(ahead: bigint, place: number): boolean {
  return ((ahead >> BigInt(place)) & 1n) === 1n;
}

/** Returns true if the sorted multiset `many` contains the sorted multiset `few`. */
function isContained(few: readonly number[], many: readonly number[]): boolean {
  let found = 0;
  for (const item of many) if (found < few.length && few[found] === item) found++;
  return found === few.length;
}

/**
 * For each return, lists the operations in progress just before it. Returns undefined if the lists
 * have more than `limit` entries in total.
 */
function candidatesOf({ timeline }: Part<unknown, unknown>, limit: number): number[][] | undefined {
  const { byReturn, returnAt, operationCount, entries } = timeline;
  const rankOf = new Int32Array(operationCount);
  byReturn.forEach((operation, rank) => (rankOf[operation] = rank));
  // The operations in progress, sorted by descending return time. The last element returns next.
  const open: number[] = [];
  const candidates: number[][] = [];
  let count = 0;
  for (const entry of entries) {
    if (entry >= operationCount) {
      count += open.length;
      if (count > limit) return undefined;
      candidates.push([...open]);
      open.pop();
    } else if (returnAt[entry] !== NEVER) {
      open.splice(firstBelow(open, rankOf[entry]!), 0, rankOf[entry]!);
    }
  }
  return candidates;
}

/** Returns the first index in a descending array whose value is not above `bound`. */
function firstBelow(numbers: readonly number[], bound: number): number {
  let low = 0;
  let high = numbers.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (numbers[middle]! > bound) low = middle + 1;
    else high = middle;
  }
  return low;
}

function classesOf({ operations, timeline }: Part<unknown, unknown>): number[][] {
  const { entries, operationCount, returnAt } = timeline;
  const classes = new Map<unknown, number[]>();
  for (const entry of entries) {
    if (entry >= operationCount || returnAt[entry] !== NEVER) continue;
    const { input } = operations[entry]!;
    // Group the operations by the content of their input. An input that is not plain data cannot be
    // compared by content, so it is compared by identity.
    const key = contentKeyIfAny(input) ?? input;
    const members = classes.get(key);
    if (members === undefined) classes.set(key, [entry]);
    else members.push(entry);
  }
  return [...classes.values()];
}
