import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import { describeOperation } from '../explain/describe.ts';
import { ILLEGAL } from '../model/model.ts';
import { done } from '../testing/build-history.ts';
import { byKey } from './by-key.ts';
import { openMaybe } from './open-maybe.ts';
import { versionedKvLabModel } from './versioned-kv-lab.ts';
import {
  ABSENT,
  type VersionedKvInput,
  type VersionedKvOperation,
  type VersionedKvOutput,
  type VersionedKvState,
} from '../exact/versioned-kv/operation.ts';
import { versionedKvModel } from './versioned-kv.ts';

const present: VersionedKvState = { value: 'a', version: 3 };
const get: VersionedKvInput = { op: 'get', key: 'x' };
const put = (version: number): VersionedKvInput => ({ op: 'put', key: 'x', value: 'b', version });

/**
 * Applies one operation to the `versioned-kv` and `versioned-kv-lab` models. Returns one character
 * per model: `-` if the result is illegal, `=` if it has no effect, and `+` if it writes.
 */
function verdicts(state: VersionedKvState, input: VersionedKvInput, output?: VersionedKvOutput) {
  return [versionedKvModel, versionedKvLabModel]
    .map((model) => {
      const after = model.step(state, input, output);
      if (after === ILLEGAL) return '-';
      if (after === state) return '=';
      expect(after).toEqual({ value: 'b', version: state.version + 1 });
      return '+';
    })
    .join('');
}

describe('get (strict, lab)', () => {
  test.each([
    ['the value, version and error of the key', 'a', 3, 'OK', '=='],
    ['another value', 'b', 3, 'OK', '--'],
    ['another version', 'a', 2, 'OK', '-='],
    ['ErrNoKey for a key that is there', 'a', 3, 'ErrNoKey', '-='],
  ] as const)('%s', (_name, value, version, err, expected) => {
    expect(verdicts(present, get, { value, version, err })).toBe(expected);
  });

  test.each([
    ['ErrNoKey', '', 0, 'ErrNoKey', '=='],
    ['OK with an empty value', '', 0, 'OK', '-='],
    ['ErrNoKey with a version', '', 1, 'ErrNoKey', '-='],
    ['a value', 'a', 0, 'ErrNoKey', '--'],
  ] as const)('of an absent key: %s', (_name, value, version, err, expected) => {
    expect(verdicts(ABSENT, get, { value, version, err })).toBe(expected);
  });

  test('distinguishes an empty value from an absent key', () => {
    const empty = { value: '', version: 1 };
    expect(verdicts(empty, get, { value: '', version: 1, err: 'OK' })).toBe('==');
    expect(verdicts(empty, get, { value: '', version: 0, err: 'ErrNoKey' })).toBe('-=');
  });
});

describe('put (strict, lab)', () => {
  const cases = [
    // Each row has a title, the key's state, the put's version, and the expected outcomes if the
    // put returns OK, ErrVersion, ErrNoKey, ErrMaybe or an unknown result. An outcome has one
    // character per model: `+` for written, `=` for no effect, and `-` for illegal.
    ['the right version', present, 3, ['++', '--', '--', '++', '++']],
    ['an old version', present, 2, ['--', '==', '--', '==', '==']],
    ['a future version', present, 4, ['--', '==', '--', '==', '==']],
    ['version 0 of a key that is there', present, 0, ['--', '==', '--', '==', '==']],
    ['version 0 of an absent key', ABSENT, 0, ['++', '--', '--', '++', '++']],
    ['a version of an absent key', ABSENT, 1, ['--', '-=', '=-', '==', '==']],
  ] as const;

  test.each(cases)('%s', (_name, state, version, expected) => {
    const answers = (['OK', 'ErrVersion', 'ErrNoKey', 'ErrMaybe'] as const).map((err) =>
      verdicts(state, put(version), { err }),
    );
    expect([...answers, verdicts(state, put(version))]).toEqual(expected);
  });

  test('only rejected puts and gets are read-only', () => {
    const readOnly = (err: 'OK' | 'ErrVersion' | 'ErrNoKey' | 'ErrMaybe') =>
      versionedKvModel.isReadOnly?.(put(1), { err });
    expect(readOnly('ErrVersion')).toBe(true);
    expect(readOnly('ErrNoKey')).toBe(true);
    expect(readOnly('OK')).toBe(false);
    expect(readOnly('ErrMaybe')).toBe(false);
    expect(versionedKvModel.isReadOnly?.(get, { ...present, err: 'OK' })).toBe(true);
  });
});

