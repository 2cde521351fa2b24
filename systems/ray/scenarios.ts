/** The Ray scenarios, other than the fault-injection scenarios that every system gets. */
import {
  expectBoundedGrowth,
  fleet,
  jobClient,
  type JobLoad,
  type SystemParams,
  type SystemScenario,
  Traffic,
} from '../../framework/authoring/index.ts';
import type { RayObserver } from './observer.ts';
import { CALLS_PER_WORKER, jobOf } from './programs.ts';
import type { RayLayers } from './reference.ts';

type RayParams = SystemParams<{ readonly workers: number; readonly timeoutMs: number }, JobLoad>;

/** The defaults of a scenario that runs a single job, which starts at once. */
const oneJob = { clients: 1, operations: 1, thinkMs: 0, convergeMs: 5000 };

/**
 * Restarts all workers in the middle of a job, after the job has computed values that it will need
 * again.
 */
const restartAll: SystemScenario<RayParams, RayLayers, RayObserver>['plan'] = (_, { workers }) => ({
  profile: 'steady',
  faults: [{ id: 'restart', kind: 'crash', node: fleet('w', workers), atMs: 100, untilMs: 110 }],
});

export const scenarios: readonly SystemScenario<RayParams, RayLayers, RayObserver>[] = [
  { name: 'ray/chaos', atLeast: { 'under faults': 5, 'repeated tasks': 1, 'rebuilt objects': 1 } },
  {
    name: 'ray/quiet',
    description: 'clients run jobs without any faults',
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'ray/lost-object',
    basedOn: 'ray/quiet',
    description:
      'all workers restart quickly, which loses both task results and the arguments needed to ' +
      'recompute them',
    defaults: { ...oneJob, program: 'reuse' },
    atLeast: { 'repeated tasks': 2, 'rebuilt objects': 2 },
    plan: restartAll,
  },
  {
    name: 'ray/large-values',
    description: 'large values are counted while in use, and are lost when all workers restart',
    defaults: { ...oneJob, program: 'reuse' },
    plan: () => ({ profile: 'steady' }),
    async run(t, cluster) {
      const { nodes, nodesByTask } = cluster.observer;
      const { workers, width, convergeMs } = t.params;
      const runsOf = (task: string): number => nodesByTask.get(`c0.0/${task}`)?.length ?? 0;
      while (runsOf('sum1') === 0 && t.now() < convergeMs) await t.sleep(5);
      if (runsOf('sum1') === 0) return cluster.healAndFinish();
      const counted = [...nodes.values()].reduce(
        (sum, { worker }) => sum + worker.countValues(),
        0,
      );
      t.expect('countValues counts the stored values', counted >= width, () => {
        return `the nodes count ${counted} values, although the job still needs ${width}`;
      });
      t.inject({ id: 'restart', kind: 'crash', node: fleet('w', workers) });
      await cluster.healAndFinish(t.now() + 10);
      t.expectWithin('large values stay on the workers', runsOf('map0') > 1, () => ({
        subject: { node: 'driver', task: 'c0.0/map0' },
        message: 'the large result of map0 survived a restart of all workers, so the driver had it',
      }));
    },
  },
  {
    name: 'ray/random-graphs',
    basedOn: 'ray/chaos',
    description: 'random faults, while tasks call, get and return futures at random',
    defaults: { program: 'random-graph', clients: 5, operations: 3, chaosMs: 5000 },
  },
  {
    name: 'ray/overtaking',
    description: 'requests overtake each other but no worker dies, so no task may run twice',
    defaults: { program: 'random-graph', clients: 2, operations: 3, thinkMs: 0 },
    plan: () => ({
      faults: [
        { id: 'slow', kind: 'delay', atMs: 0, types: ['request'], ppm: 200_000, extraMs: [20, 70] },
      ],
    }),
    async run(t, cluster) {
      await t.inTime(t.params.convergeMs, t.clientsDone());
      await cluster.healAndFinish(t.now());
    },
  },
  {
    name: 'ray/shared-future',
    description: 'a task receives a future before its value exists, and passes it on',
    part: 'shared-futures',
    defaults: { ...oneJob, program: 'shared', workers: 4 },
    plan: () => ({ profile: 'steady' }),
    async run(t, cluster) {
      const { started, nodesByTask } = cluster.observer;
      const hasStarted = (): boolean => started.has('c0.0/C');
      while (!hasStarted() && t.now() < t.params.convergeMs) await t.sleep(1);
      const hasWaited = hasStarted() && nodesByTask.has('c0.0/B');
      t.expectWithin('a task does not wait for its shared futures', !hasWaited, () => ({
        subject: { task: ['c0.0/B', 'c0.0/C'] },
        message: 'C(shared(x)) started only after B had computed x',
      }));
      await cluster.healAndFinish();
    },
  },
  {
    name: 'ray/shared-overtaking',
    basedOn: 'ray/overtaking',
    description: 'requests overtake each other, while tasks share futures and do not wait for them',
    part: 'shared-futures',
    defaults: { program: 'random-shared' },
  },
  {
    name: 'ray/hand-off',
    basedOn: 'ray/shared-overtaking',
    description: 'requests overtake each other, while tasks pass a future on and end at once',
    defaults: { program: 'hand-off', operations: 6 },
  },
  {
    name: 'ray/shared-chaos',
    basedOn: 'ray/random-graphs',
    description: 'random faults, while tasks share futures and return borrowed ones',
    part: 'shared-futures',
    defaults: { program: 'random-shared' },
  },
  {
    name: 'ray/dead-executor',
    basedOn: 'ray/quiet',
    description: 'the worker that runs D crashes, and the owner of its future runs it again',
    part: 'shared-futures',
    defaults: { ...oneJob, program: 'shared', workers: 4 },
    async run(t, cluster) {
      const { started } = cluster.observer;
      while (!started.has('c0.0/D') && t.now() < t.params.convergeMs) await t.sleep(1);
      const node = started.get('c0.0/D');
      if (node !== undefined) t.inject({ id: 'crash', kind: 'crash', node });
      await cluster.healAndFinish();
    },
  },
  {
    name: 'ray/dead-owner',
    basedOn: 'ray/quiet',
    description: 'the owner of a future crashes while a task on another worker holds that future',
    defaults: { ...oneJob, program: 'borrow' },
    atLeast: { crashes: 1 },
    plan: () => ({
      profile: 'steady',
      faults: [{ id: 'crash', kind: 'crash', node: 'w0', atMs: 80, untilMs: 1000 }],
    }),
  },
  {
    name: 'ray/dead-caller',
    description:
      "a task's caller crashes while the task is registering a reference to another worker's " +
      'future',
    defaults: { program: 'nested-borrow', workers: 6, clients: 40, operations: 1, thinkMs: 200 },
    atLeast: { crashes: 1, 'repeated tasks': 2, 'rebuilt objects': 1 },
    plan(stream, { workers }) {
      const nodes = fleet('w', workers);
      // Crash only once. A second crash could wipe a value that was leaked after the first, and so
      // hide the leak.
      const atMs = stream('restart').between(800, 950);
      return {
        profile: 'steady',
        faults: [
          // Slow down only the links between workers. A worker then learns of the crash from the
          // driver before it gets the replies that it is waiting for from other workers.
          { id: 'slow', kind: 'delay', atMs: 0, from: nodes, to: nodes, extraMs: [70, 80] },
          { id: 'restart', kind: 'crash', node: 'w0', atMs, untilMs: atMs + 5 },
        ],
      };
    },
    run: (_, cluster) => cluster.healAndFinish(1500),
  },
  {
    name: 'ray/orphans',
    description: 'the callers of running tasks crash, and those tasks must leave no values behind',
    defaults: { ...oneJob, program: 'nested-borrow', workers: 5 },
    atLeast: { crashes: 1 },
    plan: () => ({ profile: 'steady' }),
    async run(t, cluster) {
      const { started } = cluster.observer;
      const random = t.world.streams.stream('crash');
      const [caller, task] = random.pick([
        ['produce', 'block'],
        ['consume', 'map'],
      ]);
      while (!started.has(`c0.0/${task}`) && t.now() < t.params.convergeMs) await t.sleep(1);
      await t.sleep(random.below(6));
      const node = started.get(`c0.0/${caller}`);
      if (node !== undefined) t.inject({ id: 'crash', kind: 'crash', node });
      await cluster.healAndFinish(t.now() + 1);
    },
  },
  {
    name: 'ray/fan-out',
    description: 'each worker submits 100 tasks, which must not cause requests to the driver',
    defaults: { ...oneJob, program: 'fan-out' },
    plan: () => ({ profile: 'steady', clients: [] }),
    async run(t, cluster) {
      await cluster.audit();
      const calls = (t.params.width + 1) * CALLS_PER_WORKER;
      await expectBoundedGrowth(t, 'the worker that submits a task owns its future', {
        size: 'the number of tasks that workers submit',
        sizes: [CALLS_PER_WORKER, calls],
        costs: {
          handled: {
            name: 'the number of messages to the driver',
            kind: 'the driver handles requests for tasks that workers submit',
            maxSlope: 0.75,
          },
        },
        async measure(tasks) {
          const traffic = new Traffic(t, { to: 'driver' });
          const width = tasks / CALLS_PER_WORKER;
          const job = { id: `${tasks}`, program: 'fan-out', seed: 0, width };
          t.addClient(`c${tasks}`, async (env) => {
            await t.record(env, job, () => jobClient(env, 'driver')(job));
          });
          await t.clientsDone();
          return { handled: traffic.messages().filter(({ type }) => type !== 'heartbeat').length };
        },
      });
      const lastJob = [...cluster.observer.nodesByTask].filter(
        ([task]) => jobOf(task) === `${calls}`,
      );
      const used = new Set(lastJob.flatMap(([, nodes]) => nodes));
      used.delete('driver');
      t.expectWithin(
        'the workers share the tasks of a job',
        used.size > 1 || t.params.workers === 1,
        () => ({
          subject: { node: [...used] },
          message: `all ${calls} tasks of a job ran on ${[...used].join()}`,
        }),
      );
    },
  },
  {
    name: 'ray/throwing',
    basedOn: 'ray/quiet',
    description:
      "a task's function throws, and the job must fail with an error that names the task",
    defaults: { ...oneJob, program: 'throwing' },
    atLeast: { 'failed jobs': 1 },
  },
  {
    name: 'ray/nondeterministic',
    description: 'a task draws random numbers, so its reconstruction returns a different value',
    expect: 'violation',
    defaults: { ...oneJob, program: 'nondeterministic' },
    plan: restartAll,
  },
];
