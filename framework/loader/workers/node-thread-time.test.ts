import { expect, test } from 'vitest';
import { clocksOf, LOOK_MS, systemThreadId, ThreadTime, type Clocks } from './node-thread-time.ts';

/**
 * Returns the time that `ThreadTime` has counted after `looks` samples, if the clocks advance by
 * `step` between samples.
 */
function counted(looks: number, step: Partial<Clocks>): number {
  let look = 0;
  const time = new ThreadTime(() => {
    const { wallMs = LOOK_MS, processMs = 0, ranMs = 0, waitedMs = 0 } = step;
    const at = look++;
    return {
      wallMs: at * wallMs,
      processMs: at * processMs,
      ranMs: at * ranMs,
      waitedMs: at * waitedMs,
    };
  });
  let ms = 0;
  for (let i = 0; i < looks; i++) ms = time.look();
  time.stop();
  return ms;
}

test('all time counts for a thread that runs continuously', () => {
  expect(counted(40, { ranMs: LOOK_MS })).toBe(40 * LOOK_MS);
});

test('time spent waiting for a CPU does not count', () => {
  expect(counted(40, { ranMs: 10, waitedMs: LOOK_MS - 10 })).toBe(400);
});

test('a tenth of the time counts for a blocked thread', () => {
  expect(counted(40, {})).toBeCloseTo(4 * LOOK_MS);
});

test('almost no time counts for a process that was stopped for an hour', () => {
  expect(counted(1, { wallMs: 3_600_000 })).toBeCloseTo(0.2 * LOOK_MS);
});

test('without per-thread clocks, the CPU time of the process counts', () => {
  const isRunning = { ranMs: Number.NaN, processMs: 1.2 * LOOK_MS };
  expect(counted(40, isRunning)).toBe(40 * LOOK_MS);
  const isStarved = { ranMs: Number.NaN, processMs: 10 };
  expect(counted(40, isStarved)).toBeCloseTo(400 + 4 * (LOOK_MS - 10));
});

test.runIf(process.platform === 'linux')('the run time of a thread is read on Linux', () => {
  const id = systemThreadId();
  const before = clocksOf(id);
  let after = before;
  // The test times out if the thread's CPU time never increases.
  while (after.ranMs - before.ranMs < 50) after = clocksOf(id);
  expect(after.wallMs - before.wallMs).toBeGreaterThan(40);
});
