import type { Timeline } from '../../history/timeline.ts';

/** Used in place of an index, such as that of an operation, when there is none. */
export const NONE = -1;

/**
 * The index of the first block (group of adjacent operations), which starts from the object's
 * initial state. This block may be empty.
 */
export const INITIAL_BLOCK = 0;

/**
 * Marks an operation that is legal in only one state of the object, such as a read of a whole log.
 * Such an operation cannot be moved earlier or later than the position that it is assigned in the
 * order.
 */
export const EXACTLY = 0;
/**
 * Marks an operation that stays legal once the object has reached a certain state. For example, a
 * get that finds log entry 3 is legal at any time after that entry was appended. Such an operation
 * may take effect later than the position that it is assigned in the order. Use this mark only if
 * all operations are in a single block (see `Blocks`).
 */
export const REACHED = 1;
/**
 * Marks an operation that is legal until the object leaves a certain state. For example, a get that
 * finds no log entry 3 is legal at any time before that entry was appended. Such an operation may
 * take effect earlier than the position that it is assigned in the order. Use this mark only if all
 * operations are in a single block (see `Blocks`).
 */
export const NOT_LEFT = 2;

/**
 * The operations of one object, grouped into blocks.
 *
 * If every state of an object occurs at most once, then the operations that produce or observe one
 * state must be adjacent in any linearization, like the write of a value and its reads. The same
 * holds for states that are known to be consecutive, like the first append to a list, the reads of
 * the one-element list, and the second append. Such a group is a **block**. Within a block,
 * operations take effect in order of **rank**, and those with equal rank in any order.
 */
export class Blocks {
  /** Number of blocks (groups of adjacent operations), including the one for the initial state. */
  count: number = 1;
  /**
   * For each operation, the index of its block (a group of operations that must be adjacent in a
   * linearization), or {@link NONE} if it has not been added to one.
   */
  readonly of: Int32Array;
  readonly ranks: Int32Array;
  readonly tells: Uint8Array;
  /** Completed operations that are legal in any state, and so can go anywhere in the order. */
  readonly free: number[] = [];

  constructor({ operationCount }: Timeline) {
    this.of = new Int32Array(operationCount).fill(NONE);
    this.ranks = new Int32Array(operationCount);
    this.tells = new Uint8Array(operationCount);
  }

  /** Creates an empty block (a group of adjacent operations) and returns its index. */
  open(): number {
    return this.count++;
  }

  /**
   * Adds an operation to a block, which is a group of operations that must be adjacent in a
   * linearization. `rank` is the operation's position within the block, and lower ranks take effect
   * first. Each operation may be added only once.
   */
  place(operation: number, block: number, rank: number, tells: number = EXACTLY): void {
    this.of[operation] = block;
    this.ranks[operation] = rank;
    this.tells[operation] = tells;
  }

  /** Records that an operation has no effect and is legal in any state, so it can go anywhere. */
  release(operation: number): void {
    this.free.push(operation);
  }

  /** Returns true if the operation has already been added to a group of operations with `place`. */
  has(operation: number): boolean {
    return this.of[operation] !== NONE;
  }
}

/**
 * Returns the indices of all operations that have been added to a block (a group of operations that
 * must be adjacent in a linearization). They are sorted by block, and then by their position within
 * the block.
 */
export function inOrder({ count, of, ranks }: Blocks): Int32Array {
  const ranksOf = new Int32Array(count);
  let size = 0;
  for (let operation = 0; operation < of.length; operation++) {
    const block = of[operation]!;
    if (block < 0) continue;
    size++;
    ranksOf[block] = Math.max(ranksOf[block]!, ranks[operation]! + 1);
  }
  // Sort the operations with a counting sort, first by block (a group of adjacent operations) and
  // then by rank (the position within the block).
  const firstRank = new Int32Array(count);
  let total = 0;
  for (let block = 0; block < count; block++) {
    firstRank[block] = total;
    total += ranksOf[block]!;
  }
  const next = new Int32Array(total + 1);
  for (let operation = 0; operation < of.length; operation++) {
    const block = of[operation]!;
    if (block >= 0) next[firstRank[block]! + ranks[operation]! + 1]!++;
  }
  for (let slot = 0; slot < total; slot++) next[slot + 1]! += next[slot]!;
  const sorted = new Int32Array(size);
  for (let operation = 0; operation < of.length; operation++) {
    const block = of[operation]!;
    if (block >= 0) sorted[next[firstRank[block]! + ranks[operation]!]!++] = operation;
  }
  return sorted;
}
