import { z } from 'zod';
import {
  anyOf,
  drawCrashes,
  fleet,
  notFrom,
  type Pack,
  serveJobs,
  settableMs,
} from '../../framework/authoring/index.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import { fifthStripe, tailLatency } from './figure.ts';
import {
  alarmsStopDeletion,
  completeImages,
  imagesSurviveCollection,
  LambdaObserver,
} from './invariants.ts';
import { coldStart } from './lesson.ts';
import { collection } from './lesson-collection.ts';
import { AFTER_COPY } from './origin.ts';
import { CACHE_TIMEOUT_MS, configOf, lambdaLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { views } from './view.ts';
import {
  BEFORE_REPLY,
  type ImageJob,
  imageOf,
  imageWorkload,
  READS_CHECK,
  runFunction,
} from './workload.ts';
import { serveStripes } from './zone.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

export const lambda: Pack = defineCourseSystem({
  name: 'lambda',
  file: 'systems/lambda/system.ts',
  isBuiltIn: true,
  title: 'AWS Lambda',
  topic: 'Distributed computing',
  summary:
    'Thousands of workers start a large container image quickly, because they load only the ' +
    'chunks that they read, from shared caches.',
  params: {
    caches: z
      .int()
      .min(5)
      .max(100)
      .default(6)
      .describe('number of cache servers; each chunk is striped over 5 of them'),
    rotateMs: settableMs(
      200,
      400,
      'interval at which the origin starts a new root (generation of storage)',
    ),
    maxReads: z.int().min(1).default(4).describe('number of chunks that the origin reads at once'),
    readPauseMs: settableMs(0, 0, 'time that a function pauses after reading each chunk'),
  },
  sizes: ['caches'],
  layers: lambdaLayers,
  contract: { makeLambdaPublisher: ['publish'], makeLambdaWorker: ['open'] },
  requiredParts: ['on-demand'],
  parts: { 'on-demand': { loadsOnDemand: [] } },
  loadFollowsFaults: true,
  workload: imageWorkload,
  observer: (t) => new LambdaObserver(t),
  invariants: [completeImages, alarmsStopDeletion, imagesSurviveCollection],
  roles: {
    origin: {
      nodes: () => ['origin'],
      start(env, { layers, params: { rotateMs, maxReads }, report }) {
        layers.makeOrigin(env, { rotateMs, maxReads, report });
      },
      crashPoints: [AFTER_COPY],
      isSynchronous: true,
      restricts: notFrom(['worker'], ['upload', 'saveManifest', 'deleteImage']),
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
        serveJobs(env, ({ seed, dataChunks }: ImageJob, done) =>
          env.spawn('publish', async () => {
            await publisher.publish(imageOf(seed, dataChunks));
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
  clientsRestart: true,
  cluster: {
    assumes: ({ handler }) => ({ 'tasks are deterministic': handler !== 'nondeterministic' }),
    trustedDisks: { expendable: /^[wz]\d/, checksummed: /^[wz]\d/ },
    size: 'workers',
    groups: ({ caches }) => ({ zone: fleet('z', caches) }),
    delayLimits: () => ({ 'the timeout of a read from the caches': CACHE_TIMEOUT_MS }),
  },
  experiment: { counters: ['origin reads'] },
  timeouts: ({ rotateMs }) => ({ cache: CACHE_TIMEOUT_MS, rotation: rotateMs }),
  // The cache servers only speed reads up, so functions must start even without any of them.
  tolerates: ({ caches }) => [{ nodes: fleet('z', caches) }, ...anyOf(fleet('z', caches))],
  // Add targeted crashes of workers and cache servers. Purely random faults would rarely make a
  // function run twice, or destroy more than one stripe of a chunk.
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
        'Does publish() resolve only once the manifest is saved? The unmodified skeleton never ' +
          'saves it.',
        'Does the worker check that every chunk hashes to its name, including chunks from its ' +
          'local disk?',
        'Does the publisher upload the chunks again if the origin starts a new root before the ' +
          'manifest is saved?',
        'If the origin has deleted the root that a worker reads from, does the worker look up ' +
          "the image's current root?",
      ],
    },
    {
      checks: ['equal chunks are uploaded once'],
      guarantee: 'identical chunks get the same name, even in different images',
      source: "the system's handout",
      tests: [],
      questions: [
        "Is a chunk's encryption key derived only from the salt and the chunk's content?",
      ],
    },
    {
      checks: ['different salts give different chunks', "a manifest's chunk keys are encrypted"],
      guarantee:
        "images with different salts share no chunks, and only an image's owner can decrypt it",
      source: "the system's handout",
      tests: [],
      questions: [
        "Does a chunk's key depend on config.salt?",
        'Are the chunk keys in the manifest encrypted with config.ownerKey(image)?',
      ],
    },
    {
      checks: [
        'a worker loads only the chunks that are read',
        'a worker keeps the chunks that it has loaded',
      ],
      guarantee: 'a worker loads a chunk when a function first reads it, and not again',
      source: "the system's handout",
      tests: [],
      questions: [
        'Does open() load anything but the manifest?',
        'Does a worker write chunks from the zone and from the origin to env.disk?',
      ],
    },
    {
      checks: ['a slow cache server delays no read'],
      guarantee: 'a read from the zone needs only four of the five cache servers',
      source: "the system's handout",
      tests: [],
      questions: ['Does a worker ask for all five stripes at once, and use the first four?'],
    },
    {
      checks: [
        'the cache servers absorb a burst of cold starts',
        'chunks are erasure-coded in the zone',
      ],
      isEssential: true,
      guarantee:
        'a worker restores a cached chunk from any four of its five stripes, without the origin',
      source: "the system's handout",
      tests: [],
      questions: [
        'Does a worker store a chunk in the cache servers after reading it from the origin?',
        'Does each of five servers get a quarter of the chunk, or the parity of those quarters?',
      ],
    },
  ],
  figures: [fifthStripe],
  lessons: [coldStart, collection],
  views,
});
