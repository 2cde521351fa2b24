import { z } from 'zod';
import {
  defineSystem,
  fleet,
  jobClient,
  jobWorkload,
  type Pack,
  serveJobs,
  settableMs,
} from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import { Directory, joinCluster } from './directory.ts';
import { figures, load, rebuild } from './figure.ts';
import { ownership } from './lesson.ts';
import { RayObserver } from './observer.ts';
import { mainOf, outcomeOf, rayPrograms } from './programs.ts';
import { rayLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { views } from './view.ts';

/** All values must be removed within this many ms after the last job. */
const CLEAN_UP_MS = 10_000;

export const ray: Pack = defineSystem({
  name: 'ray',
  file: 'systems/ray/system.ts',
  title: 'Ray',
  params: {
    workers: z.int().min(1).max(200).default(3).describe('number of workers'),
    timeoutMs: settableMs(200, 400, 'silence after which a worker is declared dead'),
  },
  sizes: ['workers'],
  layers: rayLayers,
  contract: { makeRayWorker: ['runMain', 'countValues'] },
  workload: jobWorkload(rayPrograms),
  observer: (t) => new RayObserver(t),
  roles: {
    driver: {
      nodes: () => ['driver'],
      start(env, { layers, params, observer }) {
        observer.directory = new Directory(env, params.timeoutMs);
        const driver = observer.start(observer.directory.session, layers.makeRayWorker);
        serveJobs(env, (job, done) =>
          driver.runMain(mainOf(job), (value) => done(outcomeOf(value))),
        );
      },
      crashes: 'never',
      isSynchronous: true,
    },
    worker: {
      nodes: ({ workers }) => fleet('w', workers),
      start: (env, { layers, params, observer }) =>
        joinCluster(env, params.timeoutMs, (session) =>
          observer.start(session, layers.makeRayWorker),
        ),
      crashPoints,
      isSynchronous: true,
    },
  },
  client: (env) => jobClient(env, 'driver'),
  timeouts: ({ timeoutMs }) => ({ worker: timeoutMs }),
  async afterHealing(t, { observer }) {
    const leaking = (): string[] =>
      [...observer.nodes].filter(([, { worker }]) => worker.countValues() > 0).map(([id]) => id);
    const cleanUp = async (): Promise<void> => {
      while (leaking().length > 0) await t.sleep(100);
    };
    await t.expectDone('all values are removed in the end', CLEAN_UP_MS, cleanUp(), () => ({
      kind: 'a value was never removed',
      message: `values remain on ${leaking().join(', ')} ${CLEAN_UP_MS} ms after the last job`,
    }));
  },
  scenarios,
  measurements: [load, rebuild],
  bugs,
  hints: [
    {
      checks: ['no value is removed while it is in use', 'all values are removed in the end'],
      guarantee: 'a value exists exactly as long as something refers to it',
      source: "the system's handout",
      tests: [],
      questions: [
        'Who holds a future while the result that contains it is in flight?',
        'Can a release overtake the request that registers the same reference?',
        'What if a task is abandoned while the registration of a reference is in flight?',
        'Who removes the references and the values of a dead worker?',
      ],
    },
    {
      checks: ['the caller owns a future'],
      guarantee: 'the driver is not involved in the calls of other tasks',
      source: "the system's handout",
      tests: [],
      questions: ['Does context.call record the future on the calling worker?'],
    },
  ],
  figures,
  lessons: [ownership],
  views,
});
