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

test('dates and values of Temporal are compared by their type and content', () => {
  const keys = (): string[] =>
    [
      ...[new Date(1), new Date(2), new Date(1).toISOString(), new Date(Number.NaN)],
      ...[new Temporal.Instant(1_000_000n), new Temporal.Instant(1_000_001n)],
      ...['UTC', 'Europe/London'].map((zone) => new Temporal.ZonedDateTime(0n, zone)),
      ...[new Temporal.PlainDate(1970, 1, 1), '1970-01-01', new Temporal.Duration(1)],
    ].map((at) => contentKey({ at }));
  expect(keys()).toEqual(keys());
  expect(new Set(keys()).size).toBe(keys().length);
});

test('values whose content cannot be compared are rejected', () => {
  class Point {
    x = 1;
  }
  for (const opaque of [new Map(), new Set(), new Point(), () => 1, Symbol('s')]) {
    expect(() => contentKey({ deep: [opaque] })).toThrow(TypeError);
  }
});
