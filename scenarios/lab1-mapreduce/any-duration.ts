import { partitionOf, type Application } from '../../mapreduce/index.ts';
import { defineScenario, type Scenario } from '../../harness/define/scenario.ts';
import { outputsAreWrittenOnce } from './checks.ts';
import { Cluster, COORDINATOR, mapReduceLayers } from './cluster.ts';
import { inputsOf } from './inputs.ts';
import { TaskObserver } from './task-observer.ts';

const TASKS = 4;
/** More reduce tasks than keys, so that some have no key. */
const REDUCES = 2 * TASKS;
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

/**
 * The coordinator is unreachable at first, for a long time. The first attempt of a task often
 * outlasts the task timeout, and every other attempt takes most of that timeout. Idle workers ask
 * for work all the time, so a task that the coordinator releases early is started again at once.
 */
export const anyDuration: Scenario = defineScenario({
  name: 'mapreduce/any-duration',
  description: 'after a long outage, tasks take a little less or much more than the timeout',
  layers: mapReduceLayers,
  checks: [outputsAreWrittenOnce],
  atLeast: { 'maps done again': 1 },
  setup(t) {
    const random = t.world.streams.stream('durations');
    const expiryMs = random.between(2000, 10_000);
    const observer = new TaskObserver(t, expiryMs);
    const started = new Set<string>();
    const durationMs = (task: string): number => {
      const isSlow = !started.has(task) && started.size % 2 === 0;
      started.add(task);
      return Math.round((expiryMs * (isSlow ? random.between(110, 300) : 90)) / 100);
    };
    return new Cluster(t, {
      ...inputsOf(KEYS),
      workers: 2 * TASKS + 1,
      reduces: REDUCES,
      intermediate: 'shared',
      expiryMs,
      backups: false,
      pollMs: POLL_MS,
      lingerMs: POLL_MS,
      hostOf: (env, host) => ({
        ...host,
        coordinator: observer.coordinator(env, host.coordinator),
      }),
      makeApplication: (env) =>
        observer.application(env, {
          async map(file, content) {
            await env.sleep(durationMs(file));
            return await countFiles.map(file, content);
          },
          async reduce(key, values) {
            await env.sleep(durationMs(key));
            return await countFiles.reduce(key, values);
          },
        }),
    });
  },
  async run(t, cluster) {
    const outage = t.inject({ kind: 'cut', to: COORDINATOR });
    await t.sleep(OUTAGE_MS);
    t.heal(outage);
    await cluster.expectDone(LIMIT_MS);
    await cluster.checkOutput(countFiles);
  },
});
