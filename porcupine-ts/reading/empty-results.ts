// Recognizes the results with which a read says that it has found nothing.

import { builtInOf } from '../model/built-in.ts';
import type { AnyModel } from '../model/model.ts';
import { absentOutput, isRecord } from '../model/shape.ts';
import { reportsAbsence } from './outcomes.ts';

/** Returns true for an output without content, such as null, `{}` or `{value: undefined}`. */
export function isEmpty(output: unknown): boolean {
  if (output === null) return true;
  const isPlain = Object.prototype.toString.call(output) === '[object Object]';
  return isPlain && Object.values(output as object).every((field) => field === undefined);
}

/** Returns true if a read has returned no content, or a known word for a missing key. */
export function foundNothing(input: unknown, output: unknown): boolean {
  if (output === undefined || isEmpty(output)) return true;
  // A bare 404 is more likely a wrong value than a status.
  return typeof output !== 'number' && reportsAbsence(output, (input as { key?: unknown }).key);
}

/** Returns true for a read of a built-in model whose result is like `{}` or `{status: 404}`. */
export function readsMissingKey(model: AnyModel, input: unknown, output: unknown): boolean {
  const { op } = Object(input) as { op?: unknown };
  const shape = builtInOf(model)?.shapes[String(op)];
  if (shape === undefined || absentOutput(shape) === undefined) return false;
  return isRecord(output) && foundNothing(input, output);
}
