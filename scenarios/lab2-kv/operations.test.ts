import { describe, expect, test } from 'vitest';
import type { KeyOperation, StoreOperation } from '../../kvsrv/index.ts';
import { ILLEGAL } from '../../porcupine-ts/model/model.ts';
import { Streams } from '../../sim/index.ts';
import { declaredModel } from './declared-model.ts';
import { drawArgs } from './drawn-args.ts';
import { checkDeclaration } from './operations.ts';

const onKey: KeyOperation = {
  labs: ['kv'],
  args: ['key'],
  returns: 'code',
  step: (state) => [state, 'OK'],
};
const onStore: StoreOperation = { labs: ['kv'], draw: () => [], apply: () => 'OK' };

test.each([
  [{ ...onStore, labs: ['kvsrv'] }, 'labs must list some of kv, kvraft, shardkv'],
  [{ ...onKey, labs: undefined }, 'labs must list'],
  [{ ...onStore, apply: undefined }, 'declare either draw and apply'],
  [{ ...onKey, args: ['key', 'prefix'] }, "args must be 'key'"],
  [{ ...onKey, args: ['value'] }, "args must be 'key'"],
  [{ ...onKey, returns: undefined }, "returns must be 'code' or 'reply'"],
  [{ ...onKey, step: undefined }, 'an operation with args needs a step'],
])('the declaration %j is an error that names the operation', (operation, message) => {
  expect(() => checkDeclaration('touch', operation as never)).toThrow(`touch: ${message}`);
});

describe('step', () => {
  const state = { value: 'a', version: 1 };
  const stepWith = (step: unknown, err: string = 'OK'): unknown =>
    declaredModel({ touch: { ...onKey, step: step as never } }).step(
      { ...state },
      { op: 'touch', key: 'k' } as never,
      { err } as never,
    );

  test.each(['OK', { err: 'OK' }])('may return a code as %j', (result) => {
    expect(stepWith(() => [state, result])).toEqual(state);
    expect(stepWith(() => [state, result], 'ErrNoKey')).toBe(ILLEGAL);
  });

  test.each([
    [state, 'key "k" has version 1 and the value "a"'],
    [{ value: '', version: 0 }, 'key "k" does not exist'],
  ])('explains a wrong result in the state %j', (entry, text) => {
    const input = { op: 'touch', key: 'k' } as never;

    expect(declaredModel({ touch: onKey }).describeMismatch!(entry, input, undefined)).toBe(
      `${text}, so the result would be {err:OK}`,
    );
  });

  test.each([
    ['no pair', () => state, 'step must return the next state and'],
    ['no code', () => [state, 3], 'step must return the next state and'],
    ['no entry', () => ['a', 'OK'], 'an entry must be { value, version }'],
    ['a Set', () => [state, { err: 'OK', keys: new Set() }], 'step must return JSON'],
    ['a changed state', (old: typeof state) => [old.version++, 'OK'], 'step threw'],
  ])('must not return %s', (_name, step, message) => {
    expect(() => stepWith(step)).toThrow(`touch: ${message}`);
  });
});

describe('draw', () => {
  const drawn = (...args: unknown[]): unknown =>
    drawArgs('scan', { ...onStore, draw: () => args }, new Streams('1').stream('a'), { keys: 1 });

  test('may omit an optional argument', () => {
    expect(drawn('k', undefined)).toEqual(['k']);
  });

  test.each([Infinity, new Set()])('must not return %s, which JSON would change', (arg) => {
    expect(() => drawn('k', arg)).toThrow('scan: draw must return JSON');
  });
});
