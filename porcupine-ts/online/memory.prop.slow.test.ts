import { expect, test } from 'vitest';
import { liveRun, type LiveOptions } from '../testing/live-run.ts';
import { randomSource } from '../testing/random-source.ts';
import * as workloads from '../testing/workloads.ts';
import type { FaultyWorkload } from '../testing/workloads.ts';
import { OnlineChecker } from './online-checker.ts';

/**
 * Runs a workload through the online checker, and asserts that it is linearizable. Returns the peak
 * number of operations that the checker held in memory.
 */
function mostHeld<S, I, O>(workload: FaultyWorkload<S, I, O>, options: LiveOptions): number {
  const checker = new OnlineChecker(workload.model);
  let most = 0;
  liveRun(workload, checker, options, randomSource(1), () => {
    most = Math.max(most, checker.held);
  });
  expect(checker.finish().verdict).toBe('ok');
  return most;
}

const operations = 50_000;
const clients = 50;

// The number of operations per client that the checker may hold in memory. It holds an operation
// until all calls that overlap its return have ended. In these runs, each client makes about five
// calls during the slowest call, so this limit leaves a margin.
const perClient = 12;
/** The extra operations that the checker may hold per key, for its state and for explanations. */
const perKey = 8;

test.each([1, 100])('versioned KV, %i keys: memory is bounded by the concurrency', (keys) => {
  const workload = workloads.versionedKv({ keys, values: 1000 });
  expect(mostHeld(workload, { operations, clients })).toBeLessThan(
    perClient * clients + perKey * keys,
  );
});

test('versioned KV: abandoned calls are held until their version has passed', () => {
  const workload = workloads.versionedKv({ keys: 1, values: 1000 });
  expect(mostHeld(workload, { operations, clients, abandonPercent: 2 })).toBeLessThan(
    perClient * clients + perKey,
  );
});

test('registers: memory is bounded by the concurrency', () => {
  const workload = workloads.register({ keys: 10, values: 1000 });
  expect(mostHeld(workload, { operations: 20_000, clients: 20 })).toBeLessThan(perClient * 20);
});
