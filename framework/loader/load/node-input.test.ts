import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { inputSize, readInput } from './node-input.ts';
import { scratchFolder } from '../../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-input-');

test('adjacent ranges of a file return each line exactly once', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'ß', '😀', '\n', ' '), maxLength: 60 });
  const cuts = fc.uniqueArray(fc.integer({ min: 1, max: 120 }), { maxLength: 6 });
  await fc.assert(
    fc.property(text, cuts, (content, places) => {
      const file = join(folder, 'text');
      writeFileSync(file, content);
      const edges = [0, ...places.toSorted((a, b) => a - b), 1000];
      const pieces = edges.slice(1).map((to, i) => readInput(file, edges[i]!, to));

      expect(pieces.join('')).toBe(content);
      // Every non-empty range except the last ends with a newline.
      const whole = pieces.filter((piece) => piece !== '').slice(0, -1);
      for (const piece of whole) expect(piece).toMatch(/\n$/);
    }),
  );
});

test.each<[string, (text: string) => Buffer]>([
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-16', (text) => Buffer.from(text, 'utf16le')],
  ['gzip', (text) => gzipSync(text)],
])('a file from Windows in %s gives the clean text, wherever it is split', (name, encode) => {
  const file = join(folder, name);
  writeFileSync(file, encode('\uFEFFpears,3\r\nlöwe\r\n\r\n\uFEFFend'));
  const size = inputSize(file);
  for (let cut = 1; cut < size; cut++) {
    expect(readInput(file, 0, cut) + readInput(file, cut, size)).toBe('pears,3\nlöwe\n\n\uFEFFend');
  }
});

test('a line that is longer than the read buffer is returned whole', () => {
  const file = join(folder, 'long');
  const line = 'x'.repeat(300_000);
  writeFileSync(file, `a\n${line}\nb\n`);

  expect(readInput(file, 0, 10)).toBe(`a\n${line}\n`);
  expect(readInput(file, 10, 20)).toBe('');
  expect(readInput(file, 20, 999_999)).toBe('b\n');
});

test('reading a range of an endless line stops at the end of the range', () => {
  const file = join(folder, 'endless');
  writeFileSync(file, 'a\n');
  // The file is sparse. Reading all of it would take minutes.
  truncateSync(file, 2 ** 36);

  expect(readInput(file, 1_000_000, 2_000_000)).toBe('');
});

test.each([
  ['zero', Buffer.from('ab\ncd\0\n'), 'it has a zero byte at offset 5'],
  ['latin', Buffer.from('ab\ncd\nl\u00f6we\n', 'latin1'), 'the line at byte 6 is not valid UTF-8'],
  ['cut', Buffer.from('ab\ncd\nl\u00f6').subarray(0, 8), 'the line at byte 6 is not valid UTF-8'],
])('%s: input that is not text is rejected with its offset', (name, bytes, why) => {
  const file = join(folder, name);
  writeFileSync(file, bytes);

  expect(readInput(file, 0, 3)).toBe('ab\n');
  expect(() => readInput(file, 3, 100)).toThrow(why);
});

test('the error for a missing file includes its name', () => {
  expect(() => readInput(join(folder, 'none'), 0, 1)).toThrow(/none/);
});
