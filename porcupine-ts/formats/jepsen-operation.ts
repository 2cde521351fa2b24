/** Converts the fields of Jepsen events to the inputs and outputs of a model. */
import type { AnyModel } from '../model/model.ts';
import { models } from '../models/index.ts';
import { queueModel } from '../models/queue.ts';
import { listAppendModel, transactionModels } from '../models/transactions.ts';
import { textOf } from './edn.ts';

/** The fields of a Jepsen event that describe its operation. */
interface JepsenCall {
  /** The function name, such as `read`, `write`, `cas` or `add`. */
  readonly name: string;
  readonly process: string | number;
  /** The object's key. Undefined if the history has only one object. */
  readonly key: unknown;
  readonly value: unknown;
}

type Fields = Readonly<Record<string, unknown>>;

/** Models whose reads return a list of values. */
const COLLECTIONS: ReadonlySet<string> = new Set(['set', 'append-list', 'log']);
/**
 * The operations of the built-in models for which Jepsen's `:ok` event contains a result. For all
 * other operations, the `:ok` event only repeats the argument of the call.
 */
const VALUE_RETURNING: ReadonlySet<string> = new Set(['read', 'get', 'dequeue']);
/**
 * Maps each name that Jepsen's checkers (Elle and Knossos) use for a transaction step to the name
 * used here, such as `read` to `r`.
 */
const MICRO_OPERATIONS: ReadonlyMap<unknown, string> = new Map(
  Object.entries({ r: 'r', read: 'r', w: 'w', write: 'w', append: 'append' }).flatMap(
    ([spelling, name]): [string, string][] => [
      [spelling, name],
      [`:${spelling}`, name],
    ],
  ),
);

/** Returns true if the model's operations are transactions, each a list of reads and writes. */
export function isTransactional(model: AnyModel): boolean {
  return transactionModels[model.name] === model;
}

/** Converts a call to the model's input, which is usually `{op, key?, value}`. */
export function inputOf({ name: op, process, key, value }: JepsenCall, model: AnyModel): Fields {
  if (isTransactional(model)) return { op: 'txn', value: microOperationsOf(value, model) };
  const keyed = key === undefined ? { op } : { op, key: textOf(key) };
  const isCustom = models[model.name] !== model;
  const convert = isCustom ? customScalar : scalar;
  const argument = isCustom ? customFields(value) : {};
  if (op === 'cas' && Array.isArray(value)) {
    return { ...keyed, ...argument, from: convert(value[0]), to: convert(value[1]) };
  }
  if (op === 'drain' && model === queueModel) return keyed;
  if (model.name === 'lock') return { op, name: textOf(key ?? 'lock'), owner: String(process) };
  if (model.name === 'counter' && op === 'add') return { ...keyed, ...argument, delta: value };
  if (VALUE_RETURNING.has(op) && (!isCustom || value === null)) return keyed;
  return isCustom ? { ...keyed, ...argument } : { ...keyed, value: scalar(value) };
}

/**
 * Converts a Jepsen `:ok` event to the model's output. For a built-in model, the event's value is
 * used only if the operation has a result. A user-defined model always receives the value.
 */
export function outputOf({ name, value }: JepsenCall, model: AnyModel): Fields {
  if (isTransactional(model)) return { value: microOperationsOf(value, model) };
  const isCustom = models[model.name] !== model;
  const result = isCustom ? customFields(value) : {};
  if (name === 'drain' && model === queueModel) {
    return { values: Array.isArray(value) ? value.map(scalar) : (value ?? []) };
  }
  if (name === 'cas') return { ...result, ok: true };
  if (name === 'contains' && typeof value === 'boolean') return { ...result, present: value };
  if (!VALUE_RETURNING.has(name)) return result;
  if (!COLLECTIONS.has(model.name)) return isCustom ? result : { value: scalar(value) };
  const convert = isCustom ? customScalar : scalar;
  return { ...result, values: Array.isArray(value) ? value.map(convert) : (value ?? []) };
}

/**
 * Converts an EDN value to a string, a number or null, which are the only types that the built-in
 * models can compare.
 */
function scalar(value: unknown): string | number | null {
  return value === null || typeof value === 'number' ? value : textOf(value);
}

function customScalar(value: unknown): string | number | boolean | null {
  return typeof value === 'boolean' ? value : scalar(value);
}

/**
 * Converts a Jepsen value to the input or output fields for a user-defined model. A nested value is
 * passed in two forms: `value` holds a canonical string that can be compared with `===`, and `data`
 * holds the plain data.
 */
function customFields(value: unknown): Fields {
  const isNested = typeof value === 'object' && value !== null;
  return isNested ? { value: textOf(value), data: value } : { value: customScalar(value) };
}

/**
 * Normalizes the steps of a transaction such as `[[:r k v] ...]` in place. `:r` becomes `r`, and a
 * nested key or value becomes a string. A malformed step is left for the model's validation.
 */
function microOperationsOf(value: unknown, model: AnyModel): unknown {
  if (!Array.isArray(value)) return value;
  for (const step of value) {
    if (!Array.isArray(step)) continue;
    step[0] = MICRO_OPERATIONS.get(step[0]) ?? step[0];
    // Some tests write a read whose result is not known yet as `[:r k]`, without `nil`.
    if (step.length === 2 && step[0] === 'r') step.push(null);
    if (step.length !== 3) continue;
    step[1] = scalar(step[1]);
    const datum: unknown = step[2];
    if (step[0] !== 'r' || model !== listAppendModel) step[2] = scalar(datum);
    else if (Array.isArray(datum)) datum.forEach((each, place) => (datum[place] = scalar(each)));
  }
  return value;
}
