/** The Ray scenarios, other than the fault-injection scenarios that every system gets. */
import {
  fleet,
  type JobLoad,
  type SystemParams,
  type SystemScenario,
} from '../../harness/index.ts';
import type { RayObserver } from './observer.ts';
import { CALLS_PER_WORKER } from './programs.ts';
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
    name: 'ray/fan-out',
    description: 'each worker submits 100 tasks, which must not cause requests to the driver',
    defaults: { ...oneJob, program: 'fan-out' },
    plan: () => ({ profile: 'steady' }),
    async run(t, cluster) {
      await cluster.audit();
      const { handled } = cluster.observer.nodes.get('driver')!.session;
      const calls = t.params.width * CALLS_PER_WORKER;
      t.expectWithin('the worker that submits a task owns its future', handled < calls, () => ({
        kind: 'the driver handles requests for tasks that workers submit',
        message:
          `the driver handled ${handled} requests while the workers submitted ${calls} tasks; ` +
          'tasks that workers submit should not involve the driver',
      }));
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
