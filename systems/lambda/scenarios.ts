/** The Lambda-specific scenarios. `defineSystem` adds the standard ones. */
import {
  type ClientPlan,
  expectBoundedGrowth,
  fleet,
  type Intent,
  jobClient,
  type SystemParams,
  type SystemScenario,
  Traffic,
} from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import type { Stripe } from './contract.ts';
import { deletedImage } from './deleted-image.ts';
import type { LambdaObserver } from './invariants.ts';
import { AFTER_COPY, type OriginEvent } from './origin.ts';
import { CACHE_TIMEOUT_MS, configOf, type LambdaLayers } from './reference.ts';
import { BASE_CHUNKS, type ImageJob, type ImageLoad, imageOf, publish, start } from './workload.ts';

type LambdaParams = SystemParams<
  Readonly<Record<'caches' | 'rotateMs' | 'maxReads' | 'readPauseMs', number>>,
  ImageLoad
>;

type LambdaScenario = SystemScenario<LambdaParams, LambdaLayers, LambdaObserver, OriginEvent>;

/** The extra delay of a slow cache server, in ms. It is too short to make a worker time out. */
const SLOW_MS = 40;
const NO_ROTATION = { rotateMs: 3_600_000 };

function clientOf(intents: readonly Intent[], id = 'c0'): ClientPlan {
  return { id, settings: {}, intents };
}

/**
 * Returns a plan in which one client runs `intents` in order, with constant network latency and the
 * given faults.
 */
function script(
  intents: readonly Intent[],
  ...faults: FaultAction[]
): NonNullable<LambdaScenario['plan']> {
  return () => ({ profile: 'steady', clients: [clientOf(intents)], faults });
}

/**
 * Plans a run that fills the zone's cache by starting an image on w0, and then starts the image on
 * w1. The cache servers in `from` are slow throughout.
 */
function withSlowCaches(...from: string[]): NonNullable<LambdaScenario['plan']> {
  const slow = { id: 'slow', kind: 'delay', atMs: 0, from, extraMs: [SLOW_MS, SLOW_MS] } as const;
  return script([publish(0), start(0, 0), start(0, 1, 100)], slow);
}

/** Plans a run in which every worker starts a new image, at a random time within `spanMs`. */
function burstWithin(spanMs: number): NonNullable<LambdaScenario['plan']> {
  return (stream, { workers }) => {
    const random = stream('arrivals');
    const clients = fleet('c', workers).map((id, i) => {
      const cold = start(0, i, 100 + random.below(spanMs));
      return clientOf(i === 0 ? [publish(0), cold] : [cold], id);
    });
    return { profile: 'steady', clients };
  };
}

/**
 * Counts the requests for chunks that reach the origin. A worker can miss in the zone while another
 * worker's read of the same chunk is in flight, so only later requests count against the caches.
 */
const runBurst: LambdaScenario['run'] = async (t, cluster) => {
  const traffic = new Traffic(t, { type: 'getChunk' });
  await cluster.audit();
  const firstUs = new Map<string, number>();
  const late = traffic.messages().filter(({ value, timeUs }) => {
    const { name } = value as { name: string };
    firstUs.set(name, firstUs.get(name) ?? timeUs);
    return timeUs - firstUs.get(name)! > 2000 * CACHE_TIMEOUT_MS;
  });
  t.count('origin requests', traffic.messages().length);
  const check = 'the cache servers absorb a burst of cold starts';
  t.expectWithin(check, late.length <= BASE_CHUNKS, () => ({
    subject: { name: (late.at(-1)!.value as { name: string }).name },
    kind: 'too many reads reached the origin',
    message:
      `${late.length} requests reached the origin more than ${2 * CACHE_TIMEOUT_MS} ms after the ` +
      `first request for the same chunk; the limit is ${BASE_CHUNKS}`,
  }));
};

/** The length of a ciphertext; see `Crypto.seal`. */
const SEALED_LENGTH = 16;

/** Returns the size of a stripe. An element that is not a byte counts with the bytes it needs. */
function bytesIn(stripe: Stripe | undefined): number {
  const sizes = [stripe ?? []]
    .flat()
    .map((element) =>
      Number.isInteger(element) && element >= 0
        ? Math.ceil(element.toString(16).length / 2)
        : JSON.stringify(element ?? null).length,
    );
  return sizes.reduce((sum, size) => sum + size, 0);
}

