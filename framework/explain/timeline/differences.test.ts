import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decoded } from '../../common/decoded.ts';
import { differences, isEqual, type Difference } from './differences.ts';

test('checksummed records, JSON in strings and saved maps are compared as data', () => {
  const saved = (value: string): unknown =>
    decoded(`0badc0de ${JSON.stringify({ state: JSON.stringify([['k', value]]) })}`);

  expect(differences(saved('a'), saved('b'), [])).toEqual([
    { path: ['state', 'k'], old: 'a', value: 'b' },
  ]);
});

function partAt(whole: unknown, path: Difference['path']): unknown {
  return path.reduce<unknown>(
    (part, step) => (Object.hasOwn(Object(part), step) ? (part as never)[step] : undefined),
    whole,
  );
}

test('each difference quotes parts that the two values have', async () => {
  const key = fc.constantFrom('a', 'b', 'constructor', 'toString', '__proto__', 'a.b');
  const record = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<Record<string, T>> =>
    fc.array(fc.tuple(key, item), { minLength: 1, maxLength: 3 }).map(Object.fromEntries);
  const leaf = fc.constantFrom<unknown>(0, 1, 'x', null, true);
  const value = record(fc.oneof(leaf, record(leaf)));

  await fc.assert(
    fc.property(value, value, (before, after) => {
      const found = differences(before, after, []);

      expect(found.length === 0).toBe(isEqual(before, after));
      for (const { path, old, value: now } of found) {
        expect(old).toBe(partAt(before, path));
        expect(now).toBe(partAt(after, path));
      }
    }),
    { numRuns: 500 },
  );
});

test('an append after a snapshot only adds a line', () => {
  const file = '7 {"x":1}{"term":3}';

  expect(differences(decoded(file), decoded(`${file}\n{"term":4}`), [])).toEqual([
    { path: [1], old: undefined, value: { term: 4 } },
  ]);
});

test('an element that only moves up is not reported as lost', () => {
  expect(differences(['a', 'b', 'c'], ['c'], ['free'])).toEqual([
    { path: ['free'], old: ['a', 'b'], value: undefined },
  ]);
  expect(differences(['a', 'a', 'b'], ['a', 'b'], [])).toEqual([
    { path: [], old: ['a'], value: undefined },
  ]);
  expect(differences(['a', 'b'], ['b', 'b'], [])).toEqual([{ path: [0], old: 'a', value: 'b' }]);
});

test('a list whose elements are overwritten is not reported as shorter', () => {
  const [old, value] = [
    ['up', 'up', 'down'],
    ['down', 'down', 'down'],
  ];

  expect(differences(old, value, [])).toEqual([{ path: [], old, value }]);
});
