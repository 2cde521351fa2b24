import { expect, test } from 'vitest';
import { QuickBudget } from './quick-budget.ts';

const testsOfLabs = (...labs: number[]): { lab: number }[] => labs.map((lab) => ({ lab }));

test('a lab with many slow scenarios leaves the later labs their share of the time', () => {
  const tests = testsOfLabs(3, 3, 3, 4, 5);
  const budget = new QuickBudget(tests, 1);
  const startsMs = [0, 8000, 21_000, 21_000, 30_000];

  expect(tests.map((one, i) => budget.start(one, startsMs[i]!))).toEqual([
    20_000 / 3,
    14_000,
    undefined,
    40_500,
    60_000,
  ]);
});

test('scenarios that run in parallel or are skipped leave more time for the others', () => {
  const tests = testsOfLabs(3, 3, 3, 3, 4);
  const budget = new QuickBudget(tests, 2);
  budget.skip(tests[4]!);

  expect(budget.start(tests[0]!, 0)).toBe(30_000);
});

test('a lab gets some time even if the earlier labs have used up the total', () => {
  const tests = testsOfLabs(4, 5);
  const budget = new QuickBudget(tests, 1);
  budget.start(tests[0]!, 0);

  expect(budget.start(tests[1]!, 90_000)).toBe(100_000);
});
