/** The number of runs of a grade, and the rules that stop it if the code has clearly failed. */

/** The default number of seeds for an official test. */
export const DEFAULT_SEEDS = 10;

/**
 * After this many failed seeds, a test runs no more seeds. After this many failed tests in one part
 * of a lab, such as 3A, a quick grade skips the remaining tests of that part.
 */
export const MAX_FAILURES = 3;

/** The message for a test that a quick grade skips after too many failures in its part. */
export const TOO_MANY_FAILURES: string = `${MAX_FAILURES} tests of the same part have failed`;

/**
 * Returns true if the first seeds of a test have all failed, so that more seeds would add nothing.
 * @param hasFailed one entry per seed that has run
 */
export function isHopeless(hasFailed: readonly boolean[]): boolean {
  return hasFailed.length >= MAX_FAILURES && hasFailed.slice(0, MAX_FAILURES).every(Boolean);
}
