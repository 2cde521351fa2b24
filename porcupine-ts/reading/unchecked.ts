import { shown } from '../model/excerpt.ts';

/** A result that the model needs, but that is missing or has a form that it does not know. */
export interface UnreadResult {
  /** The index of the operation in the history. */
  readonly index: number;
  readonly input: unknown;
  /** The result as it was recorded. Undefined if the operation returned nothing. */
  readonly output: unknown;
  /** The form that the model expects, such as `{"value": ...}`. */
  readonly expected: string;
}

/** The results of completed operations that a check could not verify. */
export interface UncheckedResults {
  /** The number of results that were not checked. It is at least 1. */
  readonly count: number;
  /**
   * The number of unchecked results that are missing, or that the operation may omit. The others
   * have an unknown form.
   */
  readonly missing: number;
  /** The number of completed operations whose result the model needs, including unchecked ones. */
  readonly needed: number;
  readonly first: UnreadResult;
}

/** The `kind` of a violation that consists of one result whose form the model rejects. */
export const MALFORMED = 'a malformed result';

/** Returns the reason for a violation of the kind {@link MALFORMED}. */
export function describeMalformed(clientId: string | number, result: UnreadResult): string {
  return `client ${clientId} got a malformed result: ${describeUnread(result)}`;
}

/** Shows an operation's result next to the form that the model expects. */
export function describeUnread({ input, output, expected }: UnreadResult): string {
  return `${shown(input)} returned ${shown(output)}, but the model expects ${expected}`;
}

/**
 * Says how many results were not checked, and shows the first one.
 * @param place - the location of the first result, such as `line 3`
 * @param separator - precedes the first result. Default: a space
 */
export function describeUnchecked(
  { count, needed, first }: UncheckedResults,
  place: string,
  separator: string = ' ',
): string {
  const share = `${count} of ${needed} ${needed === 1 ? 'result' : 'results'}`;
  const summary = count === 1 ? 'was not checked. It is' : 'were not checked. The first is';
  return `${share} ${summary} at ${place}:${separator}${describeUnread(first)}`;
}
