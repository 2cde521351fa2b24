import { expect, onTestFinished, test, vi } from 'vitest';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { realTimeMs } from '../../../framework/loader/workers/node-thread-time.ts';
import { SearchBudget } from './node-search-budget.ts';
import { TestCall } from '../test-runner/node-test-runner.ts';

function budgetOf(
  runs: number | undefined,
  durationMs: number | undefined,
  call: object,
): SearchBudget {
  return new SearchBudget(runs, durationMs, Object.assign(new TestCall(), call));
}

const spend = (budget: SearchBudget): boolean => budget.spend({ events: 1 } as RunResult, false);

test("only the default search ends before the test's timeout, even under fake timers", () => {
  const late = { timesOutAtMs: realTimeMs() };
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const usual = budgetOf(undefined, undefined, late);

  expect(spend(usual)).toBe(false);
  expect(usual.ending).toContain("raise the test's timeout");
  expect(spend(budgetOf(100, undefined, late))).toBe(true);
  expect(spend(budgetOf(undefined, undefined, {}))).toBe(true);
});

test.each([true, false])(
  "other tests' CPU time does not count (concurrent: %s)",
  (isConcurrent) => {
    const clock = vi.spyOn(SearchBudget.prototype, 'cpuMs').mockReturnValue(2000);
    const call = Object.assign(new TestCall(), { isConcurrent });
    const budget = new SearchBudget(undefined, 1000, call);
    onTestFinished(() => clock.mockRestore());
    call.waitedMs = realTimeMs();

    expect(spend(budget)).toBe(isConcurrent);
  },
);

test.each([
  [1, 'the limit of runs'],
  [100_000, 'the limit of events'],
])('a search whose runs have %d events says that it stopped at %s', (events, limit) => {
  const budget = new SearchBudget(undefined, undefined);

  while (budget.spend({ events } as RunResult, false));

  expect(budget.ending).toContain(limit);
});

test('runs of a million events do not end the default search before its first faults', () => {
  const budget = budgetOf(undefined, undefined, {});
  let runs = 1;
  while (budget.spend({ events: 1_000_000 } as RunResult, false)) runs++;

  expect(runs).toBe(20);
});

test.each([
  ['has just started', 100_000, undefined, 1000, false],
  ['is half done', 2, undefined, 2000, false],
  ['has most of its runs left', 10, undefined, 2000, true],
  ['has most of its time left', undefined, 60_000, 2000, true],
  ['would end during their warm-up', undefined, 3000, 2000, false],
])('more threads for a search that %s', (_, runs, durationMs, usedMs, needsHelp) => {
  const clock = vi.spyOn(SearchBudget.prototype, 'cpuMs').mockReturnValue(usedMs);
  onTestFinished(() => clock.mockRestore());
  const budget = budgetOf(runs, durationMs, {});

  spend(budget);

  expect(budget.needsHelp).toBe(needsHelp);
});
