import { shown } from './excerpt.ts';

/** A field validator, with a description of the valid values. */
export interface FieldType {
  readonly expected: string;
  accepts(value: unknown): boolean;
  /**
   * Returns false for a result with which a model cannot compute. A run may record more values than
   * a file accepts, such as a list of objects. Default: the model can use any value.
   */
  readonly isUsable?: (value: unknown, initialState: unknown) => boolean;
}

/** Accepts any string. This and the following constants validate the built-in models' fields. */
export const TEXT: FieldType = {
  expected: 'a string',
  accepts: (value) => typeof value === 'string',
};
export const COUNT: FieldType = {
  expected: 'an integer from 0 to 2^53 - 1',
  accepts: (value) => Number.isSafeInteger(value) && (value as number) >= 0,
};
export const FLAG: FieldType = {
  expected: 'true or false',
  accepts: (value) => typeof value === 'boolean',
};
export const CLIENT_ID: FieldType = {
  expected: 'a string or a number',
  accepts: (value) => typeof value === 'string' || Number.isFinite(value),
};
export const SCALAR: FieldType = {
  expected: 'a string, a finite number or null',
  accepts: (value) => value === null || typeof value === 'string' || Number.isFinite(value),
};
export const INTEGER: FieldType = {
  expected: 'an integer between -2^53 and 2^53',
  accepts: (value) => Number.isSafeInteger(value),
};
export const ELEMENT: FieldType = {
  expected: 'a string or a finite number',
  accepts: (value) => typeof value === 'string' || Number.isFinite(value),
};
export const ELEMENTS: FieldType = {
  expected: 'a list of strings and finite numbers',
  accepts: (value) => Array.isArray(value) && value.every((each) => ELEMENT.accepts(each)),
  isUsable: (value) => Array.isArray(value) || ArrayBuffer.isView(value),
};

/** Returns a type that accepts only the given strings. */
export function oneOf(...words: readonly string[]): FieldType {
  return {
    expected: words.map((word) => JSON.stringify(word)).join(' or '),
    accepts: (value) => words.includes(value as string),
  };
}

/** Returns a type that also accepts null. */
export function orNull(type: FieldType): FieldType {
  return {
    expected: `${type.expected}, or null`,
    accepts: (value) => value === null || type.accepts(value),
  };
}

/** Returns a type that also accepts a missing field. */
export function optional(type: FieldType): FieldType {
  return {
    ...type,
    expected: `${type.expected}, or nothing`,
    accepts: (value) => value === undefined || type.accepts(value),
  };
}

/** The input and output fields of one kind of operation. */
export interface OperationShape {
  readonly input: Readonly<Record<string, FieldType>>;
  readonly output: Readonly<Record<string, FieldType>>;
  /**
   * The result without which the operation cannot be checked. It is `success` if the mere return
   * is the result, as for a lock. Default: the operation needs no result.
   */
  readonly result?: NeededResult | 'success';
  /** The field of `output` that the model checks if it is present, but does not need. */
  readonly optionalResult?: string;
}

/** Describes where an output holds its result, and how a program may abbreviate the output. */
export interface NeededResult {
  readonly field: string;
  /**
   * The outputs that stand for the value of `field`: a written value, a concatenation of written
   * strings, a list, or a value of a type. Default: none.
   */
  readonly bare?: 'written' | 'appended' | 'list' | FieldType;
  /** The value for which the output null stands. Default: null is no result. */
  readonly absent?: unknown;
  /** True if the model's `step` rejects an output without `field`. By default it accepts that. */
  readonly isStrict?: boolean;
  /** True for the result of a write, such as the `ok` of a `cas`. Default: the operation reads. */
  readonly isOfWrite?: boolean;
  /** Returns false if this input needs no result after all. */
  isNeeded?(input: unknown): boolean;
  /** Returns false if the value of `field` covers only a part of this input. */
  isComplete?(input: unknown, value: unknown): boolean;
}

/** The result of an operation that reads one value. */
export const VALUE_RESULT: NeededResult = { field: 'value', bare: 'written', absent: null };
/** The result of an operation that reads a whole collection. */
export const LIST_RESULT: NeededResult = { field: 'values', bare: 'list', absent: [] };

/** Returns the output of a read that finds no key, or undefined for any other operation. */
export function absentOutput({ result }: OperationShape): object | undefined {
  if (typeof result !== 'object' || result.absent === undefined) return undefined;
  return { [result.field]: result.absent };
}

/** Formats the fields of an operation's output with their types, as in `{"value": a string}`. */
export function typedForm({ output }: OperationShape): string {
  const fields = Object.entries(output).map(([name, { expected }]) => `"${name}": ${expected}`);
  return `{${fields.join(', ')}}`;
}

/** Formats the fields of an operation's output, as in `{"value": ...}`. */
export function outputForm({ output }: OperationShape): string {
  const fields = Object.keys(output).map((name) => `"${name}": ...`);
  return `{${fields.join(', ')}}`;
}

/** The shape of each kind of operation of a model, by the `op` of its input. */
export type Shapes = Readonly<Record<string, OperationShape>>;

/**
 * Describes what is wrong with an operation whose `op` field names its kind, or returns undefined
 * if it is valid. Extra fields are ignored.
 *
 * @param shapes - the shape of each kind of operation
 */
export function operationProblem(
  shapes: Shapes,
  input: unknown,
  output: unknown,
): string | undefined {
  if (!isRecord(input)) return `input: expected an object, got ${shown(input)}`;
  const kind = input['op'];
  if (typeof kind !== 'string' || !Object.hasOwn(shapes, kind)) {
    return `unknown operation ${shown(kind)}; expected ${joinWords(Object.keys(shapes))}`;
  }
  const shape = shapes[kind]!;
  const problem = fieldsProblem('input', input, shape.input);
  if (problem !== undefined || output === undefined) return problem;
  if (isRecord(output)) return fieldsProblem('output', output, shape.output);
  return `output: expected an object like ${outputForm(shape)} for ${kind}, got ${shown(output)}`;
}

/** Returns true if the value is an object and not an array. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function fieldsProblem(
  what: string,
  record: Readonly<Record<string, unknown>>,
  fields: Readonly<Record<string, FieldType>>,
): string | undefined {
  // Avoid `Object.entries`, which would allocate an array for each of millions of operations.
  for (const name in fields) {
    const type = fields[name]!;
    if (type.accepts(record[name])) continue;
    return `${what}.${name}: expected ${type.expected}, got ${shown(record[name])}`;
  }
  return undefined;
}

/** Joins words as in `get, put or append`. */
function joinWords(words: readonly string[]): string {
  const last = words.at(-1) ?? 'none';
  return words.length < 2 ? last : `${words.slice(0, -1).join(', ')} or ${last}`;
}
