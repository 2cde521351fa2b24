import { partitionOf, type Application } from '../../mapreduce/index.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import { Cluster, COORDINATOR, mapReduceLayers } from './cluster.ts';
import { inputsOf } from './inputs.ts';
import { TaskObserver } from './task-observer.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { MakeApplication, MapReduceLayers } from '../../mapreduce/index.ts';
import type { Env } from '../../sim/index.ts';

const TASKS = 4;
/** More reduce tasks than keys, so that some have no key. */
const REDUCES = 2 * TASKS;
/** Enough workers that most attempts go to one that has had no task yet. */
const WORKERS = 4 * TASKS;
const POLL_MS = 50;
const LIMIT_MS = 200_000;
/** Long enough to expose a worker that gives up after a fixed number of attempts. */
const OUTAGE_MS = 120_000;

/** Keys that belong to different reduce tasks. */
const KEYS = Array.from({ length: TASKS }, (_, task) => {
  let n = 0;
  while (partitionOf(`key${n}`, REDUCES) !== 2 * task) n++;
  return `key${n}`;
});

const countFiles: Application = {
  map: (file) => KEYS.map((key) => ({ key, value: file })),
  reduce: (_key, values) => values.toSorted().join(),
};

const JOB = { workers: WORKERS, backups: false, pollMs: POLL_MS, lingerMs: POLL_MS };

type Run = Tester<unknown, MapReduceLayers>;

/** Returns an application whose calls take `durationMs` of their file or key, and are observed. */
function timed(
  observer: TaskObserver,
  app: Application,
  durationMs: (task: string, env: Env) => number,
): MakeApplication {
  return (env) =>
    observer.application(env, {
      async map(file, content) {
        await env.sleep(Math.round(durationMs(file, env)));
        return await app.map(file, content);
      },
      async reduce(key, values) {
        await env.sleep(Math.round(durationMs(key, env)));
        return await app.reduce(key, values);
      },
    });
}

/**
 * Runs a job in which a map task runs again because its output is lost. The second attempt is still
 * running when the timeout of the first one ends. There is only one reduce task, so the loss is
 * reported once.
 */
async function loseOutput(t: Run, expiryMs: number): Promise<void> {
  const prefix = 'second.';
  const observer = new TaskObserver(t, prefix + COORDINATOR, WORKERS, expiryMs);
  const app: Application = { ...countFiles, map: (file) => [{ key: KEYS[0]!, value: file }] };
  const firstWorkers = new Map<string, string>();
  const cluster = new Cluster(t, {
    ...JOB,
    ...inputsOf(KEYS.slice(0, 2)),
    prefix,
    reduces: 1,
    intermediate: 'local',
    expiryMs,
    makeApplication: timed(observer, app, (task, { id }) => {
      if (firstWorkers.has(task) || firstWorkers.size === 2) return 0.9 * expiryMs;
      firstWorkers.set(task, id);
      return (firstWorkers.size === 1 ? 0.3 : 0.5) * expiryMs;
    }),
  });
  const lose = async (): Promise<void> => {
    while (firstWorkers.size === 0) await t.sleep(POLL_MS);
    await t.sleep(0.4 * expiryMs);
    const crash = t.inject({ kind: 'crash', node: [...firstWorkers.values()][0]!, wipe: true });
    await t.sleep(1);
    t.heal(crash);
  };
  await Promise.all([lose(), cluster.expectDone(LIMIT_MS)]);
  await cluster.checkOutput(app);
}

/**
 * Exercises every attempt of a task. The coordinator is unreachable at first, for a long time. The
 * first attempt of a task often outlasts the task timeout, and every other attempt takes most of
 * that timeout. Idle workers ask for work all the time, so a task that the coordinator releases
 * early is started again at once. In a second job, a task runs again for the other possible reason.
 */
export const anyDuration: Scenario = defineScenario({
  name: 'mapreduce/any-duration',
  allow: ['unchecked-history'],
  description: 'after a long outage, tasks take a little less or much more than the timeout',
  layers: mapReduceLayers,
  atLeast: { 'maps done again': 1 },
  setup(t) {
    const random = t.world.streams.stream('durations');
    const expiryMs = random.between(2000, 10_000);
    const observer = new TaskObserver(t, COORDINATOR, WORKERS, expiryMs);
    const started = new Set<string>();
    return new Cluster(t, {
      ...JOB,
      ...inputsOf(KEYS),
      reduces: REDUCES,
      intermediate: 'shared',
      expiryMs,
      makeApplication: timed(observer, countFiles, (task) => {
        const isSlow = !started.has(task) && started.size % 2 === 0;
        started.add(task);
        return (expiryMs * (isSlow ? random.between(110, 300) : 90)) / 100;
      }),
    });
  },
  async run(t, cluster) {
    const outage = t.inject({ kind: 'cut', to: COORDINATOR });
    await t.sleep(OUTAGE_MS);
    t.heal(outage);
    await cluster.expectDone(LIMIT_MS);
    await cluster.checkOutput(countFiles);
    await loseOutput(t, cluster.options.expiryMs);
  },
});
