import type { AnyModel } from '../model/model.ts';
import { textOf } from './edn.ts';

/** The fields of a Jepsen event that describe its operation. */
interface JepsenCall {
  /** The function name, such as `read`, `write`, `cas` or `add`. */
  readonly name: string;
  readonly process: number;
  /** The object's key. Undefined if the history has only one object. */
  readonly key: unknown;
  readonly value: unknown;
}

type Fields = Readonly<Record<string, unknown>>;

/** Models whose reads return a list of values. */
const MANY_VALUES: ReadonlySet<string> = new Set(['set', 'append-list', 'log']);
/** Functions that return a value. For all others, Jepsen repeats the argument. */
const ANSWERING: ReadonlySet<string> = new Set(['read', 'get', 'dequeue']);

/** Converts a call to the model's input, which is usually `{op, key?, value}`. */
export function inputOf({ name: op, process, key, value }: JepsenCall, model: AnyModel): Fields {
  const keyed = key === undefined ? { op } : { op, key: textOf(key) };
  if (op === 'cas' && Array.isArray(value)) {
    return { ...keyed, from: scalar(value[0]), to: scalar(value[1]) };
  }
  if (model.name === 'lock') return { op, name: textOf(key ?? 'lock'), owner: String(process) };
  if (model.name === 'counter' && op === 'add') return { ...keyed, delta: value };
  return ANSWERING.has(op) ? keyed : { ...keyed, value: scalar(value) };
}

/** Converts an `:ok` event to the model's output. */
export function outputOf({ name, value }: JepsenCall, model: AnyModel): Fields {
  if (name === 'cas') return { ok: true };
  if (!ANSWERING.has(name)) return {};
  if (!MANY_VALUES.has(model.name)) return { value: scalar(value) };
  return { values: Array.isArray(value) ? value.map(scalar) : value };
}

/** Converts a nested value to a string, because models only compare values for equality. */
function scalar(value: unknown): string | number | null {
  return value === null || typeof value === 'number' ? value : textOf(value);
}
