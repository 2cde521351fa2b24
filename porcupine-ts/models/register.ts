import { orderRepeatedValues } from '../exact/repeated-values.ts';
import { findStaleValue } from '../exact/stale-value.ts';
import { decideUniqueValues, type ValueEffect } from '../exact/unique-values.ts';
import type { Operation } from '../history/operation.ts';
import type { Model } from '../model/model.ts';
import { resultText, callText, keyOf, withKey } from './key-field.ts';
import { operationProblem, SCALAR, VALUE_RESULT } from '../model/shape.ts';
import {
  registerStep,
  type RegisterValue,
  type RegisterInput,
  type RegisterOutput,
} from './steps.ts';
import { declareBuiltIn } from '../model/built-in.ts';

export type { RegisterValue, RegisterInput, RegisterOutput };

const SHAPES = withKey({
  read: { input: {}, output: { value: SCALAR }, result: { ...VALUE_RESULT, isStrict: true } },
  write: { input: { value: SCALAR }, output: {} },
});

/** Models atomic registers (Lamport 1986), in which a read returns the last value written. */
export const registerModel: Model<RegisterValue, RegisterInput, RegisterOutput> = {
  name: 'register',
  partitionKey: keyOf,
  init: () => null,
  step: registerStep,
  isReadOnly: (input) => input.op === 'read',
  simplifyPending: (operations) => {
    const read = new Set(operations.map(({ output }) => output?.value));
    return (input) => (input.op === 'write' && read.has(input.value) ? input : undefined);
  },
  decide: (part) =>
    decideUniqueValues(part, null, effectOf) ?? findStaleValue(part, null, effectOf),
  findOrder: (part) => orderRepeatedValues(part, null, effectOf),
  writtenValue: (input) => (input.op === 'write' ? input.value : undefined),
  validate: (input, output) => operationProblem(SHAPES, input, output),
  describeOperation: (input, output) =>
    input.op === 'write'
      ? callText('write', input, [input.value])
      : callText('read', input, [], resultText(output?.value)),
};
declareBuiltIn(registerModel, SHAPES);

function effectOf({ input, output }: Operation<RegisterInput, RegisterOutput>): ValueEffect {
  if (input.op === 'write') return { kind: 'write', value: input.value };
  return output === undefined ? { kind: 'nothing' } : { kind: 'read', value: output.value };
}
