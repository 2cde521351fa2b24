import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type FaultAction } from '../index.ts';

/** Node a sends a message to node b every ms for 100 ms, and b writes it to disk. */
async function run(faults: readonly FaultAction[]): Promise<World> {
  const world = new World('idle', { host: nodeHost(), plan: { profile: 'steady', faults } });
  world.addNode('a', async (env) => {
    for (let i = 0; i < 100; i++) {
      env.send('b', 'm', i);
      await env.sleep(1);
    }
  });
  world.addNode('b', (env) => {
    env.receive({
      m: (i) => {
        try {
          env.disk.write('last', String(i));
        } catch {
          // Ignore the error, which is expected under a `disk-full` fault.
        }
      },
    });
  });
  await world.run({ untilMs: 200 });
  return world;
}

const during = { atMs: 10, untilMs: 50 };

/** Pairs of faults: one that affects something, and one that does not. */
const KINDS: Readonly<Record<string, readonly [hits: object, misses: object]>> = {
  'the type of a message': [
    { ...during, kind: 'cut', types: ['m'] },
    { ...during, kind: 'cut', types: ['M'] },
  ],
  'the way of a message': [
    { ...during, kind: 'loss', ppm: 1_000_000, from: 'a' },
    { ...during, kind: 'loss', ppm: 1_000_000, from: 'b' },
  ],
  'nodes that talk': [
    { ...during, kind: 'partition', groups: [['a'], ['b']] },
    { ...during, kind: 'partition', groups: [['a', 'b'], ['a']] },
  ],
  'a disk that is written': [
    { ...during, kind: 'disk-error', ppm: 1_000_000, node: 'b' },
    { ...during, kind: 'disk-error', ppm: 1_000_000, node: 'a' },
  ],
  'a time within the run': [
    { ...during, kind: 'crash', node: 'b' },
    { atMs: 300, untilMs: 400, kind: 'crash', node: 'b' },
  ],
};

test('a crash point is described by the one node that it has crashed', async () => {
  const point = { kind: 'crash-point', node: ['b', 'a'], atMs: 0, downMs: 1 } as const;
  const world = await run([
    { ...point, id: 'hits', call: 150 },
    { ...point, id: 'misses', call: 999 },
  ]);

  expect(['hits', 'misses'].map((id) => world.describedFault(id).text)).toEqual([
    'crash node a',
    'crash one of b a before its 999th call to env',
  ]);
});

test.each(Object.keys(KINDS))('a fault is reported as idle without %s', async (what) => {
  const [hits, misses] = KINDS[what]!;
  const faults = [
    { id: 'hits', ...hits },
    { id: 'misses', ...misses },
  ] as FaultAction[];
  const world = await run(faults);

  expect(world.idleFaults).toEqual(['misses']);
  expect(world.faultTimes).toEqual([{ fromUs: 10_000, untilUs: 50_000 }]);
});

test.for<[object, object]>([
  [{ kind: 'loss', ppm: 500_000 }, { ppm: 1 }],
  [{ kind: 'duplicate', ppm: 500_000 }, { ppm: 1 }],
  // The error of a drift remains, even if the node reads no clock while the fault lasts.
  [
    { kind: 'clock', node: 'b', driftPpm: 1000 },
    { driftPpm: 0, offsetMs: 5 },
  ],
  [
    { kind: 'pause', node: 'b' },
    { atMs: 150, untilMs: 160 },
  ],
  [
    { kind: 'slow', node: 'b', stepMs: [1, 1] },
    { atMs: 150, untilMs: 160 },
  ],
])('%j has an effect, but none with %j', async ([fault, change]) => {
  const hasEffect = async (fields: object): Promise<boolean> =>
    (await run([{ id: 'f', ...during, ...fields } as FaultAction])).hasFaultHadEffect('f');

  expect(await hasEffect(fault)).toBe(true);
  expect(await hasEffect({ ...fault, ...change })).toBe(false);
});
