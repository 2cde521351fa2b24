import { z } from 'zod';
import {
  defineSystem,
  fleet,
  jobClient,
  jobWorkload,
  type Pack,
  serveJobs,
  settableMs,
  TaskMonitor,
  type Tester,
} from '../../harness/index.ts';
import type { Env } from '../../sim/index.ts';
import { bugs } from './bugs.ts';
import { crashPoints, type Rdd, type SparkConfig, type SparkWorkerConfig } from './contract.ts';
import { figure11, recovery } from './figure.ts';
import { lineage } from './lesson.ts';
import { partitionName } from './messages.ts';
import { computePartition, programOf, runProgram, sparkPrograms } from './programs.ts';
import { sparkLayers } from './reference.ts';
import { scenarios, type SparkParams } from './scenarios.ts';
import { views } from './view.ts';

/** The CPU time to read one partition from stable storage. Other partitions take `COMPUTE_MS`. */
const READ_MS = 60;
const COMPUTE_MS = 20;

function configOf({ workers, cores, capacity, timeoutMs, stragglerMs }: SparkParams): SparkConfig {
  const nodes = { driver: 'driver', workers: fleet('w', workers) };
  return { ...nodes, cores, capacity, timeoutMs, stragglerMs };
}

/** Returns the names of the partitions from which a partition is computed. */
function parentsOf({ parents, isWide }: Rdd, partition: number): string[] {
  return parents.flatMap(({ id, partitions }) =>
    isWide
      ? Array.from({ length: partitions }, (_, p) => partitionName(id, p))
      : partitionName(id, partition),
  );
}

function workerConfigOf(
  env: Env,
  t: Tester<SparkParams, unknown>,
  monitor: TaskMonitor,
): SparkWorkerConfig {
  return {
    ...configOf(t.params),
    costMs: ({ parents }) => (parents.length === 0 ? READ_MS : COMPUTE_MS),
    compute(rdd, partition, inputs) {
      const records = computePartition(rdd, partition, inputs, () => env.random.uint32());
      const name = partitionName(rdd.id, partition);
      if (rdd.isPersisted && monitor.nodesByTask.has(name)) t.count('rebuilt objects');
      monitor.record({ name, node: env.id, parents: parentsOf(rdd, partition) }, inputs, records);
      return records;
    },
  };
}

export const spark: Pack = defineSystem({
  name: 'spark',
  file: 'systems/spark/system.ts',
  title: 'Spark',
  params: {
    workers: z.int().min(1).max(200).default(3).describe('number of workers'),
    cores: z.int().min(1).max(64).default(2).describe('number of tasks that a worker runs at once'),
    capacity: z
      .int()
      .min(0)
      .default(6)
      .describe("maximum number of partitions in a worker's memory"),
    timeoutMs: settableMs(200, 400, 'time without a heartbeat after which a worker counts as lost'),
    stragglerMs: settableMs(
      1,
      600,
      'time after which the driver starts a second copy of a slow task',
    ),
  },
  sizes: ['workers'],
  layers: sparkLayers,
  contract: { makeSparkDriver: ['collect'], makeSparkWorker: [] },
  workload: jobWorkload(sparkPrograms),
  observer: (t) => new TaskMonitor(t),
  roles: {
    driver: {
      nodes: () => ['driver'],
      start(env, { layers, params }) {
        const driver = layers.makeSparkDriver(env, configOf(params));
        serveJobs(env, (job, done) => runProgram(programOf(job), driver, done));
      },
      crashes: 'never',
      isSynchronous: true,
    },
    worker: {
      nodes: ({ workers }) => fleet('w', workers),
      start(env, { layers, observer, t }) {
        layers.makeSparkWorker(env, workerConfigOf(env, t, observer));
      },
      crashPoints,
      isSynchronous: true,
    },
  },
  client: (env) => jobClient(env, 'driver'),
  timeouts: ({ timeoutMs }) => ({ worker: timeoutMs }),
  scenarios,
  measurements: [recovery],
  bugs,
  hints: [
    {
      checks: ['only lost partitions are computed again'],
      guarantee: 'a persisted partition is reused until its worker is lost',
      source: 'Spark §5.1, §5.3',
      tests: [],
      questions: [
        'Does a worker keep the partitions of an RDD whose isPersisted is true?',
        'Does the driver send a task to the worker that has its input in memory?',
      ],
    },
    {
      checks: ['an unreachable map output is computed again'],
      guarantee: 'a map output that cannot be fetched counts as lost',
      source: 'Spark §5.1',
      tests: [],
      questions: [
        'Does a fetch time out, and does the task tell the driver which map output it missed?',
        'After a failed fetch, does the driver mark the map output as missing, even if the ' +
          'worker that stores it still sends heartbeats?',
      ],
    },
  ],
  figures: [figure11],
  lessons: [lineage],
  views,
});
