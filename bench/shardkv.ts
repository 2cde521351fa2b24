/**
 * Measures how long it takes to simulate and check a large sharded key/value cluster, and to run
 * each test of that service (lab 5) once.
 */
import { timeBaselineEventNs } from './kernel.ts';
import { callInChild, medianBy, time } from './measure.ts';
import { peakMb } from './peak.ts';
import { courseTests, runPassing } from './run-passing.ts';
import type { Table } from './table.ts';

const SCENARIO = 'shardkv/scale';
const SEEDS = [1, 2, 3, 4, 5];
const PARAMS = {
  groups: 100,
  servers: 3,
  shards: 1000,
  clients: 200,
  keys: 4000,
  operations: 600,
  forMs: 10_000,
};

/** The benchmark throws if a run completes fewer client operations or shard moves than this. */
const MIN_OPERATIONS = 50_000;
const MIN_SHARD_MOVES = 500;

const COST_COLUMNS = ['wall ms', 'CPU ms', 'peak MB'];
const RUN_COLUMNS = ['events', 'operations', 'config changes', 'shard moves', ...COST_COLUMNS];

/**
 * Runs one seed of the large cluster. Returns the values of `RUN_COLUMNS`, followed by the ns per
 * event of a minimal event loop, which shows how fast the machine was.
 */
export async function measureLargeRun(seed: number): Promise<number[]> {
  const { value, wallMs, cpuMs } = await time(() => runPassing(SCENARIO, seed, { params: PARAMS }));
  const { events, operations, activity } = value.result;
  const moves = (activity['shards moved'] ?? 0) - (activity['shards moved at first'] ?? 0);
  if (operations < MIN_OPERATIONS || moves < MIN_SHARD_MOVES) {
    throw new Error(
      `seed ${seed} executed ${operations} operations and moved ${moves} shards, but the ` +
        `benchmark needs at least ${MIN_OPERATIONS} operations and ${MIN_SHARD_MOVES} moves`,
    );
  }
  const work = [events, operations, activity['changes'] ?? 0, moves];
  return [...work, wallMs, cpuMs, peakMb(), await timeBaselineEventNs()];
}

/**
 * Runs each of the course's lab 5 tests once. Returns the total wall time and CPU time in ms, and
 * the peak memory in MB.
 */
export async function measureCourseTests(): Promise<number[]> {
  const { wallMs, cpuMs } = await time(async () => {
    for (const test of courseTests(5)) await runPassing(test, 1);
  });
  return [wallMs, cpuMs, peakMb()];
}

export function run(): Table[] {
  const runs = SEEDS.map((seed) => callInChild(import.meta.url, measureLargeRun, seed));
  const medians = runs[0]!.map((_, column) => medianBy(runs, (values) => values[column]!));
  return [
    {
      title: `${SCENARIO} with ${JSON.stringify(PARAMS)}, one process per seed`,
      columns: ['seed', ...RUN_COLUMNS, 'baseline ns/event'],
      rows: [...runs.map((values, i) => [SEEDS[i], ...values]), ['median', ...medians]],
    },
    {
      title: "The course's lab 5 tests, in one process",
      columns: ['tests', ...COST_COLUMNS],
      rows: [['all, seed 1', ...callInChild(import.meta.url, measureCourseTests)]],
    },
  ];
}
