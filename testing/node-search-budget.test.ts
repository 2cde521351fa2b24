import { expect, onTestFinished, test, vi } from 'vitest';
import type { RunResult } from '../harness/judge/result.ts';
import { SearchBudget } from './node-search-budget.ts';

test("on a busy machine, only the default search ends before the test's timeout", ({ task }) => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  const budgets = [new SearchBudget(undefined, undefined), new SearchBudget(100, undefined)];
  onTestFinished(() => {
    clock.mockRestore();
    for (const budget of budgets) budget.close();
  });
  const spend = (): boolean[] => budgets.map((one) => one.spend({ events: 1 } as RunResult, false));

  expect(spend()).toEqual([true, true]);
  clock.mockReturnValue(0.9 * task.timeout);
  expect(spend()).toEqual([false, true]);
  expect(budgets[0]!.ending).toContain("raise the test's timeout");
});

test('a search that starts late in a test ends before the timeout', ({ task }) => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  task.result!.startTime! -= 0.7 * task.timeout;
  const budget = new SearchBudget(undefined, undefined);
  onTestFinished(() => {
    clock.mockRestore();
    budget.close();
  });

  expect(budget.spend({ events: 1 } as RunResult, false)).toBe(true);
  clock.mockReturnValue(0.25 * task.timeout);
  expect(budget.spend({ events: 1 } as RunResult, false)).toBe(false);
});

test.each([
  [1, 'the limit of runs'],
  [100_000, 'the limit of events'],
])('a search whose runs have %d events says that it stopped at %s', (events, limit) => {
  const budget = new SearchBudget(undefined, undefined);
  onTestFinished(() => budget.close());

  while (budget.spend({ events } as RunResult, false));

  expect(budget.ending).toContain(limit);
});
