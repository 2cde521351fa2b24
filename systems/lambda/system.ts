import { z } from 'zod';
import {
  defineSystem,
  drawCrashes,
  fleet,
  type Pack,
  serveJobs,
  settableMs,
} from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import { fifthStripe, tailLatency } from './figure.ts';
import { alarmsStopDeletion, completeImages, LambdaObserver } from './invariants.ts';
import { coldStart } from './lesson.ts';
import { CACHE_TIMEOUT_MS, configOf, lambdaLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { BEFORE_REPLY, imageOf, imageWorkload, READS_CHECK, runFunction } from './workload.ts';
import { serveStripes } from './zone.ts';

export const lambda: Pack = defineSystem({
  name: 'lambda',
  file: 'systems/lambda/system.ts',
  title: 'AWS Lambda',
  params: {
    caches: z.int().min(5).max(100).default(6).describe('number of cache servers; a chunk needs 5'),
    rotateMs: settableMs(200, 400, 'time between two changes of the active root'),
    maxReads: z.int().min(1).default(4).describe('number of chunks that the origin reads at once'),
    readPauseMs: settableMs(0, 0, 'pause of a function after each read'),
  },
  sizes: ['caches'],
  layers: lambdaLayers,
  contract: { makeLambdaPublisher: ['publish'], makeLambdaWorker: ['open'] },
  workload: imageWorkload,
  observer: (t) => new LambdaObserver(t),
  invariants: [completeImages, alarmsStopDeletion],
  roles: {
    origin: {
      nodes: () => ['origin'],
      start(env, { layers, params: { rotateMs, maxReads }, report }) {
        layers.makeOrigin(env, { rotateMs, maxReads, report });
      },
      isSynchronous: true,
    },
    cache: {
      nodes: ({ caches }) => fleet('z', caches),
      start: (env, { observer }) => serveStripes(env, (key) => observer.onStripeAdded(env.id, key)),
      isSynchronous: true,
    },
    publisher: {
      nodes: () => ['publisher'],
      start(env, { layers, params, observer }) {
        const publisher = layers.makeLambdaPublisher(env, configOf(params, observer.crypto));
        serveJobs(env, ({ seed }, done) =>
          env.spawn('publish', async () => {
            await publisher.publish(imageOf(seed));
            done({ value: 'published' });
          }),
        );
      },
      crashPoints,
    },
    worker: {
      nodes: ({ workers }) => fleet('w', workers),
      start(env, { layers, params, observer }) {
        const worker = layers.makeLambdaWorker(
          env,
          configOf(params, observer.crypto),
          layers.makeZone,
        );
        serveJobs(env, (job, done) =>
          env.spawn('function', async () => {
            done(await runFunction(env, worker, job, params.readPauseMs, observer));
          }),
        );
      },
      crashPoints: [BEFORE_REPLY],
    },
  },
  client: () => undefined,
  timeouts: ({ rotateMs }) => ({ cache: CACHE_TIMEOUT_MS, rotation: rotateMs }),
  // Faults at random nodes would rarely repeat a function, or lose more than one stripe of a chunk.
  chaos(stream, params) {
    const workers = fleet('w', params.workers);
    const repeat = {
      id: 'repeat',
      kind: 'crash-point',
      node: workers,
      point: BEFORE_REPLY,
    } as const;
    const points = [...crashPoints, BEFORE_REPLY];
    return {
      aimed: [{ name: 'zone', node: fleet('z', params.caches), counts: [1, 2, 3] }],
      faults: [
        ...drawCrashes(stream, params, ['publisher', ...workers], points, 6),
        { ...repeat, atMs: 0, downMs: 50 },
      ],
    };
  },
  scenarios,
  measurements: [tailLatency],
  bugs,
  hints: [
    {
      checks: [READS_CHECK, completeImages.name],
      guarantee: 'a published image can be read completely, and a read returns the published bytes',
      source: "the system's handout",
      tests: [],
      questions: [
        'Does publish() resolve only once the manifest is saved? A new skeleton saves none yet.',
        'Is every chunk compared with its name, including those from the local disk?',
        'What does the publisher do if the root is retired before it has saved the manifest?',
        'What does a worker do if its root has been deleted?',
      ],
    },
    {
      checks: ['equal chunks are uploaded once'],
      guarantee: 'equal chunks have equal names, even in different images',
      source: "the system's handout",
      tests: [],
      questions: ["Does a chunk's key depend on anything but the salt and its content?"],
    },
    {
      checks: ['different salts give different chunks', "a manifest's keys are sealed"],
      guarantee: 'a bad chunk affects only one salt, and only its owner can decrypt an image',
      source: "the system's handout",
      tests: [],
      questions: [
        "Does a chunk's key depend on config.salt?",
        'Are the keys in the manifest sealed with config.ownerKey(image)?',
      ],
    },
    {
      checks: ['the zone absorbs a burst', 'a slow cache server delays no read'],
      guarantee: 'any four of five stripes serve a read without the origin',
      source: "the system's handout",
      tests: [],
      questions: [
        'Does a worker store a chunk in the zone after it has read it from the origin?',
        'Does a read finish as soon as four stripes have arrived, or two are known to be missing?',
      ],
    },
  ],
  figures: [fifthStripe],
  lessons: [coldStart],
  views,
});
