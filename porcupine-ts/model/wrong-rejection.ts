// Detects a `step` that rejects a result in the way of another library, for example by returning
// false. The checker would take that value for the next state, and so accept every history. The
// same values are also valid states, so `step` is called with other results to tell the two apart.

import type { Operation } from '../history/operation.ts';
import { shown } from './excerpt.ts';
import { ModelError } from './model-error.ts';
import type { AnyModel } from './model.ts';
import { isObject } from './same-value.ts';

type Call = Pick<Operation<unknown, unknown>, 'input' | 'output'>;

/** A truthy and a falsy value that no operation returns. */
const IMPOSSIBLE: readonly unknown[] = ['\0impossible', NaN];
/** The maximum number of a state's fields that are tried as the result. */
const MAX_FIELDS = 8;
const THROWN: unique symbol = Symbol('thrown');

/** Returns true for the values with which a `step` might try to reject a result. */
export function looksLikeRejection(value: unknown): boolean {
  if (typeof value === 'string') return value === 'ILLEGAL' || value === 'illegal';
  if (!isObject(value)) return value === false || value === undefined || value === null;
  return (Array.isArray(value) ? value[0] : (value as { ok?: unknown }).ok) === false;
}

/**
 * Examines a step from `before` to `after`, where `after` looks like a rejection.
 * @throws ModelError if `step` uses that value to reject results
 */
export function assertIsState(model: AnyModel, before: unknown, call: Call, after: unknown): void {
  if (!isRejection(model, before, call, after)) return;
  throw new ModelError(
    model.name,
    `step returned ${shown(after)} for ${shown(call.input)} with the result ` +
      `${shown(call.output)}. Return ILLEGAL, which faultlab/porcupine-ts exports, to reject a ` +
      'result, and otherwise return only the next state',
  );
}

function isRejection(
  model: AnyModel,
  before: unknown,
  { input, output }: Call,
  after: unknown,
): boolean {
  // The operation may write this value, but the input of a read often has an empty `value` too.
  const isArgument = partsOf(input).includes(after);
  const isLikeInitial = kindOf(after) === kindOf(model.init());
  // The pair `[false, state]` is the convention of Porcupine in Go.
  const isPair = Array.isArray(after) && after.length === 2 && after[1] === before;
  if (isPair && !isArgument && !isLikeInitial && model.init() !== null) return true;
  if (output === undefined) return false;
  const rejects = (other: unknown): boolean =>
    looksLikeRejection(tryStep(model, before, input, other));
  if (!IMPOSSIBLE.every((value) => rejects(filled(output, value)))) return false;
  // Impossible results get the same treatment as this one. That is also true of a step that ignores
  // its result, such as a delete, so look for a result that is treated differently.
  if (!isArgument && !isLikeInitial && !rejects(undefined)) return true;
  return partsOf(before)
    .slice(0, MAX_FIELDS)
    .filter((value) => !isArgument || Boolean(value))
    .some((value) => tryStep(model, before, input, filled(output, value)) === before);
}

function tryStep(model: AnyModel, state: unknown, input: unknown, output: unknown): unknown {
  try {
    return model.step(state, input, output);
  } catch {
    return THROWN;
  }
}

/** Returns a result of the same form as `output`, with `value` in each of its fields. */
function filled(output: unknown, value: unknown): unknown {
  const fill = (field: unknown): unknown => (Array.isArray(field) ? [value].flat() : value);
  if (!isObject(output) || Array.isArray(output)) return fill(output);
  return Object.fromEntries(Object.entries(output).map(([name, field]) => [name, fill(field)]));
}

function partsOf(value: unknown): unknown[] {
  return isObject(value) ? [value, ...(Object.values(value) as unknown[])] : [value];
}

function kindOf(value: unknown): string {
  if (!isObject(value)) return value === null ? 'null' : typeof value;
  if (Array.isArray(value)) return 'array';
  return 'ok' in value ? 'object with ok' : 'object';
}
