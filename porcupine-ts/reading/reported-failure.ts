// Detects that an operation reports a failure for which its model has no result. The report does
// not say whether the operation took effect, so only ErrMaybe changes how a history is checked.

import { isRecord } from '../model/shape.ts';
import { isAcknowledgement } from './acknowledgement.ts';

type Fields = Readonly<Record<string, unknown>>;

const ERROR_FIELD = /^(err|error|exception|failed|aborted|timed_?out)$/i;
const STATUS_FIELD = /^(ok|success|acquired|granted|applied|committed|status|result|type|code)$/i;
const FAILURE_WORD =
  /^(info|pending|unknown)$|^err|error|fail|timed?.?out|reject|refus|abort|denied|unavail|.leader/i;

/** Says how a file records the two meanings that a failure can have. */
export const FILE_ADVICE: string =
  'If it had no effect, remove the line, or write a general operation with the status "failed". ' +
  'If its outcome is unknown, leave out its return and output, or use the status "pending"';

/** Says how a program records the two meanings that a failure can have. */
export const CODE_ADVICE: string =
  'If it had no effect, leave it out (NO_EFFECT in a scenario). ' +
  'If its outcome is unknown, leave out its return and output (NO_ANSWER)';

/**
 * Returns the part of a result that reports a failure, or undefined if there is none.
 * @param used - has the fields that the model checks, such as the `ok` of a `cas`
 */
export function failureIn(output: unknown, used: Fields): unknown {
  if (output instanceof Error) return String(output);
  if (!isRecord(output)) return isFailureStatus(output) ? output : undefined;
  for (const name in output) {
    if (name in used) continue;
    const value = output[name];
    // For a read, ErrNoKey repeats what its empty value says.
    if (value === 'ErrNoKey' && 'value' in used && !output['value']) continue;
    const isFailure = ERROR_FIELD.test(name)
      ? Boolean(value) && (value === true || !isAcknowledgement(value))
      : (STATUS_FIELD.test(name) && isFailureStatus(value)) ||
        (name === 'status' &&
          (typeof value === 'number' || typeof value === 'string') &&
          Number(value) >= 400);
    if (isFailure) return { [name]: value };
  }
  return undefined;
}

function isFailureStatus(value: unknown): boolean {
  return value === false || (typeof value === 'string' && FAILURE_WORD.test(value));
}

/** Returns the error code or flag in a result of {@link failureIn}. */
export function codeOf(failure: unknown): unknown {
  return isRecord(failure) ? Object.values(failure)[0] : failure;
}
