import { expect, test } from 'vitest';
import { contentKey } from './content-key.ts';

test('equal content has equal keys, regardless of field order', () => {
  expect(contentKey({ a: 1, b: [{ c: null, d: 'x' }] })).toBe(
    contentKey({ b: [{ d: 'x', c: null }], a: 1 }),
  );
});

test('values that JSON would conflate have different keys', () => {
  const values = [0, -0, Number.NaN, null, undefined, '', '0', 'null', 0n, [], {}, [null], ['']];
  const more = [
    [undefined],
    [[]],
    { a: undefined },
    { a: null },
    ['a', 'b'],
    ['a,b'],
    true,
    'true',
  ];
  const keys = [...values, ...more].map(contentKey);
  expect(new Set(keys).size).toBe(keys.length);
});

test('values whose content cannot be compared are rejected', () => {
  class Point {
    x = 1;
  }
  for (const opaque of [new Map(), new Set(), new Point(), () => 1, Symbol('s')]) {
    expect(() => contentKey({ deep: [opaque] })).toThrow(TypeError);
  }
});
