import { expect, test } from 'vitest';
import { QuickBudget } from './quick-budget.ts';

/**
 * Simulates a quick grade. Each row is a scenario: its lab, and the second at which it starts. A
 * row without a start time is a skipped scenario. Returns the second at which each started scenario
 * runs out of time.
 */
function deadlines(workers: number, rows: readonly [lab: number, startS?: number][]): number[] {
  let nowS = 0;
  const tests = rows.map(([lab, startS]) => ({ lab, startS }));
  const budget = new QuickBudget(tests, workers, () => nowS * 1000);
  for (const one of tests) if (one.startS === undefined) budget.skip(one);
  return tests.flatMap((one) => {
    if (one.startS === undefined) return [];
    nowS = one.startS;
    const hasTime = budget.start(one);
    while (hasTime()) nowS++;
    return [nowS];
  });
}

test('a lab with slow scenarios leaves the later labs their share of the time', () => {
  expect(
    deadlines(1, [
      [3, 0],
      [3, 20],
      [3, 40],
      [4, 40],
      [5, 50],
    ]),
  ).toEqual([12, 28, 40, 50, 60]);
});

test('scenarios that run in parallel or are skipped leave more time for the others', () => {
  expect(deadlines(2, [[3, 0], [3, 0], [4]])).toEqual([60, 60]);
});

test('a lab gets some time even if the earlier labs have used up the total', () => {
  expect(
    deadlines(1, [
      [4, 0],
      [5, 90],
    ]),
  ).toEqual([30, 95]);
});
