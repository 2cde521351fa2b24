import { expect, onTestFinished, test, vi } from 'vitest';
import { rampUp } from './node-ramp.ts';

test.for([
  ['many short runs', { runs: 1000, runMs: 1 }, 1],
  ['a few long runs, before the first has ended', { runs: 10, runMs: 60_000 }, 4],
  ['a single long run', { runs: 1, runMs: 60_000 }, 1],
  ['endless runs with a short time limit', { runs: 1e8, runMs: 1, maxMs: 2000 }, 1],
] as const)('the workers for %s', async ([, { runs, runMs, ...limit }, expected]) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const ramp = rampUp([0, 1, 2, 3], 1, () => {
    const done = Math.min(runs - 1, Math.floor(performance.now() / runMs));
    return { done, waiting: runs - done - 1, ...limit };
  });
  let started = 0;
  for (const worker of ramp.workers) void Promise.resolve(worker).then(() => started++);
  await vi.advanceTimersByTimeAsync(2000);
  ramp.stop();

  expect(started).toBe(expected);
});
