import { expect, test } from 'vitest';
import { canonicalHash, canonicalJson, isSameJson, plainJson } from './canonical-json.ts';

test.each([
  [{ a: 1, b: [{ c: 2, d: 3 }] }, { b: [{ d: 3, c: 2 }], a: 1 }, true],
  [{ a: 1, b: undefined }, { a: 1 }, true],
  [{ id: 1n, a: 2 }, { a: 2, id: 1n }, true],
  [{ a: 1, b: 2 }, { a: 2, b: 1 }, false],
  [{ a: [1, 2] }, { a: [2, 1] }, false],
  [{ a: 1 }, undefined, false],
  [[undefined, Number.NaN, -0], [null, null, 0], true],
  [{ a: 1 }, { a: '1' }, false],
  [{ a: 'b' }, { b: 'a' }, false],
  [{ a: { b: 1 } }, { b: { a: 1 } }, false],
  [[[1], 2], [[1, 2]], false],
  [[], {}, false],
])('%o and %o are equal: %s', (one, other, isEqual) => {
  expect(canonicalJson(one) === canonicalJson(other)).toBe(isEqual);
  expect(canonicalHash(one) === canonicalHash(other)).toBe(isEqual);
  expect(isSameJson(plainJson(one), plainJson(other))).toBe(isEqual);
});
