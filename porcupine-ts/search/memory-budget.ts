/**
 * The memory limit of one check, in 32-bit words (1 GiB), for visited configurations and states. A
 * search that exceeds it returns `unknown` instead of crashing the process. The limit is fixed, so
 * that verdicts do not depend on the machine.
 */
export const MAX_WORDS: number = 2 ** 28;

/** The memory that the searches of one check share. */
export class MemoryBudget {
  private wordsLeft: number;

  /** @param words - the limit in 32-bit words; default: 2^28 */
  constructor(words: number = MAX_WORDS) {
    this.wordsLeft = words;
  }

  /**
   * Reserves the given number of 32-bit words. Returns false, and reserves nothing, if the budget
   * does not have that many left.
   */
  take(words: number): boolean {
    if (words > this.wordsLeft) return false;
    this.wordsLeft -= words;
    return true;
  }

  /** Returns the given number of previously reserved 32-bit words to the budget. */
  give(words: number): void {
    this.wordsLeft += words;
  }
}
