import { orderRepeatedValues } from '../exact/repeated-values.ts';
import { findStaleValue } from '../exact/stale-value.ts';
import { decideUniqueValues, type ValueEffect } from '../exact/unique-values.ts';
import type { Operation } from '../history/operation.ts';
import type { Model } from '../model/model.ts';
import { resultText, callText, keyOf, withKey } from './key-field.ts';
import { FLAG, operationProblem, optional, SCALAR, VALUE_RESULT } from '../model/shape.ts';
import {
  casRegisterStep,
  type CasRegisterInput,
  type CasRegisterOutput,
  type RegisterValue,
} from './steps.ts';
import { declareBuiltIn } from '../model/built-in.ts';

export type { CasRegisterInput, CasRegisterOutput };

const SHAPES = withKey({
  read: { input: {}, output: { value: optional(SCALAR) }, result: VALUE_RESULT },
  write: { input: { value: SCALAR }, output: {} },
  cas: {
    input: { from: SCALAR, to: SCALAR },
    output: { ok: FLAG },
    result: { field: 'ok', bare: FLAG, isOfWrite: true },
  },
});

/** Models compare-and-set registers that start as null, as in Jepsen's etcd test. */
export const casRegisterModel: Model<RegisterValue, CasRegisterInput, CasRegisterOutput> = {
  name: 'cas-register',
  partitionKey: keyOf,
  init: () => null,
  step: casRegisterStep,
  isReadOnly: (input, output) => input.op === 'read' || output.ok === false,
  simplifyPending,
  decide: (part) =>
    decideUniqueValues(part, null, effectOf) ?? findStaleValue(part, null, effectOf),
  findOrder: (part) => orderRepeatedValues(part, null, effectOf),
  writtenValue: (input) => (input.op === 'write' ? input.value : undefined),
  validate: (input, output) => operationProblem(SHAPES, input, output),
  describeOperation: (input, output) => {
    if (input.op === 'write') return callText('write', input, [input.value]);
    if (input.op === 'read') return callText('read', input, [], resultText(output?.value));
    const result = output?.ok === undefined ? '?' : output.ok ? 'ok' : 'failed';
    return callText('cas', input, [input.from, input.to], result);
  },
};
declareBuiltIn(casRegisterModel, SHAPES);

/**
 * Gives the same placeholder value to all pending writes whose value no read returned and no
 * compare-and-set expected. The only visible effect of such a write is to make a compare-and-set
 * fail, so the search can treat these writes as interchangeable.
 */
function simplifyPending(
  operations: readonly Operation<CasRegisterInput, CasRegisterOutput>[],
): (input: CasRegisterInput) => CasRegisterInput | undefined {
  const seen = new Set<unknown>();
  let compared = false;
  for (const { input, output, return: end } of operations) {
    if (input.op === 'read') seen.add(output?.value);
    else if (input.op === 'cas') {
      seen.add(input.from);
      if (end !== undefined && output?.ok !== true) compared = true;
    }
  }
  let unseen: RegisterValue | undefined;
  return (input) => {
    if (input.op === 'read') return undefined;
    const value = input.op === 'write' ? input.value : input.to;
    if (seen.has(value)) return input;
    if (!compared) return undefined;
    unseen ??= value;
    return input.op === 'write' ? { ...input, value: unseen } : { ...input, to: unseen };
  };
}

function effectOf({ input, output }: Operation<CasRegisterInput, CasRegisterOutput>): ValueEffect {
  if (input.op === 'write') return { kind: 'write', value: input.value };
  if (input.op === 'read') {
    return output?.value === undefined
      ? { kind: 'nothing' }
      : { kind: 'read', value: output.value };
  }
  const { from, to } = input;
  if (from !== to || output?.ok === false) return { kind: 'cas', from, to, held: output?.ok };
  // With `from` equal to `to`, a successful compare-and-set is just a read.
  return output?.ok === undefined ? { kind: 'nothing' } : { kind: 'read', value: from };
}
