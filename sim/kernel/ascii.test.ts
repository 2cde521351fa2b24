import { expect, test } from 'vitest';
import { fnv1a } from '../random/fnv-1a.ts';
import { asciiBytes } from './ascii.ts';
import { hashAscii } from './digest.ts';

const long = 'The quick brown fox jumps over the lazy dog. '.repeat(5);

test('a long ASCII string has its FNV-1a hash, whatever the buffer held before', () => {
  for (const text of [long + long, long, `${long}!`]) {
    expect(hashAscii(text)! >>> 0).toBe(fnv1a(text));
  }
});

test.each([
  ['has a two-byte character', `${long}é`],
  ['has half of a surrogate pair', `\ud800${long}`],
  ['is larger than the buffer', 'x'.repeat(2 ** 18 + 1)],
  ['fills the buffer before its last character', `é${'x'.repeat(2 ** 18 - 1)}`],
])('a string that %s is left to the caller', (_, text) => {
  expect(asciiBytes(text)).toBeUndefined();
});
