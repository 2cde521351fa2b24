import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { grep, invertedIndex, partitionOf, sequential, sort, wordCount } from '../index.ts';

const texts: Readonly<Record<string, string>> = { x: 'b a\nc b\n', y: 'a\na\n' };
const splits = Object.keys(texts).map((file) => ({ file }));

test.each([
  ['word count', wordCount, ['a 3', 'b 2', 'c 1']],
  ['inverted index', invertedIndex, ['a 2 x,y', 'b 1 x', 'c 1 x']],
  ['grep with a global pattern', grep(/^.? ?a$/gu), ['a 2', 'b a 1']],
  ['grep', grep(/^.? ?a$/u), ['a 2', 'b a 1']],
  ['sort', sort([]), ['a 2', 'b a 1', 'c b 1']],
] as const)('%s', async (_name, app, lines) => {
  const found = await sequential(app, splits, ({ file }) => texts[file]!);

  expect(found).toEqual(lines.map((line) => `${line}\n`));
});

test.each([
  ['vowel signs', 'हिन्दी में', ['में 1', 'हिन्दी 1']],
  ['accents of their own', 'cafe\u0301, pie\u0300ce', ['cafe\u0301 1', 'pie\u0300ce 1']],
])('words keep their %s', async (_what, text, lines) => {
  const found = await sequential(wordCount, splits.slice(0, 1), () => text);

  expect(found.toSorted()).toEqual(lines.map((line) => `${line}\n`).toSorted());
});

test.each(['b\n\na\n', 'b\r\n\r\na\r\n', '\uFEFFb\n\na'])(
  'grep and sort read %j alike',
  async (text) => {
    const one = splits.slice(0, 1);

    expect(await sequential(grep(/^.?$/u), one, () => text)).toEqual([' 1\n', 'a 1\n', 'b 1\n']);
    expect(await sequential(sort([]), one, () => text)).toEqual(['a 1\n', 'b 1\n']);
  },
);

test('sort partitions lines in order and into similar-sized ranges', async () => {
  const lines = fc.uniqueArray(fc.string(), { minLength: 40, maxLength: 200 });
  await fc.assert(
    fc.property(lines, fc.integer({ min: 1, max: 9 }), (all, reduces) => {
      const { partition } = sort(all);
      const places = all.toSorted().map((line) => partition!(line, reduces));
      const sizes = Array.from({ length: reduces }, (_, i) => places.filter((p) => p === i).length);

      expect(places).toEqual(places.toSorted((a, b) => a - b));
      expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
    }),
  );
});

test('sort can partition lines without a sample', () => {
  expect(sort([]).partition!('a', 5)).toBe(4);
  expect(partitionOf('a', 5)).toBeLessThan(5);
});
