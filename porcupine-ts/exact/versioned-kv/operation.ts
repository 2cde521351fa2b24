import type { Operation } from '../../history/operation.ts';
import { COUNT, oneOf, operationProblem, type OperationShape, TEXT } from '../../model/shape.ts';
import { isObject, objectKey } from '../../model/same-value.ts';

/** Reads a key. */
export interface VersionedGet {
  readonly op: 'get';
  readonly key: string;
}

/** Writes a key if its version is `version`. Version 0 means that the key does not exist. */
export interface VersionedPut {
  readonly op: 'put';
  readonly key: string;
  readonly value: string;
  readonly version: number;
}

/** Operations of the versioned key/value server of 6.5840 lab 2. */
export type VersionedKvInput = VersionedGet | VersionedPut;

/** The result of a get. With `ErrNoKey`, the value is `''` and the version is 0. */
export interface VersionedGetOutput {
  readonly value: string;
  readonly version: number;
  readonly err: 'OK' | 'ErrNoKey';
}

/**
 * The result of a put. `ErrMaybe` comes from the clerk, never from the server. It means that a
 * retry was rejected, possibly because an earlier attempt succeeded.
 */
export interface VersionedPutOutput {
  readonly err: 'OK' | 'ErrVersion' | 'ErrNoKey' | 'ErrMaybe';
}

/** The results of versioned key/value operations. */
export type VersionedKvOutput = VersionedGetOutput | VersionedPutOutput;

/** An operation of a versioned key/value history. */
export type VersionedKvOperation = Operation<VersionedKvInput, VersionedKvOutput>;

/** A key's value and the number of times it was written. Version 0 means that it does not exist. */
export interface VersionedKvState {
  readonly value: string;
  readonly version: number;
}

/** A key that was never written. */
export const ABSENT: VersionedKvState = { value: '', version: 0 };

const PUT_ERROR = oneOf('OK', 'ErrVersion', 'ErrNoKey', 'ErrMaybe');

/** The fields of gets and puts. */
export const SHAPES: Readonly<Record<string, OperationShape>> = {
  get: {
    input: { key: TEXT },
    output: { value: TEXT, version: COUNT, err: oneOf('OK', 'ErrNoKey') },
    result: { field: 'value', isStrict: true },
  },
  put: {
    input: { key: TEXT, value: TEXT, version: COUNT },
    output: { err: PUT_ERROR },
    result: { field: 'err', bare: PUT_ERROR, isStrict: true, isOfWrite: true },
  },
};

/** Describes what is wrong with an operation's shape, or returns undefined if it is valid. */
export function versionedKvProblem(input: unknown, output: unknown): string | undefined {
  return operationProblem(SHAPES, input, output);
}

/** Returns the state after a put whose version matches. */
export function written(state: VersionedKvState, put: VersionedPut): VersionedKvState {
  return { value: put.value, version: state.version + 1 };
}

/** Returns a unique string for a state. It is unambiguous because a version contains no colon. */
export function versionedKvStateKey(state: VersionedKvState): string {
  return `${state.version}:${objectKey(state.value) ?? state.value}`;
}

/** Returns true if the result proves that nothing was written, as for gets and rejected puts. */
export function isVersionedKvReadOnly(input: VersionedKvInput, output: VersionedKvOutput): boolean {
  return input.op === 'get' || output.err === 'ErrVersion' || output.err === 'ErrNoKey';
}

/** Formats an operation, for example `put("x", "a", version 3) -> ErrVersion`. */
export function describeVersionedKv(
  input: VersionedKvInput,
  output: VersionedKvOutput | undefined,
): string {
  const key = JSON.stringify(input.key);
  const call =
    input.op === 'get'
      ? `get(${key})`
      : `put(${key}, ${JSON.stringify(input.value)}, version ${input.version})`;
  if (output === undefined) return `${call} -> ?`;
  if (!isObject(output)) return `${call} -> ${JSON.stringify(output)}`;
  if (!('value' in output)) return `${call} -> ${output.err}`;
  return `${call} -> ${JSON.stringify(output.value)}, version ${output.version}, ${output.err}`;
}

/** Formats a state, for example `"a", version 3`. */
export function describeVersionedKvState(state: VersionedKvState): string {
  return state.version === 0
    ? 'no such key'
    : `${JSON.stringify(state.value)}, version ${state.version}`;
}
