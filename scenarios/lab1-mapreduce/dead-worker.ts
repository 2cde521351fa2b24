import { z } from 'zod';
import type { Peer, Problem } from '../../sim/index.ts';
import { wordCount, type MakeApplication } from '../../mapreduce/index.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { outputsAreWrittenOnce } from './checks.ts';
import { Cluster, mapReduceLayers, workerIds } from './cluster.ts';
import { drawInputs } from './inputs.ts';

const WORKERS = 4;
const DEAD = 'w0';
const FILES = 24;
/**
 * The number of reduce tasks. It is twice the number of workers, so that half of the reduce tasks
 * start after one worker has died.
 */
const REDUCES = 8;
const WORDS = 60;
const VOCABULARY = 150;
/** The CPU time of a map task, in ms. */
const MAP_MS = 20;
/** The CPU time to reduce one key, in ms. */
const REDUCE_MS = 10;
const EXPIRY_MS = 1000;
const POLL_MS = 20;
/**
 * The time limit for the surviving workers to finish the job, in ms. A correct implementation needs
 * only a fraction of it.
 */
const TIMEOUT_MS = 20_000;
/**
 * The maximum number of requests that a worker may send within {@link WINDOW_MS}. The window leaves
 * room for bursts, such as one request per map output.
 */
const MAX_REQUESTS = 200;
const WINDOW_MS = 1000;

const slowWordCount: MakeApplication = (env) => ({
  ...wordCount,
  async map(file, content) {
    await env.compute(MAP_MS);
    return await wordCount.map(file, content);
  },
  async reduce(key, values) {
    await env.compute(REDUCE_MS);
    return await wordCount.reduce(key, values);
  },
});

/**
 * A scenario in which one worker dies permanently. It catches an implementation that retries a dead
 * worker forever. The chaos scenarios cannot catch that bug, because they restart every worker.
 */
export const deadWorker: Scenario = defineScenario({
  name: 'mapreduce/dead-worker',
  description: 'a worker dies permanently with its map outputs; the others must finish the job',
  params: z.object({}),
  layers: mapReduceLayers,
  checks: [outputsAreWrittenOnce],
  plan: () => ({ profile: 'lan' }),
  setup: (t) =>
    new Cluster(t, {
      ...drawInputs(t.world, { files: FILES, words: WORDS, vocabulary: VOCABULARY }),
      workers: WORKERS,
      reduces: REDUCES,
      makeApplication: slowWordCount,
      intermediate: 'local',
      expiryMs: EXPIRY_MS,
      backups: false,
      pollMs: POLL_MS,
      lingerMs: POLL_MS,
      hostOf: ({ id }, host) => ({ ...host, coordinator: rateChecked(t, id, host.coordinator) }),
    }),
  async run(t, cluster) {
    const untilFirstOutput = async (): Promise<void> => {
      while (cluster.outputs().every((output) => output === undefined)) await t.sleep(POLL_MS);
    };
    await expectDone(t, untilFirstOutput(), () => ({
      kind: 'there is no output',
      message: 'the job had not produced any output file',
    }));
    t.world.inject([{ id: 'death', kind: 'crash', node: DEAD, atMs: t.now() }]);
    const living = workerIds(WORKERS).filter((id) => id !== DEAD);
    await expectDone(t, cluster.untilDone(living), () => {
      const missing = cluster.outputs().filter((output) => output === undefined).length;
      return {
        kind: `${missing} outputs are missing, and one worker is dead`,
        message:
          `the remaining workers had not recovered from the death of ${DEAD}; ${missing} output ` +
          'files are missing',
      };
    });
    cluster.recordCounts();
    await cluster.checkOutput(wordCount);
  },
});

type Run = Tester<unknown, unknown>;

async function expectDone(
  t: Run,
  work: Promise<void>,
  state: () => Exclude<Problem, string>,
): Promise<void> {
  await t.expectDone('the job finishes in time', TIMEOUT_MS, work, () => {
    const { kind, message } = state();
    return {
      kind: `after ${TIMEOUT_MS} ms ${kind}`,
      message: `after ${TIMEOUT_MS} ms, ${message}`,
    };
  });
}

/**
 * Wraps a worker's connection to the coordinator, to check that the worker pauses between requests.
 */
function rateChecked(t: Run, worker: string, coordinator: Peer): Peer {
  const sentAt: number[] = [];
  return {
    ...coordinator,
    call(method, args, options) {
      const now = t.now();
      sentAt.push(now);
      const first = sentAt.at(-MAX_REQUESTS - 1) ?? -Infinity;
      t.expectWithin(
        'a worker pauses before it asks for a task again',
        now - first > WINDOW_MS,
        () => {
          const requestLimit = `${MAX_REQUESTS} requests in ${WINDOW_MS} ms`;
          return {
            kind: `${worker} sends the coordinator more than ${requestLimit}`,
            subject: { node: worker },
            message:
              `${worker} sent the coordinator more than ${requestLimit}; an idle worker must ` +
              'pause between requests',
          };
        },
      );
      return coordinator.call(method, args, options);
    },
  };
}
