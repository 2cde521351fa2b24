import { valueJson } from '../model/excerpt.ts';
import { optional, type OperationShape, TEXT } from '../model/shape.ts';

/** Selects one of several objects of a model. Omit the key if there is only one. */
export interface KeyField {
  readonly key?: string;
}

/** Returns the partition key of an input. */
export function keyOf(input: KeyField): string {
  return input.key ?? '';
}

/** Adds an optional `key` field to the expected input fields of each kind of operation. */
export function withKey(
  shapes: Readonly<Record<string, OperationShape>>,
): Readonly<Record<string, OperationShape>> {
  const keyed = Object.entries(shapes).map(([op, shape]): [string, OperationShape] => [
    op,
    { ...shape, input: { key: optional(TEXT), ...shape.input } },
  ]);
  return Object.fromEntries(keyed);
}

/** Formats a call with its optional key and result, for example `write("x", 1) -> ok`. */
export function callText(
  name: string,
  { key }: KeyField,
  values: readonly unknown[],
  result?: string,
): string {
  const all = key === undefined ? values : [key, ...values];
  const call = `${name}(${all.map(valueJson).join(', ')})`;
  return result === undefined ? call : `${call} -> ${result}`;
}

/** Formats a result on one line, or `?` if it is unknown. */
export function resultText(result: unknown): string {
  return result === undefined ? '?' : valueJson(result);
}
