import { z } from 'zod';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import { RPC_FAULTS, RpcFaults } from '../../framework/authoring/workload/rpc-faults.ts';
import { wordCount, type MakeApplication } from '../../mapreduce/index.ts';
import { outputsAreWrittenOnce } from './checks.ts';
import { Cluster, COORDINATOR, mapReduceLayers } from './cluster.ts';
import { drawInputs } from './inputs.ts';
import { lasting } from '../../framework/definitions/define/plan.ts';

/** The number of tasks in each phase. It is enough for every RPC of a task to meet every fault. */
const TASKS = 10;
const EXPIRY_MS = 1000;
/** The task timeout of a solution in Go, which the course sets. */
const GO_EXPIRY_MS = 10_000;
const POLL_MS = 100;
const LIMIT_MS = 400_000;

/**
 * The calls of `reduce`, counted from a worker's start, at each of which one worker crashes. There
 * are two, because a task may end between two calls.
 */
const FATAL_CALLS = [2, 3];
const DOWN_MS = 20;

export const eachRpc: Scenario = defineScenario({
  name: 'mapreduce/each-rpc',
  description:
    "each kind of RPC meets a worker's crash, a lost reply and an outage, in both phases",
  layers: mapReduceLayers,
  params: z.strictObject({
    tasks: z.int().min(1).max(100).describe('number of tasks in each phase').default(TASKS),
  }),
  sizes: ['tasks'],
  checks: [outputsAreWrittenOnce],
  atLeast: { [RPC_FAULTS]: 4 },
  setup(t) {
    /** The function of the application that each worker has called last. */
    const phases = new Map<string, string>();
    const fatalCalls = new Set(FATAL_CALLS);
    const makeApplication: MakeApplication = (env) => {
      const { id } = env;
      let calls = 0;
      return {
        ...wordCount,
        map(file, content) {
          phases.set(id, 'map');
          return wordCount.map(file, content);
        },
        reduce(key, values) {
          phases.set(id, 'reduce');
          if (!fatalCalls.delete(++calls)) return wordCount.reduce(key, values);
          const time = lasting(t.world.kernel.now + 1, DOWN_MS);
          t.world.inject([
            { id: `crash at key ${calls}`, kind: 'crash', node: id, isOptional: true, ...time },
          ]);
          return env.sleep(1).then(() => wordCount.reduce(key, values));
        },
      };
    };
    const cluster = new Cluster(t, {
      ...drawInputs(t.world, { files: t.params.tasks, words: 30, vocabulary: 150 }),
      workers: 2,
      reduces: t.params.tasks,
      makeApplication,
      intermediate: 'shared',
      expiryMs: EXPIRY_MS,
      backups: false,
      pollMs: POLL_MS,
      lingerMs: POLL_MS,
    });
    const outageMs = 1.5 * (cluster.direct === undefined ? EXPIRY_MS : GO_EXPIRY_MS);
    new RpcFaults(t, ({ from, type, value }) => {
      // Go's net/rpc connects with `dial`, and names the method inside each `call`.
      if (from === COORDINATOR || type === 'dial') return undefined;
      const method = type === 'call' ? (value as { method?: string } | null)?.method : '';
      return { variant: `${method} ${phases.get(from)}`, crashCaller: 'restart', outageMs };
    }).start();
    return cluster;
  },
  async run(_t, cluster) {
    await cluster.expectDone(LIMIT_MS, 'the job is unfinished after faults of its RPCs');
    await cluster.checkOutput(wordCount);
  },
});
