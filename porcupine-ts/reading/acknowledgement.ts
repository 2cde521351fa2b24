import { type FieldType, isRecord } from '../model/shape.ts';

/** The names of the fields that only say whether a call has succeeded. */
export const STATUS_FIELD: RegExp = /^(ok|success|status|err|error)$/i;

/** Returns true for an output that only confirms a call, such as `true` or "OK". */
export function isAcknowledgement(output: unknown): boolean {
  return output === true || (typeof output === 'string' && /^(ok|done|success|)$/i.test(output));
}

/** Returns true if an output holds a value of a type, apart from the status of the call. */
export function hasPayload(output: unknown, type: FieldType): boolean {
  if (output === undefined) return false;
  if (!isRecord(output)) return type.accepts(output) && !isAcknowledgement(output);
  for (const name in output) {
    const value = output[name];
    if (value !== undefined && type.accepts(value) && !STATUS_FIELD.test(name)) return true;
  }
  return false;
}
