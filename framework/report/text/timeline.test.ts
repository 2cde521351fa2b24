import { describe, expect, test } from 'vitest';
import type { Span } from '../../definitions/define/span.ts';
import { timelineText } from './timeline.ts';

const span = (row: string, mark: string, fromMs: number, toMs: number): Span => {
  return { row, what: `task ${mark}`, mark, fromMs, toMs };
};

describe('a timeline', () => {
  test('has one line per row in natural order, and a legend', () => {
    const spans = [span('w10', 'm', 0, 499), span('w2', 'r', 500, 1000), span('w2', 'm', 0, 99)];

    expect(timelineText(spans, 17)).toBe(
      [
        '  w2   m....rrrrr',
        '  w10  mmmmm.....',
        '  m task m',
        '  r task r',
        '  . idle',
        '  (1.000 s in 10 columns)',
      ].join('\n'),
    );
  });

  test('shows spans shorter than a column, and prefers the last span in a column', () => {
    const spans = [span('w', 'a', 0, 0), span('w', 'b', 900, 1000), span('w', 'c', 999, 1000)];

    expect(timelineText(spans, 15).split('\n')[0]).toBe('  w  a........c');
  });

  test('writes labels after their marks if there is room', () => {
    const labelled = (label: string, fromMs: number, toMs: number): Span => {
      return { ...span('w', '|', fromMs, toMs), label };
    };
    const spans = [labelled('1', 0, 399), labelled('23', 400, 599), labelled('456', 600, 1000)];

    expect(timelineText([labelled('1', 0, 1000)], 15).split('\n')[0]).toBe('  w  |1        ');
    expect(timelineText(spans, 15).split('\n')[0]).toBe('  w  |1  | |456');
  });

  test('prefers rows with rare marks if there are too many rows', () => {
    const usual = Array.from({ length: 1700 }, (_, i) => span(`w${i}`, 'm', 0, 10 + i));
    const rare = [3, 900, 1600].map((i) => span(`w${i}`, 'x', 500, 600));
    const some = Array.from({ length: 50 }, (_, i) => span(`w${i * 30}`, 'b', 700, 800));
    const lines = timelineText([...usual, ...rare, ...some], 60).split('\n');
    const rows = lines.filter((line) => line.startsWith('  w'));

    expect(rows).toHaveLength(40);
    expect(rows.filter((line) => line.includes('x'))).toHaveLength(3);
    expect(rows.filter((line) => line.includes('b')).length).toBeGreaterThan(5);
    expect(rows.filter((line) => !/[xb]/.test(line)).length).toBeGreaterThan(5);
    expect(lines.slice(40)).toEqual([
      '  and 1,660 more rows with the same kinds of marks',
      '  b task b   m task m   x task x   . idle',
      '  (1.709 s in 51 columns)',
    ]);
  });

  test('does not exceed the given width', () => {
    const spans = 'abcdefgh'.split('').map((mark, i) => span(`w${i}`, mark, i, i + 1));

    for (const width of [40, 80, 120]) {
      const lines = timelineText(spans, width).split('\n');
      expect(Math.max(...lines.map(({ length }) => length))).toBe(width);
    }
  });

  test('is empty without spans', () => {
    expect(timelineText([], 80)).toBe('');
  });
});
