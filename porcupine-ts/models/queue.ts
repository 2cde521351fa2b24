import { decideQueue } from '../exact/collections/queue.ts';
import type { Operation } from '../history/operation.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import { resultText, callText, type KeyField, keyOf, withKey } from './key-field.ts';
import type { Element } from './sequence.ts';
import { ELEMENT, operationProblem, orNull, VALUE_RESULT } from '../model/shape.ts';
import { declareBuiltIn } from '../model/built-in.ts';
import { isSameValue } from '../model/same-value.ts';

/** Adds an element at the back, or removes the one at the front. */
export type QueueInput = KeyField &
  ({ readonly op: 'enqueue'; readonly value: Element } | { readonly op: 'dequeue' });

/** A dequeue returns the element, or null if the queue was empty. An enqueue returns nothing. */
export interface QueueOutput {
  readonly value?: Element | null;
}

const SHAPES = withKey({
  enqueue: { input: { value: ELEMENT }, output: {} },
  dequeue: {
    input: {},
    output: { value: orNull(ELEMENT) },
    result: { ...VALUE_RESULT, isStrict: true },
  },
});

/** Models unbounded FIFO queues that start empty. */
export const queueModel: Model<readonly Element[], QueueInput, QueueOutput> = {
  name: 'queue',
  partitionKey: keyOf,
  init: () => [],
  step: (elements, input, output) => {
    if (input.op === 'enqueue') return [...elements, input.value];
    const front = elements[0] ?? null;
    if (output !== undefined && !isSameValue(output.value, front)) return ILLEGAL;
    return front === null ? elements : elements.slice(1);
  },
  isReadOnly: ({ op }, { value }) => op === 'dequeue' && value === null,
  simplifyPending: (operations) => {
    const taken = new Set(operations.map(({ output }) => output?.value));
    const isKnown = operations.every(({ input, output, return: end }) => {
      return input.op === 'enqueue' || end === undefined || output?.value !== undefined;
    });
    return (input) => {
      return input.op === 'enqueue' && isKnown && !taken.has(input.value) ? undefined : input;
    };
  },
  decide: (part) =>
    decideQueue(part, ({ input, output }) => {
      return { kind: input.op, value: input.op === 'enqueue' ? input.value : output?.value };
    }),
  writtenValue: (input) => (input.op === 'enqueue' ? input.value : undefined),
  isLegalSequence,
  stateKey: (elements) => JSON.stringify(elements),
  validate: (input, output) => operationProblem(SHAPES, input, output),
  describeOperation: (input, output) => {
    if (input.op === 'dequeue') return callText('dequeue', input, [], resultText(output?.value));
    return callText('enqueue', input, [input.value], output === undefined ? '?' : undefined);
  },
};
declareBuiltIn(queueModel, SHAPES);

function isLegalSequence(operations: readonly Operation<QueueInput, QueueOutput>[]): boolean {
  const elements: Element[] = [];
  let front = 0;
  for (const { input, output } of operations) {
    if (input.op === 'enqueue') elements.push(input.value);
    else if (output !== undefined && output.value !== (elements[front] ?? null)) return false;
    else if (front < elements.length) front++;
  }
  return true;
}
