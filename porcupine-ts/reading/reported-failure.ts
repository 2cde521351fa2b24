// Detects that an operation reports a failure for which its model has no result.

import { builtInOf } from '../model/built-in.ts';
import type { AnyModel } from '../model/model.ts';
import { isSameValue } from '../model/same-value.ts';
import { isRecord } from '../model/shape.ts';
import { isAcknowledgement } from './acknowledgement.ts';

type Fields = Readonly<Record<string, unknown>>;

const ERROR_FIELD = /^(err|error|exception|failed|aborted|timed_?out)$/i;
const TIMEOUT_FLAG = /^timed_?out$/i;
const STATUS_FIELD = /^(ok|success|acquired|granted|applied|committed|status|result|type|code)$/i;
const PENDING_WORD = /^(info|pending|unknown)$/i;
const FAILURE_WORD =
  /^err|error|fail|timed?.?out|reject|refus|abort|denied|unavail|.leader|conflict/i;
const HTTP_CODE = /^[1-5]\d\d\b/;

/** Says how a file records the two meanings that a failure can have. */
export const FILE_ADVICE: string =
  'If it had no effect, remove the line, or write a general operation with the status "failed". ' +
  'If its outcome is unknown, leave out its return and output, or use the status "pending"';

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
    // An explicit status wins over a flag, which may be a setting.
    const status = output['status'] ?? output['outcome'];
    if (TIMEOUT_FLAG.test(name) && Boolean(status) && isAcknowledgement(status)) continue;
    const code = name === 'status' ? statusCodeOf(value) : undefined;
    if (code === undefined ? reportsFailure(name, value) : code >= 400)
      return { [name]: code ?? value };
  }
  return undefined;
}

/**
 * Returns a result without the parts that repeat the value that its operation writes. A store may
 * return the job `{status: 'failed'}` that it has saved, which reports no failure of the write.
 */
export function withoutEcho(output: unknown, input: unknown): unknown {
  const { value: written } = input as Fields;
  if (isSameValue(output, written)) return undefined;
  if (written === undefined || !isRecord(output) || output instanceof Error) return output;
  const echo: Fields = isRecord(written) ? written : { result: written };
  return Object.fromEntries(
    Object.entries(output).filter(([name, part]) => !isSameValue(part, echo[name])),
  );
}

/** Returns the number of a status such as 201 or "201 Created". */
export function statusCodeOf(status: unknown): number | undefined {
  if (typeof status === 'number') return status;
  const digits = typeof status === 'string' && (/^\d+$/.exec(status) ?? HTTP_CODE.exec(status));
  return digits ? Number(digits[0]) : undefined;
}

/** Returns true if a result has a field such as `ok: true` or `status: 200`. */
export function statesSuccess(output: unknown): boolean {
  return Object.entries(Object(output) as Fields).some(([name, value]) => {
    if (name === 'status' && /^2\d\d$/.test(String(statusCodeOf(value)))) return true;
    const isYes = value === 1 ? /^(ok|success)$/i.test(name) : value && isAcknowledgement(value);
    return Boolean(isYes) && (name === 'outcome' || STATUS_FIELD.test(name));
  });
}

function reportsFailure(name: string, value: unknown): boolean {
  if (Array.isArray(value) && value.length === 0) return false;
  return ERROR_FIELD.test(name)
    ? Boolean(value) && (value === true || !isAcknowledgement(value))
    : STATUS_FIELD.test(name) && isFailureStatus(value);
}

function isFailureStatus(value: unknown): boolean {
  if (typeof value !== 'string') return value === false;
  return PENDING_WORD.test(value) || FAILURE_WORD.test(value);
}

/** Returns the error code or flag in a result of {@link failureIn}. */
export function codeOf(failure: unknown): unknown {
  return isRecord(failure) ? Object.values(failure)[0] : failure;
}

/** Returns false if a built-in model takes an operation as a read, or as rejected or uncertain. */
export function mayHaveWritten(model: AnyModel, input: unknown, output: unknown): boolean {
  const result = isRecord(output) ? output : {};
  if (result['err'] === 'ErrMaybe' && model.name.startsWith('versioned-kv')) return false;
  // An invalid input is reported later. Of the built-in models, only transactions can trip on it.
  const isMalformed = (input as Fields)['op'] === 'txn' && model.validate?.(input, undefined);
  return !isMalformed && builtInOf(model)!.model.isReadOnly?.(input, result) !== true;
}