export const scenarios: readonly LambdaScenario[] = [
  {
    name: 'lambda/chaos',
    // With 12 images, some are cached during the warm-up, and others still start cold during the
    // faults. Roots rotate slowly, because a rotation makes the publisher start again, and
    // publishing takes longer on a lossy network.
    defaults: { images: 12, thinkMs: 300, rotateMs: 1000, warmUpMs: 1000, chaosMs: 3000 },
    atLeast: {
      'under faults': 5,
      'functions started': 3,
      'origin reads': 3,
      'deleted roots': 1,
      'repeated tasks': 1,
      'rebuilt objects': 1,
    },
  },
  {
    name: 'lambda/quiet',
    description: 'clients publish images and start functions without any faults',
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'lambda/shared-base',
    description:
      'two images share base chunks, and one is published again; each chunk is uploaded once',
    defaults: NO_ROTATION,
    plan: script([publish(0), publish(1, 10), publish(0, 10), start(1, 0)]),
    async run(t, cluster) {
      await cluster.audit();
      const { uploads } = cluster.observer;
      t.expectWithin('equal chunks are uploaded once', uploads <= 7, () => ({
        subject: { request: 'upload' },
        kind: 'a chunk was uploaded again',
        message: `${uploads} chunks were uploaded, but the images have only 7 distinct chunks`,
      }));
    },
  },
  {
    name: 'lambda/repeated-chunks',
    description: 'images repeat chunks within and between files, and each chunk is uploaded once',
    defaults: NO_ROTATION,
    plan: script([]),
    async run(t, { observer }) {
      const random = t.world.streams.stream('images');
      const contents = fleet('chunk ', 8);
      const images = fleet('random', 3).map((name) => ({
        name,
        files: fleet('/file', 2).map((path) => ({
          path,
          chunks: fleet('', 3).map(() => random.pick(contents)),
        })),
      }));
      t.addClient('publisher2', async (env) => {
        const publisher = t
          .layers(env)
          .makeLambdaPublisher(env, configOf(t.params, observer.crypto));
        for (const image of images) await publisher.publish(image);
      });
      await t.clientsDone();
      const { size } = new Set(
        images.flatMap(({ files }) => files.flatMap(({ chunks }) => chunks)),
      );
      t.expectWithin('equal chunks are uploaded once', observer.uploads <= size, () => ({
        subject: { request: 'upload' },
        kind: 'a chunk was uploaded again',
        message: `${observer.uploads} chunks were uploaded, but only ${size} are distinct`,
      }));
    },
  },
  {
    name: 'lambda/two-salts',
    description:
      'two images with common content but different salts must not share any stored chunk',
    defaults: NO_ROTATION,
    atLeast: { 'saved manifests': 2 },
    plan: script([publish(0), start(0, 0)]),
    async run(t, cluster) {
      const { crypto, manifests } = cluster.observer;
      const config = { ...configOf(t.params, crypto), salt: 'zone 2' };
      t.addClient('publisher2', (env) =>
        t.layers(env).makeLambdaPublisher(env, config).publish(imageOf(1)),
      );
      await cluster.audit();
      const [first = [], second = []] = [...manifests.values()].map(({ names }) => names);
      const shared = first.filter((name) => second.includes(name));
      t.expect('different salts give different chunks', shared.length === 0, () => ({
        kind: "a chunk's key does not depend on the salt",
        message: `two images with different salts share these chunks: ${shared.join(', ')}`,
      }));
      for (const [image, { keys }] of manifests) {
        const isSealed = crypto.hasCiphertext(config.ownerKey(image), JSON.stringify({ keys }));
        t.expect("a manifest's chunk keys are encrypted", isSealed, () => ({
          kind: "the chunk keys are not encrypted with the owner's key",
          message:
            `the chunk keys in the manifest of ${image} are not encrypted with the key of the ` +
            "image's owner",
        }));
      }
    },
  },
  {
    name: 'lambda/retry',
    description:
      "a worker and all caches crash before a function's reply arrives, so the function reruns",
    defaults: NO_ROTATION,
    atLeast: { 'repeated tasks': 1, 'rebuilt objects': 25 },
    plan(stream, params) {
      const node = ['w0', ...fleet('z', params.caches)];
      return script(
        [publish(0), start(0, 0)],
        { id: 'no reply', kind: 'cut', from: 'w0', to: 'c0', atMs: 0, untilMs: 300 },
        { id: 'lost', kind: 'crash', wipe: true, node, atMs: 300, untilMs: 310 },
      )(stream, params);
    },
  },
  {
    name: 'lambda/throwing',
    description:
      "a function's handler throws, and the client must get an error that names the handler",
    defaults: { handler: 'throwing' },
    atLeast: { 'failed jobs': 1 },
    plan: script([publish(0), start(0, 0)]),
  },
  {
    name: 'lambda/nondeterministic',
    basedOn: 'lambda/retry',
    description: 'a handler draws random numbers, so a retry returns a different result',
    expect: 'violation',
    defaults: { handler: 'nondeterministic' },
    atLeast: {},
  },
  {
    name: 'lambda/burst',
    description:
      'many workers start a new image at once, and the caches must keep most reads off the origin',
    defaults: { ...NO_ROTATION, workers: 50, caches: 20 },
    atLeast: { 'functions started': 50 },
    plan: burstWithin(500),
    run: runBurst,
  },
  {
    name: 'lambda/cold-burst',
    basedOn: 'lambda/burst',
    description: 'all workers start a new image before the caches have it, so they ask the origin',
    isGraded: false,
    plan: burstWithin(1),
  },
  {
    name: 'lambda/lost-cache',
    description: 'one of five cache servers fails, and the other four must restore every chunk',
    defaults: { ...NO_ROTATION, caches: 5 },
    plan(stream, params, turn = 0) {
      const node = `z${turn % params.caches}`;
      // A server that has restarted reports a miss at once, whereas one that is down is silent.
      const end = Math.floor(turn / params.caches) % 2 === 0 ? { untilMs: 2001 } : {};
      const intents = [publish(0), start(0, 0), start(0, 1, 2000)];
      return script(intents, { id: 'lost', kind: 'crash', node, atMs: 2000, ...end })(
        stream,
        params,
      );
    },
    async run(t, cluster) {
      const traffic = new Traffic(t, { type: ['getChunk', 'putStripe'] });
      await cluster.audit();
      const check = 'chunks are erasure-coded in the zone';
      const misses = traffic.messages({ type: 'getChunk', from: 'w1' }).length;
      t.expectWithin(check, misses === 0, () => ({
        subject: { node: 'w1', request: 'getChunk' },
        kind: 'one lost cache server causes misses',
        message: `w1 asked the origin for ${misses} chunks, although four cache servers are up`,
      }));
      for (const { value } of traffic.messages({ type: 'putStripe' })) {
        const length = bytesIn((value as { stripe?: Stripe }).stripe);
        t.expectWithin(check, length < SEALED_LENGTH, () => ({
          subject: { request: 'putStripe' },
          kind: 'a stripe is as large as its chunk',
          message: `a stripe has ${length} bytes, and its whole chunk has ${SEALED_LENGTH}`,
        }));
      }
    },
  },
  {
    name: 'lambda/warm-start',
    description: 'two workers start an image twice, and must not load its chunks again',
    defaults: NO_ROTATION,
    plan: script([publish(0), start(0, 0), start(0, 1, 100), start(0, 0, 2000), start(0, 1)]),
    async run(t, cluster) {
      const traffic = new Traffic(t, { type: ['getChunk', 'getStripe'], sinceMs: 2000 });
      await cluster.audit();
      const { length } = traffic.messages();
      t.expectWithin('a worker keeps the chunks that it has loaded', length === 0, () => ({
        subject: { request: ['getChunk', 'getStripe'] },
        message: `the workers sent ${length} requests for chunks that they had loaded before`,
      }));
    },
  },
  {
    name: 'lambda/random-reads',
    basedOn: 'lambda/chaos',
    description: 'random faults, while functions read chunks concurrently and in any order',
    defaults: { dataChunks: 4, reads: 6, images: 4, clients: 3, operations: 12 },
    atLeast: { 'functions started': 3 },
  },
  {
    name: 'lambda/sparse',
    description: 'an image grows, but the chunks that are loaded for six reads must not',
    part: 'on-demand',
    defaults: NO_ROTATION,
    plan: script([]),
    run: (t) =>
      expectBoundedGrowth(t, 'a worker loads only the chunks that are read', {
        size: 'the number of chunks in a file',
        sizes: [20, 140],
        costs: {
          loaded: {
            name: 'the number of chunks that a worker loads',
            kind: 'a worker loaded chunks that no function read',
            maxSlope: 0.2,
          },
        },
        async measure(dataChunks) {
          await t.clientsDone();
          const traffic = new Traffic(t, { type: 'getChunk' });
          t.addClient(`c${dataChunks}`, async (env) => {
            const positions = Array.from({ length: 6 }, () => env.random.below(dataChunks));
            for (const [program, node] of [
              ['publish', 'publisher'],
              ['start', 'w0'],
            ] as const) {
              const id = `${program} ${dataChunks}`;
              const job: ImageJob = {
                id,
                program,
                seed: dataChunks,
                width: 1,
                dataChunks,
                positions,
              };
              await t.record(env, job, () => jobClient(env, node)(job));
            }
          });
          await t.clientsDone();
          // Wait for any loads that continue in the background.
          await t.sleep(2000);
          const names = traffic.messages().map(({ value }) => (value as { name: string }).name);
          return { loaded: new Set(names).size };
        },
      }),
  },
  {
    name: 'lambda/idle-function',
    description: 'a function pauses between its reads for so long that their root is deleted',
    defaults: { readPauseMs: 2000 },
    atLeast: { 'deleted roots': 1 },
    plan: script([publish(0), start(0, 0)]),
  },
  {
    name: 'lambda/interrupted-collection',
    description: 'the origin crashes while it copies images to a new root, and none may be lost',
    atLeast: { crashes: 1, 'deleted roots': 1, 'functions started': 2 },
    plan(stream, params, turn = 0) {
      // Copying the two images takes nine steps: seven chunks and two manifests.
      const crash = { node: 'origin', point: AFTER_COPY, nth: 1 + (turn % 8), downMs: 20 };
      const intents = [publish(0), publish(1), start(0, 0, 6 * params.rotateMs), start(1, 1)];
      return script(intents, { id: 'crash', kind: 'crash-point', atMs: 0, ...crash })(
        stream,
        params,
      );
    },
  },
  deletedImage,
  {
    name: 'lambda/bad-disks',
    description:
      "the workers' disks flip bits and misdirect writes, and all caches restart at once",
    atLeast: { 'functions started': 3 },
    plan(_, { workers, caches }) {
      const damage = { atMs: 0, node: fleet('w', workers), ppm: 300_000 };
      return {
        faults: [
          { id: 'rot', kind: 'bit-rot', ...damage },
          { id: 'misdirect', kind: 'misdirected-write', ...damage },
          { id: 'flush', kind: 'crash', node: fleet('z', caches), atMs: 700, untilMs: 720 },
        ],
      };
    },
  },
  {
    name: 'lambda/root-change',
    description:
      "the origin starts a new root after an image's chunks are uploaded, but before its manifest",
    atLeast: { 'functions started': 1 },
    plan: script([publish(0), start(0, 0, 2000)], {
      id: 'hold the manifest',
      kind: 'clog',
      from: 'publisher',
      types: ['saveManifest'],
      atMs: 0,
      untilMs: 500,
    }),
  },
  {
    name: 'lambda/late-reader',
    description: 'a slow function reads its chunks from a root that has already expired',
    // Not graded, because a correct worker that prefetches chunks never reads the expired root.
    isGraded: false,
    defaults: { readPauseMs: 450 },
    atLeast: { alarms: 1 },
    plan: script([publish(0), start(0, 0)]),
  },
  {
    name: 'lambda/slow-cache',
    description: 'one of five cache servers is slow, and must not delay any read',
    defaults: { ...NO_ROTATION, caches: 5 },
    plan: withSlowCaches('z0'),
    async run(t, cluster) {
      await cluster.audit();
      const last = t.history.lines.at(-1);
      const tookMs = last === undefined ? 0 : (last.completedUs! - last.invokedUs) / 1000;
      t.expectWithin('a slow cache server delays no read', tookMs < SLOW_MS, () => ({
        subject: { client: last!.client, event: last!.event! },
        kind: 'a read waited for a slow cache server',
        message: `a function start from the cache took ${tookMs} ms; the limit is ${SLOW_MS} ms`,
      }));
    },
  },
  {
    name: 'lambda/two-slow-caches',
    basedOn: 'lambda/slow-cache',
    description: 'two of five cache servers are slow, which one parity stripe cannot hide',
    expect: 'violation',
    plan: withSlowCaches('z0', 'z1'),
  },
  {
    name: 'lambda/rotten-origin',
    description: "the origin's only copy of a chunk is damaged, so the function cannot read it",
    expect: 'violation',
    defaults: NO_ROTATION,
    plan: script([publish(0), start(0, 0, 100)], {
      id: 'rot',
      kind: 'bit-rot',
      node: 'origin',
      atMs: 50,
      ppm: 1_000_000,
    }),
  },
];
