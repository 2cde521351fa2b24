/**
 * The operations and step functions of the register and list models. The checks of consistency
 * levels recognize a model by its step function. They import it from here, so that a bundle has
 * the exact algorithms of only the models that it uses.
 */
import { ILLEGAL, type Model } from '../model/model.ts';
import type { KeyField } from './key-field.ts';
import { type Element, holdsExactly, push, type Sequence } from './sequence.ts';
import { isSameValue } from '../model/same-value.ts';

/** A register's value, which is null until the first write. */
export type RegisterValue = string | number | null;

/** Reads or writes a register. */
export type RegisterInput = KeyField &
  ({ readonly op: 'read' } | { readonly op: 'write'; readonly value: RegisterValue });

/** A read returns the value. A write returns nothing. */
export interface RegisterOutput {
  readonly value?: RegisterValue;
}

export const registerStep: Model<RegisterValue, RegisterInput, RegisterOutput>['step'] = (
  value,
  input,
  output,
) => {
  if (input.op === 'write') return input.value;
  return output === undefined || isSameValue(output.value, value) ? value : ILLEGAL;
};

/** Reads, writes, or writes `to` if the register holds `from`. */
export type CasRegisterInput = KeyField &
  (
    | { readonly op: 'read' }
    | { readonly op: 'write'; readonly value: RegisterValue }
    | { readonly op: 'cas'; readonly from: RegisterValue; readonly to: RegisterValue }
  );

/**
 * A read returns the value, a compare-and-set returns whether it succeeded, and a write returns
 * nothing. A missing field means that the result is unknown.
 */
export interface CasRegisterOutput {
  readonly value?: RegisterValue;
  readonly ok?: boolean;
}

export const casRegisterStep: Model<RegisterValue, CasRegisterInput, CasRegisterOutput>['step'] = (
  value,
  input,
  output,
) => {
  if (input.op === 'write') return input.value;
  if (input.op === 'read') {
    return output?.value === undefined || isSameValue(output.value, value) ? value : ILLEGAL;
  }
  const holds = isSameValue(value, input.from);
  if (output?.ok !== undefined && output.ok !== holds) return ILLEGAL;
  return holds ? input.to : value;
};

/** Appends an element to a list, or reads the list. */
export type AppendListInput = KeyField &
  ({ readonly op: 'append'; readonly value: Element } | { readonly op: 'read' });

/** A read returns the elements in order. An append returns nothing. */
export interface AppendListOutput {
  readonly values?: readonly Element[];
}

export const appendListStep: Model<Sequence, AppendListInput, AppendListOutput>['step'] = (
  list,
  input,
  output,
) => {
  if (input.op === 'append') return push(list, input.value);
  return output?.values === undefined || holdsExactly(list, output.values) ? list : ILLEGAL;
};
