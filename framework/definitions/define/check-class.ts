/**
 * The classes of checks. Code under test fails only for harm, so a check of how or when a node does
 * something cannot fail a run.
 */
import type { Subject } from '../../../sim/index.ts';

/**
 * What a check judges:
 * - `promise`: what the user of a layer can see, a safety property of the protocol, or a limit that
 *   the handout gives as a number.
 * - `commitment`: something that a node has sent to another node and cannot back up, such as a vote
 *   that a crash would undo. Faults that the handout allows can turn it into a broken promise.
 * - `advice`: how or when a node does something. A run continues after it, and a run that fails
 *   for another reason lists it.
 */
export type CheckClass = 'promise' | 'commitment' | 'advice';

/** The classes of checks, by name. A check that is not listed is a promise. */
export type CheckClasses = Readonly<Record<string, CheckClass>>;

/** The first time in a run that the code did not follow a piece of advice. */
export interface IgnoredAdvice {
  readonly check: string;
  readonly message: string;
  /** The data that the advice is about, if the check has named it. */
  readonly subject?: Subject | undefined;
  /** Virtual time, in µs. */
  readonly timeUs: number;
}

/** The `check` of an undecided run in which one of Faultlab's own checks threw an error. */
export const INTERNAL_ERROR = 'internal error';
