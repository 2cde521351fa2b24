import { expect, test } from 'vitest';
import type { StoreOperation } from '../../kvsrv/index.ts';
import { checkOperations, versionedKvModel } from '../../porcupine-ts/index.ts';
import { OPERATIONS } from './operations.ts';
import { storeModel } from './store-model.ts';

const declare = (apply: StoreOperation<string[]>['apply']): StoreOperation => ({
  labs: [],
  draw: () => [],
  apply,
});

const model = storeModel(versionedKvModel, {
  ...OPERATIONS,
  keys: declare((store) => [...store.keys()]),
  add: declare((store, key) => void store.set(key, { value: key, version: 1 })),
  remove: declare((store, key) => store.delete(key)),
  mutate: declare((store, key) => Object.assign(store.get(key)!, { version: 7 })),
  damage: declare((store, key) => void store.set(key, 'text' as never)),
  entries: declare((store) => store.entries()),
  sorted: declare((_store, keys) => (keys as unknown as string[]).splice(0).toSorted()),
});

/** An operation, with its result unless it is pending. */
type Step = readonly [op: string, args: readonly unknown[], output?: unknown];

/** Checks a put of the key `b`, followed by operations that do not overlap. */
function verdictOf(...steps: readonly Step[]): string {
  const put = { input: { op: 'put', key: 'b', value: 'b', version: 0 }, output: { err: 'OK' } };
  const calls = [put, ...steps.map(([op, args, output]) => ({ input: { op, args }, output }))];
  const history = calls.map(({ input, output }, i) => ({
    clientId: i,
    input,
    call: 2 * i,
    ...(output !== undefined && { output, return: 2 * i + 1 }),
  }));
  return checkOperations(model, history as never, { maxSteps: 100_000 }).verdict;
}

test('apply sees the keys in sorted order, and can remove one', () => {
  expect(verdictOf(['add', ['a'], {}], ['keys', [], ['a', 'b']])).toBe('ok');
  expect(verdictOf(['add', ['a'], {}], ['keys', [], ['b', 'a']])).toBe('illegal');
  expect(verdictOf(['remove', ['b'], true], ['keys', [], []])).toBe('ok');
  expect(verdictOf(['remove', ['b'], true], ['keys', [], ['b']])).toBe('illegal');
});

test('thirty pending writes are decided if the results show which have taken effect', () => {
  const pending = Array.from({ length: 30 }, (_, i): Step => ['add', [`lost ${i}.`]]);

  expect(verdictOf(...pending, ['keys', [], ['b', 'lost 7.']])).toBe('ok');
});

test('apply may consume its arguments', () => {
  expect(verdictOf(['sorted', [['b', 'a']], ['a', 'b']])).toBe('ok');
});

test.each([
  ['scans', { op: 'sorted', args: [[]] }],
  ['lost puts', undefined],
])('thirty concurrent %s do not hide the order of two puts', (_name, scan) => {
  const put = (key: string): object => ({ op: 'put', key, value: `value ${key}.`, version: 0 });
  const concurrent = Array.from({ length: 30 }, (_, i) =>
    scan === undefined
      ? { input: put(`lost ${i}`) }
      : { input: { ...scan, args: [[`${i}`]] }, output: [`${i}`], return: 9 },
  );
  // The put that returns last must take effect first.
  const history = [
    { input: put('a'), output: { err: 'OK' }, return: 8 },
    ...concurrent,
    { input: put('b'), output: { err: 'OK' }, return: 9 },
    { input: { op: 'keys', args: [] }, output: ['b'], return: 9 },
  ].map((one, clientId) => ({ ...one, clientId, call: 0 }));

  expect(checkOperations(model, history as never, { maxSteps: 10_000 }).verdict).toBe('ok');
});

test.each([
  ['mutate', /mutate: apply threw for mutate\("b"\)/],
  ['damage', /damage: an entry must be \{ value, version \}/],
  ['entries', /entries: apply must return JSON/],
])('the mistake of %s is an error that names the operation', (op, message) => {
  expect(() => verdictOf([op, ['b'], {}])).toThrow(message);
});

test('a mismatch names the first part that differs', () => {
  const store = new Map([['a', { value: 'a', version: 1 }]]);
  const input = { op: 'keys', args: [] } as never;

  expect(model.describeMismatch!(store, input, [] as never)).toBe(
    'result[0] would be a, not missing',
  );
});
