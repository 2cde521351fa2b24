import { decideVersionedKv } from '../exact/versioned-kv/decide.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import {
  ABSENT,
  describeVersionedKv,
  describeVersionedKvState,
  isVersionedKvReadOnly,
  SHAPES,
  type VersionedKvInput,
  type VersionedKvOutput,
  versionedKvProblem,
  type VersionedKvState,
  versionedKvStateKey,
  written,
} from '../exact/versioned-kv/operation.ts';
import { declareBuiltIn } from '../model/built-in.ts';
import { isSameValue } from '../model/same-value.ts';
import { adviseOpenMaybe } from './open-maybe.ts';

/**
 * Models the versioned key/value store as the official 6.5840 tests (2025, 2026) check it. This is
 * both weaker and stricter than the lab's specification:
 *
 * - Only the value of a get is checked, not its version or error.
 * - A put never returns ErrNoKey. On an absent key with a version above 0, it must return
 *   ErrVersion.
 *
 * Use `versioned-kv` unless you are comparing with the official tests.
 */
export const versionedKvLabModel: Model<VersionedKvState, VersionedKvInput, VersionedKvOutput> = {
  name: 'versioned-kv-lab',
  partitionKey: (input) => input.key,
  init: () => ABSENT,
  step: (state, input, output) => {
    if (input.op === 'get') {
      const legal =
        output === undefined || ('value' in output && isSameValue(output.value, state.value));
      return legal ? state : ILLEGAL;
    }
    const result = input.version === state.version ? 'OK' : 'ErrVersion';
    const legal = output === undefined || output.err === 'ErrMaybe' || output.err === result;
    if (!legal) return ILLEGAL;
    return result === 'OK' ? written(state, input) : state;
  },
  isReadOnly: isVersionedKvReadOnly,
  decide: (part) => decideVersionedKv(part, 'lab'),
  stateKey: versionedKvStateKey,
  validate: versionedKvProblem,
  advise: adviseOpenMaybe,
  describeOperation: describeVersionedKv,
  describeState: describeVersionedKvState,
};
declareBuiltIn(versionedKvLabModel, SHAPES);
