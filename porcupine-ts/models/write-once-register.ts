import { decideWrittenOnce, type OnceEffect } from '../exact/written-once.ts';
import type { Operation } from '../history/operation.ts';
import { valueJson } from '../model/excerpt.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import { resultText, callText, type KeyField, keyOf, withKey } from './key-field.ts';
import type { Element } from './sequence.ts';
import { ELEMENT, FLAG, operationProblem, orNull, VALUE_RESULT } from '../model/shape.ts';
import { declareBuiltIn } from '../model/built-in.ts';
import { isSameValue } from '../model/same-value.ts';

/** Reads the register, or writes it if it has not been written. */
export type WriteOnceInput = KeyField &
  ({ readonly op: 'read' } | { readonly op: 'write'; readonly value: Element });

/**
 * A read returns the value, or null before the write. A write returns whether it succeeded, and
 * later writes fail even with the same value. A missing field means that the result is unknown.
 */
export interface WriteOnceOutput {
  readonly value?: Element | null;
  readonly ok?: boolean;
}

const SHAPES = withKey({
  read: { input: {}, output: { value: orNull(ELEMENT) }, result: VALUE_RESULT },
  write: {
    input: { value: ELEMENT },
    output: { ok: FLAG },
    result: { field: 'ok', isOfWrite: true },
  },
});

/** Models write-once registers, in which the first write decides the value, as in consensus. */
export const writeOnceRegisterModel: Model<Element | null, WriteOnceInput, WriteOnceOutput> = {
  name: 'write-once-register',
  partitionKey: keyOf,
  init: () => null,
  step: (value, input, output) => {
    if (input.op === 'read') {
      return output?.value === undefined || isSameValue(output.value, value) ? value : ILLEGAL;
    }
    const writes = value === null;
    if (output?.ok !== undefined && output.ok !== writes) return ILLEGAL;
    return writes ? input.value : value;
  },
  isReadOnly: (input, output) => input.op === 'read' || output.ok === false,
  decide: (part) => decideWrittenOnce(part, effectOf),
  validate: (input, output) => operationProblem(SHAPES, input, output),
  describeOperation: (input, output) => {
    if (input.op === 'read') return callText('read', input, [], resultText(output?.value));
    const result = output?.ok === undefined ? '?' : output.ok ? 'ok' : 'failed';
    return callText('write', input, [input.value], result);
  },
  describeState: (value) => (value === null ? 'not written' : valueJson(value)),
};
declareBuiltIn(writeOnceRegisterModel, SHAPES);

function effectOf({ input, output }: Operation<WriteOnceInput, WriteOnceOutput>): OnceEffect {
  if (input.op === 'write') return { kind: 'write', value: input.value, wrote: output?.ok };
  return output?.value === undefined ? { kind: 'nothing' } : { kind: 'read', value: output.value };
}