describe('ErrMaybe', () => {
  const maybe = (end: number): VersionedKvOperation => done(1, 0, end, put(0), { err: 'ErrMaybe' });
  const absent = { value: '', version: 0, err: 'ErrNoKey' } as const;
  const seen = { value: 'b', version: 1, err: 'OK' } as const;

  test('as a completed operation takes effect before it returns', () => {
    const late = [maybe(1), done(1, 2, 3, get, absent), done(1, 4, 5, get, seen)];
    expect(checkOperations(versionedKvModel, late).verdict).toBe('illegal');
    const early = [maybe(1), done(1, 2, 3, get, seen)];
    expect(checkOperations(versionedKvModel, early).verdict).toBe('ok');
  });

  test('after openMaybe may take effect later or never, but not twice', () => {
    const late = [maybe(1), done(1, 2, 3, get, absent), done(1, 4, 5, get, seen)];
    expect(checkOperations(versionedKvModel, openMaybe(late)).verdict).toBe('ok');
    const never = [maybe(1), done(1, 2, 3, get, absent)];
    expect(checkOperations(versionedKvModel, openMaybe(never)).verdict).toBe('ok');
    const undone = [...late, done(1, 6, 7, get, absent)];
    expect(checkOperations(versionedKvModel, openMaybe(undone)).verdict).toBe('illegal');
  });

  test('gets the advice of the model, if following it would remove the violation', () => {
    const late = [maybe(1), done(1, 2, 3, get, absent), done(1, 4, 5, get, seen)];
    const reasonOf = (model = versionedKvModel, history = late, closedMaybe = false) =>
      checkOperations(model, history, { closedMaybe }).violation!.reason;
    const copy = byKey({ ...versionedKvModel, init: () => ABSENT }, 'mine');
    for (const model of [versionedKvLabModel, copy]) expect(reasonOf(model)).toMatch('openMaybe');
    expect(reasonOf(copy, late, true)).not.toMatch('openMaybe');
    expect(reasonOf(copy, [...late, done(1, 6, 7, get, absent)])).not.toMatch('openMaybe');
    const own = { ...copy, advise: () => ({ history: [], text: 'Own advice' }) };
    expect(reasonOf(own)).toBe(`${reasonOf(copy, late, true)}. Own advice`);
  });

  test('openMaybe leaves everything else unchanged', () => {
    const other = done(2, 0, 1, put(0), { err: 'OK' } as const);
    const [opened, untouched] = openMaybe([{ ...maybe(1), metadata: 'mine' }, other]);
    expect(opened).toEqual({ clientId: 1, call: 0, input: put(0), metadata: 'mine' });
    expect(untouched).toBe(other);
  });
});

describe('descriptions', () => {
  test('operations and states', () => {
    const words = [
      done('c', 1, 2, get, { ...present, err: 'OK' } as const),
      done('c', 3, 4, put(3), { err: 'ErrVersion' } as const),
      { clientId: 'c', call: 5, input: put(3) },
    ].map((operation) => describeOperation(versionedKvModel, operation));
    expect(words).toEqual([
      'client c: get("x") -> "a", version 3, OK (called at 1, returned at 2)',
      'client c: put("x", "b", version 3) -> ErrVersion (called at 3, returned at 4)',
      'client c: put("x", "b", version 3) -> ? (called at 5, pending)',
    ]);
    expect(versionedKvModel.describeState?.(ABSENT)).toBe('no such key');
  });

  test.each([
    [{ op: 'incr', key: 'x' }, undefined, 'unknown operation "incr"; expected get or put'],
    ['get', undefined, 'input: expected an object, got "get"'],
    [{ op: 'get' }, undefined, 'input.key: expected a string, got nothing'],
    [put(-1), undefined, 'input.version: expected an integer from 0 to 2^53 - 1, got -1'],
    [
      put(0),
      { err: 'No' },
      'output.err: expected "OK" or "ErrVersion" or "ErrNoKey" or "ErrMaybe"',
    ],
    [get, { err: 'OK' }, 'output.value: expected a string, got nothing'],
    [get, [], 'output: expected an object like {"value": ..., "version": ..., "err": ...}'],
  ])('%j -> %j is malformed', (input, output, problem) => {
    expect(versionedKvModel.validate?.(input, output)).toContain(problem);
  });
});
