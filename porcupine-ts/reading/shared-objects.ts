// The exact algorithms compare values with `===`, and use them as the keys of maps. They also work
// for objects if all objects with the same content are one object.

import type { Operation } from '../history/operation.ts';
import { isObject, objectKey } from '../model/same-value.ts';

type AnyOperation = Operation<unknown, unknown>;

/** Returns a copy of a history of a built-in model in which equal values are identical. */
export function withSharedObjects(history: readonly AnyOperation[]): AnyOperation[] {
  const objects = new Map<string, unknown>();
  const share = (value: unknown): unknown => {
    const key = objectKey(value);
    if (key === undefined) return value;
    if (!objects.has(key)) objects.set(key, value);
    return objects.get(key);
  };
  const shareFields = (record: unknown): unknown => {
    if (!isObject(record)) return record;
    const fields = Object.entries(record).map(([name, field]): [string, unknown] => [
      name,
      name === 'values' && Array.isArray(field) ? field.map(share) : share(field),
    ]);
    return Object.fromEntries(fields);
  };
  return history.map((operation) => ({
    ...operation,
    input: shareFields(operation.input),
    output: shareFields(operation.output),
  }));
}
