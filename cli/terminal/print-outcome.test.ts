import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { JobReport } from '../../framework/harness/job/job.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { Runs } from '../runs.ts';
import { printExplainedOutcome } from './print-outcome.ts';

const repro = 'npx faultlab run a --seed 1';
const REMINDER = `running: the report of ${repro}\n`;

const { isTTY } = process.stderr;
beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  process.stderr.isTTY = isTTY;
});

/** Prints a failure whose traced repetition takes `ms`, and returns all reminders. */
async function remindersOf(ms: number, events: number, isTerminal: boolean): Promise<unknown[]> {
  process.stderr.isTTY = isTerminal;
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const names = { scenario: 'a', seed: '1', digest: 'd', repro, activity: {} };
  const result = { ...names, verdict: 'violation', expected: 'pass', events } as RunResult;
  const report = { result, trace: { level: 'summary', numbers: { event: [1] } } };
  const run = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
  const runs = { options: { shrink: true }, info: {}, run };

  const printed = printExplainedOutcome(runs as unknown as Runs, report as unknown as JobReport);
  await vi.advanceTimersByTimeAsync(60_000);
  await printed;
  return written.mock.calls.flat().filter((text) => text === REMINDER);
}

test.each([
  ['a slow report names', 6000, 100, false, [REMINDER]],
  ['the report of a long run names', 0, 200_000, false, [REMINDER]],
  ['a quick report does not name', 4000, 100, false, []],
  ['a report on a terminal does not name', 6000, 100, true, []],
])('%s the command to repeat its run early', async (_what, ms, events, isTerminal, expected) => {
  expect(await remindersOf(ms, events, isTerminal)).toEqual(expected);
});
