import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { killOf, officialKillOf, summariseMatrix, type MatrixRow } from './kill-matrix.ts';
import { markdownMatrix } from './markdown-matrix.ts';
import { headline, MatrixTable } from './text-matrix.ts';

const hit = { seeds: 3, wallMs: 120, check: 'all servers agree once the world has healed' };
const missed = { tests: 28, wallMs: 4000, falseAlarms: 0 };
const scenario = 'kvraft/snapshot-unreliable-recover-partition';

const row: MatrixRow = {
  format: 1,
  specimen: 'R13',
  lab: 3,
  title: 'Older entries are committed by counting replicas',
  killed: true,
  kills: [
    killOf('raft/chaos-5', true, [{ ...hit, falseAlarms: 0 }]),
    killOf('raft/chaos-5', false, [{ seeds: undefined, wallMs: 1400, falseAlarms: 0 }]),
    killOf(scenario, null, [{ ...hit, falseAlarms: 1 }]),
  ],
  official: officialKillOf([missed, missed, missed]),
  course: { passes: 3, caught: 0 },
};

describe('the matrix as text', () => {
  // Strip colours, which are enabled in CI.
  const table = (width: number): string =>
    stripVTControlCharacters(new MatrixTable(width, 60, ['raft/chaos-5', scenario]).add(row));

  test('in 80 columns each name gets its own line', () => {
    expect(table(80)).toMatchInlineSnapshot(`
      "Seeds and seconds until the first failure (median and worst over the seed
      ranges)
          views    seeds worst       s   worst found  failed check
      R13   caught  Older entries are committed by counting replicas
        raft/chaos-5
          shown        3     3    0.12    0.12   1/1  all servers agree once the world
                                                      has healed
          hidden     >60   >60    1.40    1.40   0/1  -
        kvraft/snapshot-unreliable-recover-partition
          -            3     3    0.12    0.12   1/1  all servers agree once the world
                                                      has healed (false alarms: 1)
        official tests: missed in 3 passes (4.00 s each)
        the course's Go tests caught it in 0 of 3 six-minute runs"
    `);
  });

  test('in 160 columns each scenario takes one line', () => {
    const healed =
      /^ {2}raft\/chaos-5 +shown +3 +3 +0.12 +0.12 +1\/1 {2}all servers agree .* healed$/m;

    expect(table(160)).toMatch(healed);
    expect(table(160)).toMatch(/^ +hidden +>60 +>60 +1.40 +1.40 +0\/1 {2}-$/m);
  });

  test.each([80, 100, 160])('no line is longer than %d columns', (width) => {
    for (const line of table(width).split('\n')) expect(line.length).toBeLessThanOrEqual(width);
  });

  test('ends with the summary', () => {
    expect(headline(summariseMatrix([row], 61_000, false))).toMatchInlineSnapshot(`
      [
        "1 of 1 bugs caught (61.0 s)",
        "seeds needed: median 3, worst 3; time needed: median 0.12 s, worst 0.12 s",
        "caught by black-box checks alone: 0 of 1",
        "caught by the official tests alone: 0 of 1",
        "false alarms: 1",
      ]
    `);
  });
});

test('Markdown has one row per scenario, and bugs that the course missed are bold', () => {
  const rows = markdownMatrix([row], 60)
    .split('\n')
    .map((line) => line.split('|').map((cell) => cell.trim()))
    .map((cells) => cells.slice(1, -1));

  expect(new Set(rows.map((cells) => cells.length))).toEqual(new Set([10]));
  expect(rows[2]?.slice(0, 3)).toEqual(['**R13**', row.title, '`raft/chaos-5`']);
  expect(rows[2]?.slice(6)).toEqual(['-', '>60 (>60, 0/1)', '1.40', '0/3 missed']);
  expect(rows[3]?.slice(0, 3)).toEqual(['**R13**', '', `\`${scenario}\``]);
});
