import * as v8 from 'node:v8';
import * as vm from 'node:vm';
import { expect, test } from 'vitest';
import { liveRun } from '../testing/live-run.ts';
import { randomSource } from '../testing/random-source.ts';
import * as workloads from '../testing/workloads.ts';
import type { FaultyWorkload } from '../testing/workloads.ts';
import { OnlineChecker } from './online-checker.ts';

v8.setFlagsFromString('--expose-gc');
const collectGarbage = vm.runInNewContext('gc') as () => void;

function heapBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

const GROWTH_MAX_BYTES = 2 ** 20;

const OPERATIONS = process.env['FAULTLAB_DEEP'] === '1' ? 5_000_000 : 100_000;

/** Returns how much the heap grows from the first tenth of the operations to the end of the run. */
function heapGrowth<S, I, O>(
  workload: FaultyWorkload<S, I, O>,
  operations: number,
  clients: number,
): number {
  const checker = new OnlineChecker(workload.model);
  const sizes: number[] = [];
  liveRun(workload, checker, { operations, clients }, randomSource(1), (count) => {
    if (count === operations / 10 || count === operations) sizes.push(heapBytes());
  });
  expect([checker.finish().verdict, sizes.length]).toEqual(['ok', 2]);
  return sizes.at(-1)! - sizes[0]!;
}

test.each([1, 100])('operations on %i versioned keys do not grow the heap', (keys) => {
  const workload = workloads.versionedKv({ keys, values: 1000 });
  expect(heapGrowth(workload, OPERATIONS, 50)).toBeLessThan(GROWTH_MAX_BYTES);
});

test('operations on ten registers do not grow the heap', () => {
  const workload = workloads.register({ keys: 10, values: 1000 });
  expect(heapGrowth(workload, Math.min(OPERATIONS, 1_000_000), 20)).toBeLessThan(GROWTH_MAX_BYTES);
});
