import { decideVersionedKv } from '../exact/versioned-kv/decide.ts';
import type { Operation } from '../history/operation.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import { OnlineVersionedKv } from '../online/versioned-kv/part.ts';
import {
  ABSENT,
  describeVersionedKv,
  describeVersionedKvState,
  isVersionedKvReadOnly,
  SHAPES,
  type VersionedGetOutput,
  type VersionedKvInput,
  type VersionedKvOutput,
  versionedKvProblem,
  type VersionedKvState,
  versionedKvStateKey,
  type VersionedPut,
  type VersionedPutOutput,
  written,
} from '../exact/versioned-kv/operation.ts';
import { declareBuiltIn } from '../model/built-in.ts';
import { isSameValue } from '../model/same-value.ts';
import { adviseOpenMaybe } from './open-maybe.ts';

/**
 * Models the versioned key/value store exactly as 6.5840 lab 2 specifies it.
 *
 * - A get returns the key's value, version and error, all of which are checked.
 * - A put with the key's version, or version 0 on an absent key, writes and returns OK.
 * - A put with a version above 0 on an absent key returns ErrNoKey.
 * - A put with any other version returns ErrVersion.
 * - ErrMaybe is always legal, and the put takes effect if its version matches. If the request can
 *   still arrive after the clerk has returned, use `openMaybe`.
 */
export const versionedKvModel: Model<VersionedKvState, VersionedKvInput, VersionedKvOutput> = {
  name: 'versioned-kv',
  partitionKey: (input) => input.key,
  init: () => ABSENT,
  step: (state, input, output) =>
    input.op === 'get'
      ? stepGet(state, output as VersionedGetOutput | undefined)
      : stepPut(state, input, output),
  isReadOnly: isVersionedKvReadOnly,
  decide: (part) => decideVersionedKv(part, 'strict'),
  online: () => new OnlineVersionedKv(),
  deadStates: () => isPast,
  stateKey: versionedKvStateKey,
  validate: versionedKvProblem,
  advise: adviseOpenMaybe,
  describeOperation: describeVersionedKv,
  describeState: describeVersionedKvState,
};
declareBuiltIn(versionedKvModel, SHAPES);

function stepGet(
  state: VersionedKvState,
  output: VersionedGetOutput | undefined,
): VersionedKvState | typeof ILLEGAL {
  if (output === undefined) return state;
  const legal =
    isSameValue(output.value, state.value) &&
    output.version === state.version &&
    output.err === (state.version === 0 ? 'ErrNoKey' : 'OK');
  return legal ? state : ILLEGAL;
}

function stepPut(
  state: VersionedKvState,
  put: VersionedPut,
  output: VersionedPutOutput | undefined,
): VersionedKvState | typeof ILLEGAL {
  const result = resultOfPut(state, put);
  const legal = output === undefined || output.err === 'ErrMaybe' || output.err === result;
  if (!legal) return ILLEGAL;
  return result === 'OK' ? written(state, put) : state;
}

/**
 * Returns true if the key is already past the version that a read-only operation requires. Versions
 * only increase, so that operation can never become legal.
 */
function isPast(
  state: VersionedKvState,
  { input, output }: Operation<VersionedKvInput, VersionedKvOutput>,
): boolean {
  if (output === undefined) return false;
  if (output.err === 'ErrNoKey') return state.version > 0;
  if (input.op !== 'get' || !('value' in output)) return false;
  if (output.version !== state.version) return output.version < state.version;
  return !isSameValue(output.value, state.value);
}

function resultOfPut(state: VersionedKvState, put: VersionedPut): VersionedPutOutput['err'] {
  if (put.version === state.version) return 'OK';
  return state.version === 0 ? 'ErrNoKey' : 'ErrVersion';
}
