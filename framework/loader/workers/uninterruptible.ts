/** Describes code that a thread cannot be made to leave, such as the filling of a huge array. */

/** A thread that has not answered an interrupt after this CPU time is in such code, in ms. */
export const UNANSWERED_MS = 1000;

/** Returns the text that follows the name of the node. */
export function uninterruptibleText(limitMs: number): string {
  return (
    `reached the limit of ${limitMs} ms (FAULTLAB_HANG_MS) inside one call of Node.js that ` +
    'cannot be interrupted, so its thread ends only with that call. Look for a huge array or ' +
    'string, or for a call that blocks'
  );
}
