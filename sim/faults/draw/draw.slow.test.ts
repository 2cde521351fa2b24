import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import {
  bridge,
  drawSwarm,
  halves,
  isolate,
  majoritiesRing,
  minority,
  rollingRestart,
  Streams,
  swizzleClog,
  World,
  type AimedFaults,
  type FaultAction,
  type Groups,
  type RecipeName,
  type SwarmOptions,
} from '../../index.ts';
import { drawIntensity } from './intensity.ts';

const nodes = ['a', 'b', 'c', 'd', 'e'];
const seeds = fc.nat(1_000_000).map(String);
const streamOf = (seed: string) => new Streams(seed).stream('draw');

/** Returns the nodes that `from` can reach under these groups. */
function reach(groups: Groups, from: string): string[] {
  return nodes.filter((to) => groups.some((group) => group.includes(from) && group.includes(to)));
}

describe('a partition', () => {
  const cases: [string, (seed: string) => Groups, sizes: readonly number[]][] = [
    ['in halves', (seed) => halves(streamOf(seed), nodes), [2, 3]],
    ['of one node', () => isolate('c', nodes), [1, 4]],
  ];
  test.each(cases)(
    '%s has groups of the expected sizes that cover all nodes',
    async (_, draw, sizes) => {
      await fc.assert(
        fc.property(seeds, (seed) => {
          const groups = draw(seed);
          expect(groups.map(({ length }) => length).toSorted((a, b) => a - b)).toEqual(sizes);
          expect(groups.flat().toSorted()).toEqual(nodes);
        }),
      );
    },
  );

  test('of a minority leaves a majority together', async () => {
    await fc.assert(
      fc.property(seeds, (seed) => {
        const [few = [], many = []] = minority(streamOf(seed), nodes);
        expect([few.length, many.length].map((n) => n > 2)).toEqual([false, true]);
        expect([...few, ...many].toSorted()).toEqual(nodes);
      }),
    );
  });

  test('as a ring shows every node a majority, and no two the same one', async () => {
    await fc.assert(
      fc.property(seeds, (seed) => {
        const groups = majoritiesRing(streamOf(seed), nodes);
        const seen = nodes.map((node) => reach(groups, node).join());
        expect(nodes.map((node) => reach(groups, node).length)).toEqual([3, 3, 3, 3, 3]);
        expect(new Set(seen).size).toBe(5);
      }),
    );
  });

  test('as a bridge leaves one node that reaches all others', async () => {
    await fc.assert(
      fc.property(seeds, (seed) => {
        const groups = bridge(streamOf(seed), nodes);
        const reached = nodes.map((node) => reach(groups, node).length).toSorted((a, b) => a - b);
        expect(reached).toEqual([3, 3, 3, 3, 5]);
      }),
    );
  });
});

const window = { fromMs: 100, untilMs: 1100 };

test('a rolling restart takes every node down once, one at a time', () => {
  const actions = rollingRestart('r', nodes, window);
  const times = actions.map(({ atMs, untilMs = 0 }) => [atMs, untilMs] as const);

  expect(actions.map(({ node }) => node)).toEqual(nodes);
  times.slice(1).forEach(([atMs], i) => expect(atMs).toBeGreaterThanOrEqual(times[i]![1]));
});

test('a swizzle-clog clogs half of the nodes in turn, and unclogs in random order', async () => {
  await fc.assert(
    fc.property(seeds, (seed) => {
      const actions = swizzleClog(streamOf(seed), 'z', nodes, window);
      const starts = actions.map(({ atMs }) => atMs);
      const ends = actions.map(({ untilMs = 0 }) => untilMs);

      expect(actions).toHaveLength(2);
      expect(Math.max(...starts)).toBeLessThan(Math.min(...ends));
      expect(new Set(starts).size).toBe(2);
      expect(new Set(ends).size).toBe(2);
    }),
  );
});

test('drawIntensity makes every doubling equally likely', () => {
  const random = streamOf('1');
  const drawn = Array.from({ length: 8000 }, () => drawIntensity(random, 1, 256));
  const doublings = Array.from(
    { length: 8 },
    (_, i) => drawn.filter((value) => value > 2 ** i && value <= 2 ** (i + 1)).length,
  );

  expect(Math.min(...drawn)).toBe(1);
  expect(Math.max(...drawn)).toBe(256);
  for (const count of doublings) expect(count).toBeGreaterThan(400);
});

const everything: readonly RecipeName[] = [
  ...(['crash', 'crash-all', 'rolling-restart', 'wipe', 'crash-point', 'pause', 'slow'] as const),
  ...(['halves', 'minority', 'isolate', 'ring', 'bridge', 'flapping', 'one-way', 'clog'] as const),
  ...(['swizzle-clog', 'loss', 'duplicate', 'delay', 'reorder', 'corrupt', 'capacity'] as const),
  ...(['bandwidth', 'clock', 'buggify', 'priorities', 'limp'] as const),
  ...(['disk-slow', 'disk-error', 'disk-full'] as const),
  ...(['bit-rot', 'misdirected-write', 'stale-read'] as const),
];
const options: SwarmOptions = {
  servers: ['a', 'b', 'c'],
  clients: ['d', 'e'],
  ...window,
  kinds: Object.fromEntries(everything.map((name) => [name, 2])),
};
const swarm = (seed: string, changed: Partial<SwarmOptions> = {}): FaultAction[] => {
  const streams = new Streams(seed);
  return drawSwarm((name) => streams.stream(name), { ...options, ...changed });
};

