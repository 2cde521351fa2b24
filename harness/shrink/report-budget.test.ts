import { expect, test } from 'vitest';
import type { PlanSize } from './plan-size.ts';
import { isSmaller, ReportBudget } from './report-budget.ts';

function sizeOf(events: number, faults: number = 0): PlanSize {
  return { events, faults, clients: 0, intents: 0, overrides: 0 };
}

test.each([
  { share: 0.999, trialMs: 1, trials: 35 },
  { share: 0.999, trialMs: 500, trials: 5 },
  { share: 0.8, trialMs: 100, trials: 50 },
])('trials of $trialMs ms that keep $share of the events end after $trials', (row) => {
  let trials = 0;
  const budget = new ReportBudget(sizeOf(1e9), { usedMs: () => trials * row.trialMs });
  while (!budget.isExhausted() && trials++ < 1000) {
    budget.spend(850);
    budget.observe(sizeOf(1e9 * row.share ** trials));
  }

  expect(trials).toBe(row.trials);
});

test('a run counts as shrunk only if it has far fewer events or faults', () => {
  expect(isSmaller(sizeOf(1000), sizeOf(900))).toBe(false);
  expect(isSmaller(sizeOf(1000), sizeOf(500))).toBe(true);
  expect(isSmaller(sizeOf(1000, 9), sizeOf(1000, 1))).toBe(true);
});
