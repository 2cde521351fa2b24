import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { Operation } from '../history/operation.ts';
import { models } from './index.ts';
import { startingFrom } from './initial-state.ts';

function verdict(model: string, state: unknown, input: object, output: object, at = 5): string {
  const history: Operation<unknown, unknown>[] = [
    { clientId: 1, input, output, call: at, return: at + 1 },
  ];
  return checkOperations(models[model]!, startingFrom(models[model]!, history, state)!).verdict;
}

describe('a history with an initial state', () => {
  test.each([
    ['register', 7, { op: 'read' }, { value: 7 }, { value: null }],
    ['register', null, { op: 'read' }, { value: null }, { value: 7 }],
    ['cas-register', 'a', { op: 'cas', from: 'a', to: 'b' }, { ok: true }, { ok: false }],
    ['write-once-register', 'a', { op: 'write', value: 'b' }, { ok: false }, { ok: true }],
    ['append', 'ab', { op: 'get', key: 'k' }, { value: 'ab' }, { value: '' }],
    ['append-list', [1, 2], { op: 'read' }, { values: [1, 2] }, { values: [] }],
    ['log', ['x'], { op: 'append', value: 'y' }, { index: 2 }, { index: 1 }],
    ['set', [1, 2], { op: 'contains', value: 2 }, { present: true }, { present: false }],
    ['queue', [4, 5], { op: 'dequeue' }, { value: 4 }, { value: 5 }],
    ['counter', 10, { op: 'add', delta: 1 }, { value: 11 }, { value: 1 }],
    [
      'versioned-kv',
      { value: 'a', version: 3 },
      { op: 'get', key: 'k' },
      { value: 'a', version: 3, err: 'OK' },
      { value: 'a', version: 1, err: 'OK' },
    ],
  ])('%s, from %j', (model, state, input, right, wrong) => {
    expect(verdict(model, state, input, right)).toBe('ok');
    expect(verdict(model, state, input, wrong)).toBe('illegal');
  });

  test('a lock that is initially held', () => {
    const release = { op: 'release', name: 'l', owner: 'a' };
    expect(verdict('lock', 'a', release, {})).toBe('ok');
    expect(verdict('lock', 'b', release, {})).toBe('illegal');
  });

  test('each key may have its own initial state', () => {
    const state = { x: 1, y: 2 };
    expect(verdict('register', state, { op: 'read', key: 'y' }, { value: 2 })).toBe('ok');
    expect(verdict('register', state, { op: 'read', key: 'y' }, { value: 1 })).toBe('illegal');
    expect(verdict('register', state, { op: 'read', key: 'z' }, { value: null })).toBe('ok');
  });

  test('timestamps may be as large as wall-clock times in nanoseconds', () => {
    expect(verdict('queue', [4, 5], { op: 'dequeue' }, { value: 5 }, 1.7e18)).toBe('illegal');
  });

  test('an invalid initial state is rejected', () => {
    expect(() => verdict('counter', 'many', { op: 'read' }, { value: 1 })).toThrow(
      'initial state: expected an integer between -2^53 and 2^53, got "many"',
    );
  });
});

test.each([
  [':x', [{ op: 'write', key: ':x', value: 1 }]],
  ['constructor', []],
])('a state for x sets up the key %s with %j', (key, setup) => {
  const read = {
    clientId: 0,
    call: 0,
    return: 1,
    input: { op: 'read', key },
    output: { value: 1 },
  };
  const history = startingFrom(models['register']!, [read], { x: 1 })!;

  expect(history.slice(0, -1).map(({ input }) => input)).toEqual(setup);
});

test('a list is rejected as the initial state of a register', () => {
  expect(() => verdict('register', [1, 2], { op: 'read' }, { value: 2 })).toThrow('got [1,2]');
});
