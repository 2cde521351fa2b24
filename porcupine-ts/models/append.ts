import type { TextEffect } from '../exact/appended-text/appended-text.ts';
import { decideAppendedText } from '../exact/appended-text/decide.ts';
import type { Operation } from '../history/operation.ts';
import { type DeadStates, ILLEGAL, type Model } from '../model/model.ts';
import { operationProblem, type OperationShape, optional, TEXT } from '../model/shape.ts';
import { declareBuiltIn } from '../model/built-in.ts';

/** Reads a key, replaces its value, or appends to it. */
export type AppendInput =
  | { readonly op: 'get'; readonly key: string }
  | { readonly op: 'put' | 'append'; readonly key: string; readonly value: string };

/**
 * A get returns the value, and a put returns nothing. An append may return the previous value, as
 * in the 2024 labs, which is then checked too.
 */
export interface AppendOutput {
  readonly value?: string;
}

const RESULT = {
  ...TEXT,
  isUsable: (value: unknown, initial: unknown) => TEXT.accepts(value) || value === initial,
};

const SHAPES: Readonly<Record<string, OperationShape>> = {
  get: {
    input: { key: TEXT },
    output: { value: RESULT },
    result: { field: 'value', bare: 'appended', absent: '' },
  },
  put: { input: { key: TEXT, value: TEXT }, output: {} },
  append: {
    input: { key: TEXT, value: TEXT },
    output: { value: optional(RESULT) },
    optionalResult: 'value',
  },
};

/**
 * Models the string key/value store with append from the labs up to 2024. Absent keys read as `''`.
 */
export const appendModel: Model<string, AppendInput, AppendOutput> = {
  name: 'append',
  partitionKey: (input) => input.key,
  init: () => '',
  step: (value, input, output) => {
    if (input.op === 'put') return input.value;
    if (output?.value !== undefined && output.value !== value) return ILLEGAL;
    return input.op === 'get' ? value : value + input.value;
  },
  isReadOnly: (input) => input.op === 'get',
  decide: (part) => decideAppendedText(part, effectOf),
  deadStates: deadAppendStates,
  simplifyPending: (operations) => {
    const read = operations.flatMap(({ output }) => output?.value ?? []).toSorted();
    // `read` holds the strings that gets returned, in sorted order. They are only used to test
    // whether a written value occurs in any of them. A string that is a prefix of the next one adds
    // nothing to that test, so drop it. This usually leaves only a few strings.
    const texts = read.filter((text, place) => read[place + 1]?.startsWith(text) !== true);
    return (input) => {
      if (input.op === 'get') return undefined;
      return texts.some((text) => text.includes(input.value)) ? input : undefined;
    };
  },
  validate: (input, output) => operationProblem(SHAPES, input, output),
  describeOperation: (input, output) => {
    const key = JSON.stringify(input.key);
    const call =
      input.op === 'get' ? `get(${key})` : `${input.op}(${key}, ${JSON.stringify(input.value)})`;
    if (output === undefined) return `${call} -> ?`;
    return output.value === undefined ? call : `${call} -> ${JSON.stringify(output.value)}`;
  },
};
declareBuiltIn(appendModel, SHAPES);

function effectOf({ input, output }: Operation<AppendInput, AppendOutput>): TextEffect {
  if (input.op === 'put') return { kind: 'put', value: input.value };
  const value = output?.value;
  if (input.op === 'append' && input.value !== '') {
    return { kind: 'append', value: input.value, before: value };
  }
  // Appending an empty string has no effect, so treat it as a read.
  return value === undefined ? { kind: 'nothing' } : { kind: 'get', value };
}

/**
 * Returns a function that tests whether a read can never become legal from a given state. Appends
 * only extend the string, so the value that was read must start with either the current string or
 * the value of some put.
 */
function deadAppendStates(
  operations: readonly Operation<AppendInput, AppendOutput>[],
): DeadStates<string, AppendInput, AppendOutput> {
  const puts = new Set(operations.flatMap(({ input }) => (input.op === 'put' ? input.value : [])));
  const putLengths = [...new Set(Array.from(puts, (put) => put.length))];
  const wasPut = new Map<string, boolean>();
  return (value, { output }) => {
    const read = output?.value;
    if (read === undefined || read.startsWith(value)) return false;
    let restarts = wasPut.get(read);
    if (restarts === undefined) {
      restarts = putLengths.some((length) => puts.has(read.slice(0, length)));
      wasPut.set(read, restarts);
    }
    return !restarts;
  };
}
