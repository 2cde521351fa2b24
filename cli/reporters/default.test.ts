import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { SweepHeader } from '../../framework/definitions/files/sweep-file.ts';
import type { EndedSweep } from '../../framework/harness/sweep/summary.ts';
import { summarise } from '../../framework/harness/sweep/tally.ts';
import { defaultReporter } from './default.ts';
import { ProgressLine } from '../terminal/progress.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance', 'setTimeout'] }));
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test('the rate and the remaining time ignore resumed results', () => {
  const shown = vi.spyOn(ProgressLine.prototype, 'show').mockReturnValue();
  const reporter = defaultReporter();
  const pass = { seed: '1', verdict: 'pass', expected: 'pass' } as RunResult;
  reporter.onSweepStart?.({ scenario: 'a' } as SweepHeader, 100);
  vi.advanceTimersByTime(500);
  reporter.onSweepResume?.(80);
  vi.advanceTimersByTime(2000);
  reporter.onRun?.(pass, { done: 90, failures: 3 });

  expect(shown.mock.lastCall?.[0]).toContain('a  90 of 100 seeds, 5/s, 2 s left, 3 failures');
});

test("a log gets the command of a sweep's first failure while the sweep continues", () => {
  process.stderr.isTTY = false;
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const logged = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const repro = 'npx faultlab run a --seed 7';
  const failure = { seed: '7', verdict: 'violation', expected: 'pass', events: 9, repro };
  defaultReporter().onFirstFailure?.(failure as RunResult, true);
  vi.advanceTimersByTime(5000);

  expect(logged).toHaveBeenCalledWith(`running: the sweep, after the failure of ${repro}\n`);
});

test('the report of a violation marks the inconclusive seeds of its check', async () => {
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const run = {
    expected: 'pass',
    check: 'mine',
    reason: 'why',
    digest: '',
    activity: {},
    probes: {},
    latency: {},
  };
  const results = ['violation', 'unknown'].map(
    (verdict, i) => ({ ...run, seed: `${i}`, verdict, signature: verdict }) as RunResult,
  );
  const summary = summarise('a', results, [], false);
  const ended = { summary, folders: new Map() } as unknown as EndedSweep;
  const [reporter, explain] = [defaultReporter(), vi.fn<() => Promise<void>>()];
  reporter.onSweepEnd?.(
    ended,
    summary.groups.map(({ smallest }) => smallest),
  );
  await reporter.onExplain?.(ended, explain);

  expect(explain).toHaveBeenCalledWith(expect.anything(), undefined, [
    expect.stringContaining('1 of 2 seeds failed and 1 was inconclusive'),
    'seed 1 (inconclusive): why',
  ]);
});
