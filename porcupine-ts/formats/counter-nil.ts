import type { Operation } from '../history/operation.ts';
import type { AnyModel } from '../model/model.ts';
import { counterModel } from '../models/counter.ts';

/** The warning for the first read that {@link zeroNilRead} has changed. */
export const NIL_READ: string = 'a read of nil or null counts as 0, the value of a new counter';

/** Sets the result of a counter's read to 0 if it is null. Returns true if it was. */
export function zeroNilRead(
  model: AnyModel,
  { input, output }: Operation<unknown, unknown>,
): boolean {
  if (model !== counterModel || Reflect.get(Object(input), 'op') !== 'read') return false;
  const result = Object(output) as { value?: unknown };
  if (result.value !== null) return false;
  result.value = 0;
  return true;
}
