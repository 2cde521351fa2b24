import { NEVER, type Timeline } from '../history/timeline.ts';

/**
 * Assigns each operation a **slot**, which is a bit in the search's masks. A completed operation
 * holds its slot from call to return, so the number of slots equals the maximum concurrency.
 * Pending operations never release theirs. Their slots come last and start in a new word.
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
