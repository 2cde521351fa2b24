/** Rules that stop a grade from spending time on code that has clearly failed. */

/**
 * After this many failures, a test runs no more seeds, and a quick grade skips the rest of the
 * part.
 */
export const MAX_FAILURES = 3;

/** The message for a test that a quick grade skips after too many failures in its part. */
export const TOO_MANY_FAILURES = `${MAX_FAILURES} tests of the same part have failed`;

/**
 * Returns true if the first seeds of a test have all failed, so that more seeds would add nothing.
 * @param hasFailed one entry per seed that has run
 */
export function isHopeless(hasFailed: readonly boolean[]): boolean {
  return hasFailed.length >= MAX_FAILURES && hasFailed.slice(0, MAX_FAILURES).every(Boolean);
}
