/** The Lambda-specific scenarios. `defineSystem` adds the standard ones. */
import {
  type ClientPlan,
  fleet,
  type Intent,
  type SystemParams,
  type SystemScenario,
} from '../../harness/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import type { LambdaObserver } from './invariants.ts';
import type { OriginEvent } from './origin.ts';
import { configOf, type LambdaLayers } from './reference.ts';
import { type ImageLoad, imageOf, publish, start } from './workload.ts';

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

export const scenarios: readonly LambdaScenario[] = [
  {
    name: 'lambda/chaos',
    // With 12 images, some are cached during the warm-up, and others still start cold during the
    // faults. Roots rotate slowly, because publishing must finish within one rotation, and takes
    // longer on a lossy network.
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
        kind: 'a chunk was uploaded again',
        message: `${uploads} chunks were uploaded, but the images have only 7 distinct chunks`,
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
    plan(stream, { workers }) {
      const random = stream('arrivals');
      const clients = fleet('c', workers).map((id, i) => {
        const cold = start(0, i, 100 + random.below(50));
        return clientOf(i === 0 ? [publish(0), cold] : [cold], id);
      });
      return { profile: 'steady', clients };
    },
    async run(t, cluster) {
      await cluster.audit();
      const { reads } = cluster.observer;
      // Allow two origin reads per chunk. A worker can miss in the cache just before another
      // worker's stripes arrive there, and then reads the same chunk from the origin.
      t.expectWithin('the cache servers absorb a burst of cold starts', reads <= 10, () => ({
        kind: 'too many reads reached the origin',
        message: `the origin read ${reads} chunks for an image of 5 chunks; the limit is 10`,
      }));
    },
  },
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
