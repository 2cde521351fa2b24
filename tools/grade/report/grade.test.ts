import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import type { Grade, GradeRow } from '../grade-rows.ts';
import type { GradeFailure } from '../outcome.ts';
import { GradeTable, scoreText } from './grade.ts';

function failedRow(...runs: [check: string, events: number][]): GradeRow {
  const failures = runs.map(([check, events], i): GradeFailure => {
    const seed = String(i + 1);
    return {
      seed,
      verdict: 'violation',
      check,
      signature: check,
      reason: check,
      events,
      repro: `run --seed ${seed}`,
    };
  });
  const failed = failures.map(({ seed }) => seed);
  return { test: 'chaos', verdict: 'violation', ran: 3, failed, failures } as unknown as GradeRow;
}

function tableOf(maxExplained: number): GradeTable {
  const about = { file: '', description: '', code: '', notes: [], tests: [], range: undefined };
  return new GradeTable({ ...about, width: 100, maxExplained });
}

function linesOf(rows: readonly GradeRow[], maxExplained: number): string[] {
  const table = tableOf(maxExplained);
  return rows.flatMap((row) => table.add(row)).map(stripVTControlCharacters);
}

test('a row repeats the run that is explained: the shortest one of its first kind', () => {
  const row = failedRow(['stale read', 90], ['lost write', 5], ['stale read', 20]);

  expect(linesOf([row], 1).at(-1)).toBe('   rerun      run --seed 3');
});

test('a short report lists only a few tests that fail in the same way', () => {
  const rows = [...Array<string>(47).fill('stuck'), 'other'].map((check) => failedRow([check, 1]));
  const listed = (maxExplained: number): number =>
    linesOf(rows, maxExplained).filter((line) => line.includes('FAIL')).length;

  expect([listed(1), listed(3)]).toEqual([6, 48]);
});

test('a full score mentions a failed check that costs no points', () => {
  const all = { counted: 2, tests: 2 };
  const full = { ...all, official: all, beyond: { counted: 0, tests: 0 }, score: 100 };
  const textOf = (exitCode: number): string =>
    scoreText({ ...full, verdict: 'pass', exitCode } as Grade);

  expect(textOf(1)).toBe(`${textOf(0)}; a check that costs no points has failed`);
});

test('the end of a report has the command of a run once, even if the run was not saved', () => {
  const [smallest] = failedRow(['stale read', 1]).failures;
  const kinds = [{ smallest, count: 1, tests: ['chaos'], test: { name: 'chaos' } }];
  const none = { counted: 0, tests: 0 };
  const grade = { ...none, official: none, beyond: none, kinds, parts: [], remarks: [], runs: 1 };

  expect(
    tableOf(1)
      .end(grade as unknown as Grade)
      .match(/run --seed 1/g),
  ).toHaveLength(1);
});
