/** Spark's own scenarios, which add to those that `defineSystem` generates for every system. */
import {
  fleet,
  type JobLoad,
  type SystemParams,
  type SystemScenario,
  type TaskMonitor,
} from '../../harness/index.ts';
import type { SparkConfig } from './contract.ts';
import type { SparkLayers } from './reference.ts';

export type SparkParams = SystemParams<
  { readonly workers: number } & Omit<SparkConfig, 'driver' | 'workers'>,
  JobLoad
>;

/** The defaults of a scenario that runs a single job, which starts at once. */
const oneJob = { clients: 1, operations: 1, thinkMs: 0 };

/**
 * The time within which an implementation must give up on a fetch, as a multiple of `timeoutMs`.
 */
const FETCH_TIMEOUTS = 10;

export const scenarios: readonly SystemScenario<SparkParams, SparkLayers, TaskMonitor>[] = [
  {
    name: 'spark/chaos',
    atLeast: { 'under faults': 5, 'repeated tasks': 2, 'rebuilt objects': 1 },
  },
  {
    name: 'spark/quiet',
    description: 'clients run logistic regression and PageRank without any faults',
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'spark/one-lost',
    description: 'a worker crashes permanently, and only its partitions may be computed again',
    defaults: { ...oneJob, program: 'regression' },
    atLeast: { 'repeated tasks': 1, 'rebuilt objects': 1 },
    plan: () => ({
      profile: 'steady',
      faults: [{ id: 'crash', kind: 'crash', node: 'w1', atMs: 100 }],
    }),
    async run(t, cluster) {
      if (t.params.workers < 2) return t.refuse('spark/one-lost needs workers >= 2, but got 1');
      await cluster.audit();
      for (const [name, nodes] of cluster.observer.nodesByTask) {
        const isRecovery = nodes.slice(0, -1).every((node) => node === 'w1');
        t.expectWithin('only lost partitions are computed again', isRecovery, () => ({
          kind: 'a partition was computed again although it was not lost',
          message:
            `partition ${name} was computed ${nodes.length} times (on ${nodes.join(', ')}), but ` +
            'only a partition that was lost in the crash of w1 may be computed again',
        }));
      }
    },
  },
  {
    name: 'spark/lost-output',
    description: 'a worker crashes with a finished map output, before the shuffle has read it',
    defaults: { ...oneJob, program: 'pagerank', convergeMs: 5000 },
    atLeast: { 'repeated tasks': 1 },
    plan: () => ({
      profile: 'steady',
      faults: [
        { id: 'hold the stage', kind: 'pause', node: 'w0', atMs: 20, untilMs: 200 },
        { id: 'crash', kind: 'crash', node: 'w1', atMs: 150, untilMs: 1400 },
      ],
    }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'spark/unreachable-output',
    description: 'a worker can reach the driver, but other workers cannot fetch its map outputs',
    defaults: { ...oneJob, program: 'pagerank' },
    atLeast: { 'repeated tasks': 1 },
    plan: (_, { workers }) => ({
      profile: 'steady',
      faults: [{ id: 'cut', kind: 'cut', between: ['w0', fleet('w', workers).slice(1)], atMs: 0 }],
    }),
    async run(t, cluster) {
      // Accept either a finished job or a recomputed map output. The job cannot be required to
      // finish during the network partition, because the recomputed output may be unreachable too.
      const limitMs = FETCH_TIMEOUTS * t.params.timeoutMs;
      const isDone = await t.inTime(limitMs, t.clientsDone());
      const repeats = [...cluster.observer.nodesByTask].filter(
        ([name, nodes]) => name.includes('/map') && nodes.length > 1,
      );
      const holds = isDone || repeats.length > 0;
      t.expectInTime('an unreachable map output is computed again', holds, () => ({
        kind: 'a map output was not computed again after a failed fetch',
        message:
          `w0 has been cut off from the other workers for ${limitMs} ms, but the job has not ` +
          'ended and no map output has been computed again',
      }));
      await cluster.healAndFinish(limitMs);
    },
  },
  {
    name: 'spark/stragglers',
    description: 'some messages are slow, so that tasks get a second attempt',
    defaults: { stragglerMs: 30, clients: 1, cores: 4 },
    atLeast: { 'repeated tasks': 2 },
    plan: () => ({
      faults: [{ id: 'slow', kind: 'delay', atMs: 0, ppm: 300_000, extraMs: [1, 200] }],
    }),
  },
  {
    name: 'spark/low-memory',
    basedOn: 'spark/chaos',
    description: 'random faults, with memory for only half of the persisted partitions',
    defaults: { capacity: 1, width: 6, clients: 2, operations: 3 },
    atLeast: { 'repeated tasks': 10, 'rebuilt objects': 10 },
  },
  {
    name: 'spark/evicted-shuffle',
    description: 'the persisted result of a shuffle is evicted while a task for it is in flight',
    defaults: { program: 'in-degrees', capacity: 1, clients: 4, operations: 2, thinkMs: 50 },
    atLeast: { 'repeated tasks': 5, 'rebuilt objects': 5 },
    plan: () => ({ faults: [{ id: 'slow', kind: 'delay', atMs: 0, extraMs: [0, 20] }] }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'spark/limping-worker',
    description: "one worker's CPU is 50 times as slow, while its heartbeats still arrive",
    defaults: { clients: 2, operations: 2 },
    atLeast: { 'repeated tasks': 1 },
    plan: () => ({
      hardware: 'server',
      faults: [{ id: 'limp', kind: 'limp', node: 'w0', factor: 50, of: ['cpu'], atMs: 0 }],
    }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'spark/throwing',
    basedOn: 'spark/quiet',
    description: "a user's function throws, and its job must fail with the task's name",
    defaults: { ...oneJob, program: 'throwing' },
    atLeast: { 'failed jobs': 1 },
  },
  {
    name: 'spark/nondeterministic',
    description:
      "a user's function is nondeterministic, so recomputed partitions differ from the lost ones",
    expect: 'violation',
    defaults: { ...oneJob, program: 'nondeterministic' },
    plan: (_, { workers }) => ({
      profile: 'steady',
      faults: [{ id: 'crash', kind: 'crash', node: fleet('w', workers), atMs: 120, untilMs: 130 }],
    }),
  },
];
