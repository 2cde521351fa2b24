import type { SetEffect } from '../exact/collections/set-elements.ts';
import { decideSet } from '../exact/collections/set.ts';
import type { Operation } from '../history/operation.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import { resultText, callText, type KeyField, keyOf, withKey } from './key-field.ts';
import type { Element } from './sequence.ts';
import {
  ELEMENT,
  ELEMENTS,
  FLAG,
  operationProblem,
  optional,
  LIST_RESULT,
} from '../model/shape.ts';
import { declareBuiltIn } from '../model/built-in.ts';
import { isSameValue, objectKey } from '../model/same-value.ts';

/** Adds, removes or tests for an element, or reads the whole set. */
export type SetInput = KeyField &
  (
    | { readonly op: 'add' | 'remove' | 'contains'; readonly value: Element }
    | { readonly op: 'read' }
  );

/**
 * `contains` returns whether the element is `present`. A read returns all distinct `values` in any
 * order. An add or remove may return whether it `changed` the set, which is then checked too.
 */
export interface SetOutput {
  readonly present?: boolean;
  readonly values?: readonly Element[];
  readonly changed?: boolean;
}

const CHANGE = {
  input: { value: ELEMENT },
  output: { changed: optional(FLAG) },
  optionalResult: 'changed',
};
const SHAPES = withKey({
  add: CHANGE,
  remove: CHANGE,
  contains: {
    input: { value: ELEMENT },
    output: { present: FLAG },
    result: { field: 'present', bare: FLAG, isStrict: true },
  },
  read: { input: {}, output: { values: ELEMENTS }, result: { ...LIST_RESULT, isStrict: true } },
});

/** Models sets that start empty. A state lists the elements in ascending order, numbers first. */
export const setModel: Model<readonly Element[], SetInput, SetOutput> = {
  name: 'set',
  partitionKey: keyOf,
  init: () => [],
  step: (elements, input, output) => {
    if (input.op === 'read') {
      return output === undefined || isContent(output.values, elements) ? elements : ILLEGAL;
    }
    const { op, value } = input;
    const present = elements.some((element) => isSameValue(element, value));
    if (op === 'contains') {
      return output === undefined || output.present === present ? elements : ILLEGAL;
    }
    const changes = present === (op === 'remove');
    if (output?.changed !== undefined && output.changed !== changes) return ILLEGAL;
    if (!changes) return elements;
    if (op === 'add') return [...elements, value].sort(byTypeAndValue);
    return elements.filter((element) => !isSameValue(element, value));
  },
  isReadOnly: ({ op }, { changed }) => op === 'contains' || op === 'read' || changed === false,
  simplifyPending: (operations) => {
    const seen = new Set<unknown>(operations.flatMap(({ output }) => output?.values ?? []));
    for (const { input, return: end } of operations) {
      if (input.op !== 'read' && end !== undefined) seen.add(input.value);
    }
    return (input) => {
      if (input.op === 'read' || input.op === 'contains') return undefined;
      return input.op === 'add' && !seen.has(input.value) ? undefined : input;
    };
  },
  decide: (part) => decideSet(part, effectOf),
  writtenValue: (input) => (input.op === 'add' ? input.value : undefined),
  isLegalSequence,
  stateKey: (elements) => JSON.stringify(elements),
  validate: (input, output) => operationProblem(SHAPES, input, output),
  describeOperation: (input, output) => {
    if (input.op === 'read') return callText('read', input, [], resultText(output?.values));
    const result = input.op === 'contains' ? output?.present : output?.changed;
    const silent = output !== undefined && input.op !== 'contains' && result === undefined;
    return callText(input.op, input, [input.value], silent ? undefined : resultText(result));
  },
  describeState: (elements) => `{${elements.map((each) => JSON.stringify(each)).join(', ')}}`,
};
declareBuiltIn(setModel, SHAPES);

function effectOf({ input, output }: Operation<SetInput, SetOutput>): SetEffect {
  if (input.op === 'read') return { kind: 'read', values: output?.values };
  const { op: kind, value } = input;
  if (kind === 'contains') return { kind, value, present: output?.present };
  return { kind, value, changed: output?.changed };
}

function isLegalSequence(operations: readonly Operation<SetInput, SetOutput>[]): boolean {
  const elements = new Set<Element>();
  return operations.every(({ input, output }) => {
    if (input.op === 'read') {
      if (output === undefined) return true;
      const { values = [] } = output;
      const isDistinct = new Set(values).size === values.length;
      return (
        isDistinct && values.length === elements.size && values.every((each) => elements.has(each))
      );
    }
    const present = elements.has(input.value);
    if (input.op === 'contains') return output === undefined || output.present === present;
    if (input.op === 'add') elements.add(input.value);
    else elements.delete(input.value);
    return (
      output?.changed === undefined || output.changed === (present === (input.op === 'remove'))
    );
  });
}

function isContent(values: readonly Element[] | undefined, elements: readonly Element[]): boolean {
  if (values?.length !== elements.length) return false;
  const sorted = values.toSorted(byTypeAndValue);
  return elements.every((element, place) => isSameValue(element, sorted[place]));
}

function byTypeAndValue(a: Element, b: Element): number {
  if (typeof a !== typeof b) return typeof a < typeof b ? -1 : 1;
  // NaN is neither less nor greater than a number, so it needs a place of its own.
  if (Number.isNaN(a) !== Number.isNaN(b)) return Number.isNaN(a) ? -1 : 1;
  const first = objectKey(a) ?? a;
  const second = objectKey(b) ?? b;
  return first < second ? -1 : first > second ? 1 : 0;
}
