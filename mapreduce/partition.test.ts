import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { partitionOf } from './pairs.ts';

const ALL = 0x80000000;

test.each([
  ['', 0x811c9dc5],
  ['a', 0xe40c292c],
  ['b', 0xe70c2de5],
  ['foo', 0xa9f37ed7],
  ['foobar', 0xbf9cf968],
])('the hash of "%s" is its published FNV-1a value without the sign bit', (key, hash) => {
  expect(partitionOf(key, ALL)).toBe(hash & 0x7fffffff);
});

test('the hash covers the UTF-8 bytes of any key', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'ß', 'ж', '€', '汉', '😀', '\0') });
  await fc.assert(
    fc.property(text, (key) => {
      let hash = 0x811c9dc5n;
      for (const byte of new TextEncoder().encode(key)) {
        hash = ((hash ^ BigInt(byte)) * 0x01000193n) & 0xffffffffn;
      }
      expect(partitionOf(key, ALL)).toBe(Number(hash & 0x7fffffffn));
    }),
  );
});

test('a key always maps to the same valid reduce task', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.integer({ min: 1, max: 4000 }), (key, reduces) => {
      expect(partitionOf(key, reduces)).toBe(partitionOf(key, ALL) % reduces);
    }),
  );
});
