import { decideGrownList, type ListEffect } from '../exact/grown-list.ts';
import type { Operation } from '../history/operation.ts';
import type { Model } from '../model/model.ts';
import { resultText, callText, keyOf, withKey } from './key-field.ts';
import { EMPTY, type Sequence } from './sequence.ts';
import { ELEMENT, ELEMENTS, operationProblem, LIST_RESULT } from '../model/shape.ts';
import { appendListStep, type AppendListInput, type AppendListOutput } from './steps.ts';
import { declareBuiltIn } from '../model/built-in.ts';

export type { AppendListInput, AppendListOutput };

const SHAPES = withKey({
  append: { input: { value: ELEMENT }, output: {} },
  read: { input: {}, output: { values: ELEMENTS }, result: LIST_RESULT },
});

/** Models initially empty, append-only lists, as in Jepsen's list-append tests. */
export const appendListModel: Model<Sequence, AppendListInput, AppendListOutput> = {
  name: 'append-list',
  partitionKey: keyOf,
  init: () => EMPTY,
  step: appendListStep,
  isReadOnly: (input) => input.op === 'read',
  simplifyPending: (operations) => {
    const read = new Set(operations.flatMap(({ output }) => output?.values ?? []));
    return (input) => (input.op === 'append' && read.has(input.value) ? input : undefined);
  },
  decide: (part) => decideGrownList(part, effectOf),
  stateKey: (list) => list.text,
  writtenValue: (input) => (input.op === 'append' ? input.value : undefined),
  validate: (input, output) => operationProblem(SHAPES, input, output),
  describeOperation: (input, output) => {
    if (input.op === 'read') return callText('read', input, [], resultText(output?.values));
    return callText('append', input, [input.value], output === undefined ? '?' : undefined);
  },
  describeState: (list) => `[${list.text}]`,
};
declareBuiltIn(appendListModel, SHAPES);

function effectOf({ input, output }: Operation<AppendListInput, AppendListOutput>): ListEffect {
  if (input.op === 'append') return { kind: 'append', value: input.value };
  return output?.values === undefined
    ? { kind: 'nothing' }
    : { kind: 'read', values: output.values };
}
