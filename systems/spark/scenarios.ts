/** Spark's own scenarios, which add to those that `defineSystem` generates for every system. */
import {
  type Cluster,
  fleet,
  type Job,
  type JobLoad,
  type SystemParams,
  type SystemScenario,
  type TaskMonitor,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { SparkConfig } from './contract.ts';
import type { SparkLayers } from './reference.ts';

export type SparkParams = SystemParams<
  { readonly workers: number } & Omit<SparkConfig, 'driver' | 'workers'>,
  JobLoad
>;

/** The CPU time to read one partition from stable storage. Other partitions take `COMPUTE_MS`. */
export const READ_MS = 60;
export const COMPUTE_MS = 20;

/** The activity counter of the records that tasks have received from shuffles. */
export const SHUFFLED = 'shuffled records';

export const LINEAGE_CHECK = 'lost partitions are rebuilt from their lineage';

type SparkTester = Tester<SparkParams, SparkLayers>;

/** Runs the job, and asserts that only the partitions of crashed workers are computed again. */
async function expectOnlyLostRecomputed(
  t: SparkTester,
  cluster: Cluster<TaskMonitor>,
): Promise<void> {
  if (t.params.workers < 2) return t.refuse(`${t.plan.scenario} needs workers >= 2, but got 1`);
  await cluster.audit();
  const crashed = t.world.faultsStarted.flatMap((one) => (one.kind === 'crash' ? one.node : []));
  for (const [name, nodes] of cluster.observer.nodesByTask) {
    const isRecovery = nodes.slice(0, -1).every((node) => crashed.includes(node));
    t.expectWithin('only lost partitions are computed again', isRecovery, () => ({
      subject: { node: nodes, partition: name },
      kind: 'a partition was computed again although it was not lost',
      message:
        `partition ${name} was computed ${nodes.length} times (on ${nodes.join(', ')}), but ` +
        'only a partition that was lost in a crash may be computed again',
    }));
  }
}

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
    run: expectOnlyLostRecomputed,
  },
  {
    name: 'spark/any-lost',
    basedOn: 'spark/one-lost',
    description: 'any worker crashes at any time of a job, and may restart at once',
    plan(stream, { workers }, turn = 0) {
      const random = stream('crash');
      const atMs = random.between(READ_MS >> 1, READ_MS + 3 * COMPUTE_MS);
      const end = random.chance(1, 2) ? { untilMs: atMs + 1 } : {};
      const node = `w${turn % workers}`;
      return { profile: 'steady', faults: [{ id: 'crash', kind: 'crash', node, atMs, ...end }] };
    },
  },
  {
    name: 'spark/all-lost',
    description: 'all workers are replaced in the middle of a job, so only the lineage is left',
    defaults: { ...oneJob, program: 'regression' },
    plan: () => ({ profile: 'steady' }),
    async run(t, cluster) {
      const { workers, convergeMs } = t.params;
      const runsOf = (step: string): string[][] =>
        [...cluster.observer.nodesByTask].flatMap(([name, nodes]) =>
          name.includes(step) ? [nodes] : [],
        );
      // The third iteration needs the points again, which the second has found in memory.
      while (runsOf('/grad2').length === 0 && t.now() < convergeMs) await t.sleep(1);
      const isRunning = runsOf('/grad2').length > 0;
      t.inject({ id: 'replace', kind: 'crash', wipe: true, node: fleet('w', workers) });
      await cluster.healAndFinish(t.now() + 10);
      const isRebuilt = runsOf('/points').every((nodes) => nodes.length > 1);
      t.expectWithin(LINEAGE_CHECK, isRebuilt || !isRunning, () => ({
        subject: { node: fleet('w', workers) },
        message: 'a persisted partition survived the loss of all workers, so the driver had a copy',
      }));
    },
  },
  {
    name: 'spark/parallel',
    description: 'without faults, the workers share the tasks of a job, and none is repeated',
    defaults: { ...oneJob, program: 'pagerank', width: 6, stragglerMs: 60_000 },
    plan: () => ({ profile: 'steady' }),
    async run(t, cluster) {
      await cluster.audit();
      const check = 'a job runs in parallel, and computes each partition once';
      const tasks = [...cluster.observer.nodesByTask];
      const used = new Set(tasks.flatMap(([, nodes]) => nodes));
      const { workers, width, cores } = t.params;
      const isSpread = used.size > 1 || workers === 1 || width <= cores;
      t.expectWithin(check, isSpread, () => ({
        subject: { node: [...used] },
        message: `all tasks ran on ${[...used].join()}`,
      }));
      for (const [name, nodes] of tasks) {
        t.expectWithin(check, nodes.length === 1, () => ({
          subject: { node: nodes, partition: name },
          kind: 'a partition was computed again without a fault',
          message: `${name} was computed on ${nodes.join(', ')}, although nothing failed`,
        }));
      }
    },
  },
  {
    name: 'spark/scan',
    description: 'two jobs each scan a persisted dataset that does not fit in memory three times',
    defaults: {
      ...oneJob,
      operations: 2,
      program: 'regression',
      workers: 1,
      capacity: 2,
      width: 6,
    },
    plan: () => ({ profile: 'steady' }),
    async run(t, cluster) {
      await cluster.audit();
      const { workers, cores, capacity, width } = t.params;
      const runsOf = (text: string): number =>
        [...cluster.observer.nodesByTask].flatMap(([name, nodes]) =>
          name.includes(text) ? nodes : [],
        ).length;
      for (const { input } of t.history.lines) {
        const { id, program } = input as Job;
        const reads = runsOf(`${id}/points`);
        const least = program === 'regression' ? 3 * width - 2 * workers * capacity : 0;
        t.expectWithin("a worker's memory is limited", reads >= least, () => ({
          subject: { node: fleet('w', workers), id },
          kind: 'more partitions were kept than fit',
          message:
            `three scans of ${width} partitions read only ${reads} from stable storage, although ` +
            `a worker can keep only ${capacity}`,
        }));
      }
      const workMs = READ_MS * runsOf('/points') + COMPUTE_MS * runsOf('/grad');
      const tookMs = t.now();
      t.expectWithin("a worker's CPU is limited", tookMs * workers * cores >= workMs, () => ({
        subject: { node: fleet('w', workers) },
        kind: 'tasks finished faster than the cores allow',
        message: `${workers * cores} cores did ${workMs} ms of work in only ${tookMs} ms`,
      }));
    },
  },
  {
    name: 'spark/random-lineage',
    basedOn: 'spark/chaos',
    description: 'random faults, while jobs compute random graphs of maps, shuffles and joins',
    defaults: { program: 'random-lineage', clients: 3, operations: 3, capacity: 3 },
    atLeast: { 'repeated tasks': 2 },
  },
  {
    name: 'spark/random-transformations',
    basedOn: 'spark/random-lineage',
    description: 'random faults, with random graphs that have unions and derived dependencies',
    part: 'transformations',
    defaults: { program: 'random-unions' },
  },
  {
    name: 'spark/partitioned-links',
    description: 'PageRank partitions its links once, so that its joins need no shuffle',
    part: 'transformations',
    defaults: { ...oneJob, program: 'pagerank-partitioned', stragglerMs: 60_000 },
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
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
