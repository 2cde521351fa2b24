import { expect, test } from 'vitest';
import { readableLine } from '../../../framework/definitions/recording/printed-line.ts';
import { LogExcerpt } from './log-excerpt.ts';

function excerptOf(lines: string[][], maxLines: number, stallUs?: number): string[] {
  const excerpt = new LogExcerpt((lines.length - 1) * 1e6, stallUs);
  for (const [i, [node, text]] of lines.entries())
    excerpt.add({ timeUs: i * 1e6, node, text: readableLine(text) });
  return excerpt.lines(maxLines).map(({ text }) => text);
}

test('a report gets the last lines of each node before the failure', () => {
  const lines = ['a1', 'b1', 'a2', 'a3'].map((text) => [text[0]!, text]);
  expect(excerptOf(lines, 2)).toEqual(['b1', 'a3']);
});

test('a stall shows every node from its start, without repetitions and dates', () => {
  const lines = [
    ['a', 'long ago'],
    ['b', '[kv] 00:00:01.5 gives up'],
    ...Array.from({ length: 50 }, () => ['a', '2031/01/02 00:00:02 retries']),
  ];
  expect(excerptOf(lines, 5, 1e6)).toEqual(['[kv] gives up', 'retries (50 times)']);
});
