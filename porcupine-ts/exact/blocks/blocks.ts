import type { Timeline } from '../../history/timeline.ts';

/** Marks the absence of an operation or a block. */
export const NONE = -1;

/** The number of the block whose operations come before the first write. It may be empty. */
export const INITIAL_BLOCK = 0;

/**
 * Marks an operation that observed or produced one specific state, and so must take effect exactly
 * at its position in the block.
 */
export const EXACTLY = 0;
/**
 * Marks an operation that shows only that the object had reached some state, as when a get finds a
 * log entry. The operation may take effect at its position in the block or at any later one. This
 * is valid only if the object has a single block.
 */
export const REACHED = 1;
/**
 * Marks an operation that shows only that the object had not yet passed some state, as when a get
 * finds no log entry. The operation may take effect at its position in the block or at any earlier
 * one. This is valid only if the object has a single block.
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
  /** Number of blocks, the initial one included. */
  count: number = 1;
  /** The block of each operation, or {@link NONE}. */
  readonly of: Int32Array;
  readonly ranks: Int32Array;
  readonly tells: Uint8Array;
  /** Completed operations that are legal in any state, and so belong to no block. */
  readonly free: number[] = [];

  constructor({ operationCount }: Timeline) {
    this.of = new Int32Array(operationCount).fill(NONE);
    this.ranks = new Int32Array(operationCount);
    this.tells = new Uint8Array(operationCount);
  }

  /** Creates an empty block and returns its number. */
  open(): number {
    return this.count++;
  }

  /** Assigns an operation to a block. Each operation may be assigned only once. */
  place(operation: number, block: number, rank: number, tells: number = EXACTLY): void {
    this.of[operation] = block;
    this.ranks[operation] = rank;
    this.tells[operation] = tells;
  }

  /** Marks an operation as legal in any state and without effect, so that it needs no block. */
  release(operation: number): void {
    this.free.push(operation);
  }

  /** Returns true if the operation is in a block. */
  has(operation: number): boolean {
    return this.of[operation] !== NONE;
  }
}

/** Returns the operations of all blocks, sorted by block and then by rank. */
export function inOrder({ count, of, ranks }: Blocks): Int32Array {
  const ranksOf = new Int32Array(count);
  let size = 0;
  for (let operation = 0; operation < of.length; operation++) {
    const block = of[operation]!;
    if (block < 0) continue;
    size++;
    ranksOf[block] = Math.max(ranksOf[block]!, ranks[operation]! + 1);
  }
  // Counting sort, with one slot per rank of each block.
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
