import { NEVER, type Timeline } from '../history/timeline.ts';

/**
 * Assigns each operation a **slot**, which is a bit in the search's masks. A completed operation
 * holds its slot from call to return, so the number of slots equals the maximum concurrency.
 * Pending operations never release theirs. Their slots come last and start in a new word.
 */
export interface Slots {
  /** Slot of each operation. */
  readonly of: Int32Array;
  /** Number of words in a mask with one bit per slot. */
  readonly words: number;
  /** Number of leading words that are for completed operations. */
  readonly returnedWords: number;
}

/** Gives each operation a slot. */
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
