import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  fleet,
  type Scenario,
} from '../../framework/authoring/index.ts';
import type { Rdd, SparkDriver } from './contract.ts';
import { computePartition } from './functions.ts';
import { regression, runProgram } from './programs.ts';
import { sparkLayers } from './reference.ts';
import { planTransformation } from './transformations.ts';

/**
 * The CPU time of one task whose input is in memory. In §6.3, an iteration lasts 57.5 s with its
 * input in memory, and 119 s with its input in stable storage. Each is divided by 2 because there
 * are more tasks than cores, so the tasks run in two rounds.
 */
const COMPUTE_MS = 57_500 / 2;
const READ_MS = 119_000 / 2 - COMPUTE_MS;
const FAILED_ITERATION = 6;

/** Measures the duration of one iteration of a job that loses a machine. */
export const recovery: Scenario = defineScenario({
  name: 'spark/recovery',
  description:
    'measures the duration of one iteration when a worker crashes in iteration 6 (Figure 11)',
  once: true,
  layers: sparkLayers,
  maxSimMs: 36_000_000,
  params: z.object({
    iteration: z
      .int()
      .min(1)
      .max(50)
      .default(6)
      .describe('which iteration to measure, counted from 1'),
    workers: z
      .int()
      .min(2)
      .max(200)
      .default(75)
      .describe('number of workers, each with four cores'),
    width: z.int().min(1).max(10_000).default(400).describe('number of tasks per iteration'),
  }),
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    const workers = fleet('w', t.params.workers);
    const limits = { cores: 4, capacity: t.params.width, timeoutMs: 10_000, stragglerMs: 600_000 };
    const config = { driver: 'driver', workers, ...limits };
    const costMs = ({ isPersisted }: Rdd): number => (isPersisted ? READ_MS : COMPUTE_MS);
    const cluster: { driver?: SparkDriver } = {};
    t.addNode(
      'driver',
      (env) => void (cluster.driver = t.layers(env).makeSparkDriver(env, config)),
      {
        isSynchronous: true,
      },
    );
    t.addNodes(
      workers,
      (env) => {
        t.layers(env).makeSparkWorker(env, {
          ...config,
          costMs,
          compute: (...args) => computePartition(...args, () => env.random.uint32()),
        });
      },
      { isSynchronous: true },
    );
    return cluster;
  },
  async run(t, cluster) {
    const { iteration, width } = t.params;
    await t.sleep(10);
    let [started, startMs] = [0, 0];
    const timedDriver: SparkDriver = {
      collect(rdd, done) {
        startMs = t.now();
        if (++started === FAILED_ITERATION) t.crash('w0');
        cluster.driver!.collect(rdd, done);
      },
    };
    const job = { id: 'job', program: 'regression', seed: 1, width, plan: planTransformation };
    const program = regression(job, iteration);
    await t.ask('driver', (done) => runProgram(program, timedDriver, done));
    t.count('seconds', Math.round((t.now() - startMs) / 1000));
  },
});

export const figure11: Figure = {
  name: '11',
  title: 'Iteration times when a machine fails at the start of the sixth iteration',
  takeaway:
    'A failure slows down only one iteration, in which the lost partitions are recomputed from ' +
    'their lineage.',
  source: 'Zaharia et al., NSDI 2012, Figure 11',
  kind: 'calibrated',
  calibratedOn:
    'the first iteration (119 s) and a normal one (57.5 s); the sixth and later ones are predicted',
  brokenBy: 'SK7',
  scenario: recovery.name,
  measure: 'seconds',
  axes: { x: 'iteration', y: 'seconds' },
  vary: 'iteration',
  runs: 1,
  curves: [
    {
      name: 'failure in iteration 6',
      set: {},
      tolerance: 0.12,
      points: [119, 57, 56, 58, 58, 81, 57, 59, 57, 59].map((y, i) => [i + 1, y] as const),
    },
  ],
};
