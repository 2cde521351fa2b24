/** Describes the operations of the supported models as reads and writes of values. */
import type { VersionedKvOperation } from '../../exact/versioned-kv/operation.ts';
import type { Operation } from '../../history/operation.ts';
import type { AnyModel } from '../../model/model.ts';
import {
  type AppendListInput,
  appendListStep,
  type AppendListOutput,
  type CasRegisterInput,
  casRegisterStep,
  type CasRegisterOutput,
  registerStep,
} from '../../models/steps.ts';
import { versionedKvModel } from '../../models/versioned-kv.ts';
import { builtInOf } from '../../model/built-in.ts';
import { isSameValue, objectKey } from '../../model/same-value.ts';

/** A written value, or a list element. Null is the initial value of every key. */
export type Value = string | number | null;

/** The reads and writes of an operation. An operation with no field set can be ignored. */
export interface Effect {
  /** The value that the operation read, or all elements of the list that it read. */
  readonly reads?: readonly Value[];
  /** The value that the operation writes if it takes effect. */
  readonly writes?: Value;
  /** For a versioned put, the version that it replaces. */
  readonly replacesVersion?: number;
  /** True if the operation may or may not have taken effect. */
  readonly isUncertain?: boolean;
  /**
   * True if the operation was rejected, like a failed compare-and-set. Its result shows only that
   * the key did not have the expected value or version.
   */
  readonly isRejected?: boolean;
}

/**
 * Describes a model's operations as reads and writes, which is the form that the checks for causal
 * and sequential consistency need.
 */
export interface Interpretation {
  /** True if a key holds a list that writes append to, and false if writes overwrite it. */
  readonly isList: boolean;
  effectOf(operation: Operation<unknown, unknown>): Effect;
}

/**
 * The models that can be checked for causal and sequential consistency. The map is keyed by each
 * model's `step` function, so that it also finds a renamed copy of a model, or one made by `byKey`.
 */
const INTERPRETATIONS = new Map<unknown, Interpretation>([
  [registerStep, { isList: false, effectOf: registerEffect }],
  [casRegisterStep, { isList: false, effectOf: registerEffect }],
  [versionedKvModel.step, { isList: false, effectOf: versionedEffect }],
  [appendListStep, { isList: true, effectOf: listEffect }],
]);

/** The names of the models that have consistency levels below linearizability. */
export const MODELS_WITH_LEVELS = 'register, cas-register, versioned-kv and append-list';

/**
 * Returns the description of a model's operations as reads and writes. Returns undefined if the
 * model can only be checked for linearizability.
 */
export function interpretationOf(model: AnyModel): Interpretation | undefined {
  const interpretation = INTERPRETATIONS.get(model.step);
  if (interpretation === undefined) return undefined;
  const initial = model.init();
  if (isSameValue(initial, builtInOf(model)!.model.init())) return interpretation;
  return interpretation.effectOf === registerEffect ? registerStartingAt(initial) : undefined;
}

/** Interprets a register with another initial value, which an effect represents as null. */
function registerStartingAt(initial: unknown): Interpretation {
  const rename = (value: Value): Value =>
    isSameValue(value, initial) ? null : (value ?? '(null)');
  return {
    isList: false,
    effectOf(operation: Operation<CasRegisterInput, CasRegisterOutput>) {
      const { reads, writes, ...flags } = registerEffect(operation);
      return {
        ...flags,
        ...(reads !== undefined && { reads: reads.map(rename) }),
        ...(writes !== undefined && { writes: rename(writes) }),
      };
    },
  };
}

function registerEffect(operation: Operation<CasRegisterInput, CasRegisterOutput>): Effect {
  const { input, output } = operation;
  if (input.op === 'read') return output?.value === undefined ? {} : { reads: [output.value] };
  if (input.op === 'write') {
    return { writes: input.value, isUncertain: operation.return === undefined };
  }
  if (output?.ok === false) return { isRejected: true };
  const isUncertain = output?.ok === undefined;
  if (input.from === input.to) return isUncertain ? {} : { reads: [input.from] };
  return { reads: [input.from], writes: input.to, isUncertain };
}

function versionedEffect({ input, output }: VersionedKvOperation): Effect {
  if (input.op === 'get') {
    if (output === undefined || !('value' in output)) return {};
    const { value, version, err } = output;
    if (err === 'OK') return { reads: [versionedValue(value, version)] };
    // A get that returns ErrNoKey with the value '' and version 0 is a read of the initial value.
    // ErrNoKey with any other value or version is invalid. Represent that as a read of a value at
    // version 0, which no put can write, so that the checker reports it.
    return { reads: [value === '' && version === 0 ? null : versionedValue(value, 0)] };
  }
  if (output?.err === 'ErrVersion' || output?.err === 'ErrNoKey') return { isRejected: true };
  return {
    writes: versionedValue(input.value, input.version + 1),
    replacesVersion: input.version,
    isUncertain: output?.err !== 'OK',
  };
}

function versionedValue(value: string, version: number): string {
  return `${objectKey(value) ?? value} (version ${version})`;
}

function listEffect(operation: Operation<AppendListInput, AppendListOutput>): Effect {
  const { input, output } = operation;
  if (input.op === 'read') return output?.values === undefined ? {} : { reads: output.values };
  return { writes: input.value, isUncertain: operation.return === undefined };
}
