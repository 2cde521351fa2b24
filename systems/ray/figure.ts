import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  fleet,
  type Scenario,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { CentralTableWorker } from './central.ts';
import type { MakeRayWorker } from './contract.ts';
import { Directory, joinCluster } from './directory.ts';
import { RayObserver } from './observer.ts';
import { CALLS_PER_WORKER, mainOf } from './programs.ts';
import { type RayLayers, rayLayers } from './reference.ts';

const TIMEOUT_MS = 400;
const REBUILD_WORKERS = 4;

function addCluster(
  t: Tester<unknown, RayLayers>,
  workers: number,
  replacement?: MakeRayWorker,
): RayObserver {
  const observer = new RayObserver(t);
  const makerOf = (env: Env): MakeRayWorker => replacement ?? t.layers(env).makeRayWorker;
  const startDriver = (env: Env): void => {
    observer.directory = new Directory(env, TIMEOUT_MS);
    observer.start(observer.directory.session, makerOf(env));
  };
  const startWorker = (env: Env): void =>
    joinCluster(env, TIMEOUT_MS, (session) => observer.start(session, makerOf(env)));
  t.addNode('driver', startDriver, { isSynchronous: true });
  t.addNodes(fleet('w', workers), startWorker, { isSynchronous: true });
  return observer;
}

/** Runs one job, and then waits briefly so that the workers can release its futures. */
async function runJob(
  t: Tester<unknown, RayLayers>,
  { nodes }: RayObserver,
  program: string,
  width: number,
): Promise<void> {
  await t.sleep(10);
  const main = mainOf({ id: 'job', program, seed: 1, width });
  await t.ask('driver', (done) => nodes.get('driver')!.worker.runMain(main, done));
  await t.sleep(10);
}

export const load: Scenario = defineScenario({
  name: 'ray/load',
  description:
    'counts the requests that the busiest node handles while each worker submits 100 tasks',
  once: true,
  layers: rayLayers,
  params: z.object({
    workers: z.int().min(1).max(100).default(4).describe('number of workers'),
    table: z
      .enum(['ownership', 'central'])
      .default('ownership')
      .describe(
        'where futures are tracked: on the worker that submitted the task (ownership), or in one ' +
          'table on the driver (central)',
      ),
  }),
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    const central: MakeRayWorker = (...args) => new CentralTableWorker(...args);
    return addCluster(t, t.params.workers, t.params.table === 'central' ? central : undefined);
  },
  async run(t, observer) {
    await runJob(t, observer, 'fan-out', t.params.workers);
    const loads = [...observer.nodes.values()].map(({ session }) => session.handled);
    t.count('requests', Math.max(...loads));
  },
});

export const rebuild: Scenario = defineScenario({
  name: 'ray/rebuild',
  description: 'counts the tasks that run again after one of four workers has crashed',
  once: true,
  layers: rayLayers,
  params: z.object({
    blocks: z
      .int()
      .min(4)
      .max(400)
      .default(8)
      .describe(
        'number of data blocks in the job; each is loaded by one task and transformed by another',
      ),
  }),
  plan: () => ({
    profile: 'steady',
    faults: [{ id: 'crash', kind: 'crash', node: 'w1', atMs: 120 }],
  }),
  setup: (t) => addCluster(t, REBUILD_WORKERS),
  run: (t, observer) => runJob(t, observer, 'reuse', t.params.blocks),
});

const WORKERS = [1, 2, 4, 8, 16, 32];

const loadFigure: Figure = {
  name: 'load',
  title: 'Requests at the busiest node, with futures tracked by their owners or centrally',
  takeaway:
    'A central table gets busier with every worker, but if each caller tracks its own futures, ' +
    "no node's load grows with the cluster.",
  source:
    "a count of this implementation's requests, including those that a node sends to itself; " +
    'it is not from the paper, and only the shapes of the curves carry over to Ray',
  kind: 'formula',
  brokenBy: 'RY7',
  scenario: load.name,
  measure: 'requests',
  axes: { x: 'workers', y: 'requests at the busiest node' },
  vary: 'workers',
  runs: 1,
  curves: [
    {
      name: 'ownership',
      set: { table: 'ownership' },
      tolerance: 0,
      // Each worker runs one parent task, which submits `CALLS_PER_WORKER` child tasks. The worker
      // handles one `execute` request for the parent, and three requests per child: `execute`,
      // `locate` and `release`.
      points: WORKERS.map((workers) => [workers, 3 * CALLS_PER_WORKER + 1] as const),
    },
    {
      name: 'central table',
      set: { table: 'central' },
      tolerance: 0,
      // The driver handles three requests for every task of the job: `create`, `locate` and
      // `release`.
      points: WORKERS.map((workers) => [workers, 3 * (CALLS_PER_WORKER + 1) * workers] as const),
    },
  ],
};

/**
 * Returns the number of tasks that a crash of w1 must repeat. The nth task runs on worker n modulo
 * 4, and the loads come before the maps. A lost map runs again, and so does its load if that is
 * lost too. A lost load whose map survives is not needed.
 */
function lostTasks(blocks: number): number {
  const isLost = (task: number): boolean => task % REBUILD_WORKERS === 1;
  const lostMaps = Array.from({ length: blocks }, (_, i) => i).filter((i) => isLost(blocks + i));
  return lostMaps.length + lostMaps.filter(isLost).length;
}

const rebuildFigure: Figure = {
  name: 'rebuild',
  title: 'Tasks that run again after one of four workers has crashed',
  takeaway:
    'After a crash, only the lost values and their lost arguments are computed again, and not ' +
    'the whole job.',
  source:
    'the lineage of the lost values, if tasks go to the workers in turn; it is not from the paper',
  kind: 'formula',
  brokenBy: 'RY6',
  scenario: rebuild.name,
  measure: 'repeated tasks',
  axes: { x: 'blocks', y: 'repeated tasks' },
  vary: 'blocks',
  runs: 1,
  curves: [
    {
      name: 'lost values and their lost arguments',
      set: {},
      tolerance: 0,
      points: Array.from({ length: 13 }, (_, i) => [4 + i, lostTasks(4 + i)] as const),
    },
  ],
};

export const figures: readonly Figure[] = [loadFigure, rebuildFigure];
