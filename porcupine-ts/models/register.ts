import { orderRepeatedValues } from '../exact/repeated-values.ts';
import { findStaleValue } from '../exact/stale-value.ts';
import { decideUniqueValues, type ValueEffect } from '../exact/unique-values.ts';
import type { Operation } from '../history/operation.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import { resultText, callText, type KeyField, keyOf, withKey } from './key-field.ts';
import { operationProblem, SCALAR } from '../model/shape.ts';

/** A register's value, which is null until the first write. */
export type RegisterValue = string | number | null;

/** Reads or writes a register. */
export type RegisterInput = KeyField &
  ({ readonly op: 'read' } | { readonly op: 'write'; readonly value: RegisterValue });

/** A read returns the value. A write returns nothing. */
export interface RegisterOutput {
  readonly value?: RegisterValue;
}

const SHAPES = withKey({
  read: { input: {}, output: { value: SCALAR } },
  write: { input: { value: SCALAR }, output: {} },
});

/** Models atomic registers (Lamport 1986), in which a read returns the last value written. */
export const registerModel: Model<RegisterValue, RegisterInput, RegisterOutput> = {
  name: 'register',
  partitionKey: keyOf,
  init: () => null,
  step: (value, input, output) => {
    if (input.op === 'write') return input.value;
    return output === undefined || output.value === value ? value : ILLEGAL;
  },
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

function effectOf({ input, output }: Operation<RegisterInput, RegisterOutput>): ValueEffect {
  if (input.op === 'write') return { kind: 'write', value: input.value };
  return output === undefined ? { kind: 'nothing' } : { kind: 'read', value: output.value };
}
