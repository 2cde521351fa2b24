import { expect, test } from 'vitest';
import { withinLimit, type ListedFault } from './listed-faults.ts';

const listOf = (length: number): ListedFault[] =>
  Array.from({ length }, (_, atMs) => ({ kind: 'loss', ppm: 1, atMs }));

test('a list may have 10,000 faults, and a longer one is refused with that limit', () => {
  expect(withinLimit(listOf(10_000))).toHaveLength(10_000);
  expect(() => withinLimit(listOf(10_001))).toThrow('10001 faults, but the limit is 10000');
});