describe('drawSwarm', () => {
  test.each([
    ['many nodes', {}],
    ['two', { servers: ['a'], clients: ['b'] }],
    ['a server without clients', { servers: ['a'], clients: [] }],
  ])('always generates a valid plan: %s', async (_, changed) => {
    await fc.assert(
      fc.property(seeds, (seed) => {
        const world = new World(seed, { host: nodeHost() });
        for (const node of nodes) world.addNode(node, () => {});
        expect(() => world.inject(swarm(seed, changed))).not.toThrow();
      }),
      { numRuns: 200 },
    );
  });

  test('starts faults within the window, and generates every kind in some run', () => {
    const all = Array.from({ length: 200 }, (_, seed) => swarm(String(seed))).flat();

    for (const { atMs } of all) expect(atMs >= 100 && atMs <= 1100 + 3000).toBe(true);
    for (const name of everything) {
      expect(all.some(({ id }) => id.startsWith(`${name}0`))).toBe(true);
    }
  });

  test('draws each kind independently, so removing one leaves the others unchanged', async () => {
    await fc.assert(
      fc.property(seeds, fc.constantFrom(...everything), (seed, gone) => {
        const { [gone]: _, ...kinds } = options.kinds;
        const isOther = ({ id }: FaultAction): boolean => !new RegExp(`^${gone}\\d`).test(id);

        expect(swarm(seed, { kinds })).toEqual(swarm(seed).filter(isOther));
      }),
      { numRuns: 200 },
    );
  });

  test('enables each kind in half of the runs, except those listed in `always`', () => {
    const runs = Array.from({ length: 400 }, (_, seed) =>
      swarm(String(seed), { always: ['loss'] }),
    );
    const having = (name: RecipeName): number =>
      runs.filter((faults) => faults.some(({ id }) => id.startsWith(`${name}0`))).length;

    // A run gets 0, 1 or 2 faults of each enabled kind, so about two runs in three have a `loss`.
    expect(having('loss')).toBeGreaterThan(230);
    expect(having('delay')).toBeLessThan(170);
    expect(having('delay')).toBeGreaterThan(90);
  });

  test('generates targeted faults within their configured limits', () => {
    const aimed: AimedFaults = {
      name: 'owner',
      node: { oneOf: ['a', { select: 'owner' }] },
      peers: { someOf: ['b', 'c'] },
      counts: [0, 4],
      kinds: ['crash', 'crash-point', 'pause', 'deaf', 'mute', 'off', 'clog', 'delay', 'loss'],
      lastingMs: [20, 300],
    };
    const selectors = { owner: () => 'b' };
    const runs = Array.from({ length: 100 }, (_, seed) =>
      swarm(String(seed), { kinds: {}, aimed: [aimed] }),
    );

    expect(new Set(runs.map(({ length }) => length))).toEqual(new Set([0, 4]));
    expect(new Set(runs.flat().map(({ kind }) => kind))).toEqual(
      new Set(['crash', 'crash-point', 'pause', 'cut', 'clog', 'delay', 'loss']),
    );
    for (const { kind, atMs, untilMs } of runs.flat()) {
      if (kind === 'crash-point') continue;
      expect(atMs >= 100 && atMs < 1100).toBe(true);
      expect(untilMs! - atMs >= 20 && untilMs! - atMs <= 300).toBe(true);
    }
    for (const faults of runs) {
      const world = new World('1', { host: nodeHost(), selectors });
      for (const node of nodes) world.addNode(node, () => {});
      expect(() => world.inject(faults)).not.toThrow();
    }
  });

  test('stays within a budget that it would otherwise exceed', () => {
    const budget = { nodes: ['a', 'b', 'c'], most: 1 };
    const runs = Array.from({ length: 100 }, (_, seed) => String(seed));
    const free = runs.map((seed) => swarm(seed).length).reduce((a, b) => a + b);
    const bound = runs.map((seed) => swarm(seed, { budget }));

    expect(bound.flat().length).toBeLessThan(free);
    expect(bound.flat().some((action) => action.kind === 'crash' && action.wipe === true)).toBe(
      false,
    );
    expect(bound.flat().some(({ id }) => id.startsWith('crash-all'))).toBe(false);
    expect(bound.flat().some(({ id }) => id.startsWith('crash0'))).toBe(true);
  });
});

describe('heal with a core of nodes', () => {
  test('keeps the core running and pauses the other nodes forever', async () => {
    const faults: FaultAction[] = [
      { id: 'p', kind: 'partition', atMs: 0, groups: [['a', 'b'], ['c']] },
    ];
    const world = new World(1, { host: nodeHost(), plan: { faults } });
    const last: Record<string, number> = {};
    for (const id of ['a', 'b', 'c']) {
      world.addNode(id, async (env) => {
        env.serve({ ping: () => id });
        for (let i = 0; i < 100; i++) {
          await env.sleep(10);
          last[id] = env.now();
          if (id === 'a' && env.now() > 600)
            last['answers'] =
              (last['answers'] ?? 0) + Number((await env.call('b', 'ping', {})) === 'b');
        }
      });
    }
    world.addNode(
      't',
      async (env) => {
        await env.sleep(500);
        world.heal(['a', 'b']);
      },
      { isImmune: true },
    );
    await world.run();

    expect(last['c']).toBeLessThan(501);
    expect(last['a']).toBeGreaterThan(999);
    expect(last['answers']).toBeGreaterThan(10);
    expect(world.faultsInForce).toBe(0);
  });
});
