import { NEVER, type Timeline } from '../history/timeline.ts';

/**
 * The search records which operations are linearized in bit masks. This type assigns each operation
 * its bit, called a **slot**. A completed operation needs its slot only from its call to its
 * return, so slots are reused, and their number equals the maximum concurrency. A pending operation
 * keeps its slot forever. The slots of pending operations come last, starting in a new 32-bit word.
 */
export interface Slots {
  /** For each operation, the position of its bit (slot) in the masks of linearized operations. */
  readonly of: Int32Array;
  /** The number of 32-bit words in a mask of linearized operations. */
  readonly words: number;
  /** The number of words at the start of a mask whose bits belong to completed operations. */
  readonly returnedWords: number;
}

/**
 * Assigns each operation a bit position (slot), such that concurrent operations never share one.
 */
export function assignSlots({ entries, operationCount, returnAt }: Timeline): Slots {
  const of = new Int32Array(operationCount);
  const free: number[] = [];
  const pending: number[] = [];
  let returning = 0;
  for (const entry of entries) {
    if (entry >= operationCount) free.push(of[entry - operationCount]!);
    else if (returnAt[entry] === NEVER) pending.push(entry);
    else of[entry] = free.pop() ?? returning++;
  }
  const returnedWords = (returning + 31) >>> 5;
  pending.forEach((operation, rank) => {
    of[operation] = 32 * returnedWords + rank;
  });
  return { of, words: returnedWords + ((pending.length + 31) >>> 5), returnedWords };
}
