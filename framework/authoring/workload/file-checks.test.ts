import { expect, test } from 'vitest';
import type { Check, FinishedRun } from '../../definitions/define/check.ts';
import { recordsAreAtTheirOffsets, recordsAreUnique } from './file-checks.ts';

/** Checks appends of "ok" that return these offsets, and a read that finds it `found` times. */
function problemOf(check: Check, offsets: readonly number[], found: number): string | undefined {
  const calls = [
    ...offsets.map((offset) => [{ op: 'append', blocks: ['ok'] }, { offset }] as const),
    [{ op: 'read' }, { blocks: Array.from({ length: found }, () => 'ok') }] as const,
  ];
  const history = calls.map(([input, output], i) => ({
    client: 'c0',
    status: 'ok',
    invoked: 2 * i,
    completed: 2 * i + 1,
    input: { ...input, path: '/log' },
    output,
  }));
  return check.judge({ history } as unknown as FinishedRun, undefined)?.message;
}

test('equal records need an offset each', () => {
  expect(problemOf(recordsAreAtTheirOffsets, [0, 1], 2)).toBeUndefined();
  expect(problemOf(recordsAreAtTheirOffsets, [0, 0], 1)).toMatch(/two appends were acknowledged/);
});

test('equal records may be found as often as they were appended', () => {
  expect(problemOf(recordsAreUnique, [0, 1], 2)).toBeUndefined();
  expect(problemOf(recordsAreUnique, [0, 1], 3)).toMatch(/found "ok" 3 times/);
});
