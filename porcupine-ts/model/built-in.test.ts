import { expect, test } from 'vitest';
import {
  type AnyModel,
  byKey,
  checkConsistency,
  checkOperations,
  ILLEGAL,
  logModel,
  registerModel,
  toModel,
  versionedKvModel,
} from '../index.ts';
import { inSequence } from '../testing/build-history.ts';

const read = { op: 'read', key: 'k' };

test('a copy with another init starts in that state, at every level', () => {
  const model: AnyModel = byKey({ ...registerModel, init: () => 0 });
  for (const level of ['linearizable', 'sequential', 'causal'] as const) {
    const verdicts = [0, null].map(
      (value) => checkConsistency(model, inSequence([read, { value }]), { level }).verdict,
    );
    expect(verdicts).toEqual(['ok', 'illegal']);
  }
});

test('a copy with another step can add an operation and a field of the state', () => {
  const base: AnyModel = versionedKvModel;
  const model: AnyModel = {
    ...base,
    step(state: { isFrozen?: true }, input: { op: string }, output) {
      if (input.op === 'freeze') return { ...state, isFrozen: true };
      return state.isFrozen ? ILLEGAL : base.step(state, input, output);
    },
  };
  const freeze = [{ op: 'freeze', key: 'k' }, {}] as const;
  const put = [{ op: 'put', key: 'k', value: 'a', version: 0 }, { err: 'OK' }] as const;
  expect(checkOperations(model, inSequence(put, freeze)).verdict).toBe('ok');
  expect(checkOperations(model, inSequence(freeze, put)).verdict).toBe('illegal');
});

test('a copy of the log can still compare its states, which share their storage', () => {
  const base: AnyModel = logModel;
  const model: AnyModel = { ...base, step: (...args) => base.step(...args) };
  const appends = [1, 2, 3].map((index) => [{ op: 'append', value: index }, { index }] as const);
  expect(checkOperations(model, inSequence(...appends)).verdict).toBe('ok');
});

type Fields = { readonly op?: string; readonly value?: unknown };
const stale = inSequence([{ op: 'write', value: 'a' }, {}], [read, { value: 'b' }]);

const rejecting = (rejection: unknown): AnyModel[] =>
  ['', null, undefined].map((initial) => ({
    name: 'own',
    init: () => initial,
    step: (state: unknown, { op, value }: Fields, output?: Fields): unknown =>
      op === 'write' ? value : output?.value === state ? state : rejection,
  }));

test.each([false, undefined, null])('a step that rejects with %j is an error', (rejection) => {
  for (const model of rejecting(rejection))
    expect(() => checkOperations(model, stale)).toThrow('return ILLEGAL');
});

test.each([['ILLEGAL'], [[false, 'a']], [{ ok: false }]])(
  'a step that seems to reject with %j gets a warning',
  (rejection) => {
    for (const model of rejecting(rejection))
      expect(checkOperations(model, stale).warnings?.join()).toContain('return ILLEGAL');
  },
);

test.each([undefined, null])('a rejection with %s is told from writes of that value', (empty) => {
  const step = (state: unknown, { op, value }: Fields, output?: Fields): unknown =>
    op === 'write' ? value : output?.value === state ? state : empty;
  const model: AnyModel = { name: 'own', init: () => '', step };
  const writes = Array.from(
    { length: 100 },
    (_, i) => [{ op: 'write', value: i % 2 === 0 ? empty : 'a' }, {}] as const,
  );
  const check = (value: string) =>
    checkOperations(model, inSequence(...writes, [{ ...read, value: empty }, { value }]));
  expect(check('a').warnings).toBeUndefined();
  expect(() => check('b')).toThrow('return ILLEGAL');
});

test('a nondeterministic step that rejects with false is reported', () => {
  const model = toModel({ name: 'own', init: () => [0], step: () => false as never });
  expect(checkOperations(model, stale).warnings).toEqual([
    expect.stringContaining('Return a list'),
  ]);
});

test('a nondeterministic step may return the state null without a list', () => {
  const model: AnyModel = toModel({
    name: 'own',
    init: (): unknown[] => ['a'],
    step: (state, op, value) =>
      op === read ? [state].filter((one) => one === value) : (null as never),
  });
  const verdictOf = (value: unknown): string =>
    checkOperations(model, inSequence([{ op: 'delete' }, 'OK'], [read, value])).verdict;
  expect([null, 'a'].map(verdictOf)).toEqual(['ok', 'illegal']);
});

test.each([false, undefined, null])('%s remains a valid state', (empty) => {
  const steps = [
    () => empty,
    (state: unknown, _: unknown, output?: Fields) => (output?.value ? empty : state),
    (state: unknown, _: unknown, output?: Fields) => (output?.value === state ? empty : ILLEGAL),
  ];
  for (const step of steps) {
    const model: AnyModel = { name: 'own', init: () => 'a', step };
    expect(checkOperations(model, inSequence([{ op: 'take' }, { value: 'a' }])).verdict).toBe('ok');
  }
});
