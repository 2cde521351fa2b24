import { decideIndexedLog } from '../exact/indexed-log/decide.ts';
import type { LogEffect } from '../exact/indexed-log/indexed-log.ts';
import type { Operation } from '../history/operation.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import { resultText, callText, type KeyField, keyOf, withKey } from './key-field.ts';
import { type Element, elementAt, EMPTY, holdsExactly, push, type Sequence } from './sequence.ts';
import {
  COUNT,
  ELEMENT,
  ELEMENTS,
  operationProblem,
  orNull,
  VALUE_RESULT,
  LIST_RESULT,
} from '../model/shape.ts';
import { declareBuiltIn } from '../model/built-in.ts';
import { isSameValue } from '../model/same-value.ts';

/** Appends an entry, gets the entry at an index, or reads the whole log. */
export type LogInput = KeyField &
  (
    | { readonly op: 'append'; readonly value: Element }
    | { readonly op: 'get'; readonly index: number }
    | { readonly op: 'read' }
  );

/**
 * An append returns the `index` of its entry. A get returns the `value` at its index, or null if
 * there is none. A read returns all `values` in order.
 */
export interface LogOutput {
  readonly index?: number;
  readonly value?: Element | null;
  readonly values?: readonly Element[];
}

/** Options for {@link createLogModel}. */
export interface LogOptions {
  /** Index of the first entry, a non-negative integer. Default: 1, as in Raft. */
  readonly firstIndex?: number;
}

const SHAPES = withKey({
  append: {
    input: { value: ELEMENT },
    output: { index: COUNT },
    result: { field: 'index', isOfWrite: true },
  },
  get: { input: { index: COUNT }, output: { value: orNull(ELEMENT) }, result: VALUE_RESULT },
  read: { input: {}, output: { values: ELEMENTS }, result: LIST_RESULT },
});

/** Creates a model of initially empty, append-only logs whose appends return their index. */
export function createLogModel(options: LogOptions = {}): Model<Sequence, LogInput, LogOutput> {
  const { firstIndex = 1 } = options;
  const model: Model<Sequence, LogInput, LogOutput> = {
    name: 'log',
    partitionKey: keyOf,
    init: () => EMPTY,
    step: (log, input, output) => {
      if (input.op === 'append') {
        const index = log.length + firstIndex;
        return (output?.index ?? index) === index ? push(log, input.value) : ILLEGAL;
      }
      if (input.op === 'read') {
        return output?.values === undefined || holdsExactly(log, output.values) ? log : ILLEGAL;
      }
      const entry = elementAt(log, input.index - firstIndex) ?? null;
      return output?.value === undefined || isSameValue(output.value, entry) ? log : ILLEGAL;
    },
    isReadOnly: (input) => input.op !== 'append',
    simplifyPending: (operations) => {
      // A pending append whose value was never read still shifts the later indices, so it cannot be
      // dropped. Give all such appends the same value, so that the search treats them as
      // interchangeable.
      const seen = new Set(
        operations.flatMap(({ output }) => [output?.value, ...(output?.values ?? [])]),
      );
      let unseen: Element | undefined;
      return (input) => {
        if (input.op !== 'append') return undefined;
        if (seen.has(input.value)) return input;
        unseen ??= input.value;
        return { ...input, value: unseen };
      };
    },
    decide: (part) =>
      decideIndexedLog(part, (operation) => effectOf(operation, firstIndex), firstIndex),
    stateKey: (log) => log.text,
    validate: (input, output) => operationProblem(SHAPES, input, output),
    describeOperation: (input, output) => {
      if (input.op === 'read') return callText('read', input, [], resultText(output?.values));
      if (input.op === 'get')
        return callText('get', input, [input.index], resultText(output?.value));
      return callText('append', input, [input.value], resultText(output?.index));
    },
    describeState: (log) => `[${log.text}]`,
  };
  declareBuiltIn(model, SHAPES);
  return model;
}

/** The log model with a first index of 1. */
export const logModel: Model<Sequence, LogInput, LogOutput> = createLogModel();

function effectOf(
  { input, output }: Operation<LogInput, LogOutput>,
  firstIndex: number,
): LogEffect {
  if (input.op === 'append') {
    const index = output?.index === undefined ? undefined : output.index - firstIndex + 1;
    return { kind: 'append', value: input.value, index };
  }
  if (input.op === 'get') {
    if (output?.value === undefined) return { kind: 'nothing' };
    return { kind: 'get', value: output.value, index: input.index - firstIndex + 1 };
  }
  return output?.values === undefined
    ? { kind: 'nothing' }
    : { kind: 'read', values: output.values };
}
