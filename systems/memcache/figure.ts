import { z } from 'zod';
import { defineScenario, type Figure, type Scenario } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { TokenIgnoringCache } from './bugs.ts';
import type { WebServerConfig } from './contract.ts';
import { Database } from './database.ts';
import { memcacheLayers } from './reference.ts';

/**
 * The time that a reader needs to fill the cache after a miss, in ms (w in the figure's formula).
 * The reader spends all of this time waiting for the database.
 */
const FILL_MS = 20;
/** The shortest time between two lease tokens for one key, as in the paper (§3.2.1). */
const TOKEN_INTERVAL_MS = 10_000;
/** The time at which the measurement starts, which is after the first fill of the empty cache. */
const FROM_MS = 250;

function configWith(tokenIntervalMs: number): WebServerConfig {
  const region = {
    database: 'db',
    markerServer: undefined,
    gutter: 'gutter',
    clusters: [['cache']],
  };
  const times = { tokenIntervalMs, holdOffMs: 2000, repeatMs: 1000 };
  return { regions: [region], region: 0, cluster: 0, warmCluster: undefined, ...times };
}

export const hotKey: Scenario = defineScenario({
  name: 'memcache/hot-key',
  description: 'measures the database reads of one hot key that is written once per second',
  once: true,
  layers: memcacheLayers,
  params: z.object({
    readsPerS: z
      .int()
      .min(1)
      .max(5000)
      .default(100)
      .describe('number of reads of the hot key per second'),
    leases: z
      .boolean()
      .default(true)
      .describe(
        'use leases; if false, every reader that misses queries the database and fills the cache',
      ),
  }),
  plan: () => ({
    profile: 'steady',
    network: { latencyUs: [1, 1] },
    faults: [
      {
        id: 'query',
        kind: 'delay',
        from: 'db',
        to: 'reader',
        atMs: 0,
        extraMs: [FILL_MS, FILL_MS],
      },
    ],
  }),
  setup(t) {
    const { readsPerS, leases } = t.params;
    const config = configWith(leases ? TOKEN_INTERVAL_MS : 0);
    const spanMs = 2000;
    const seen = { selects: 0, longestReadMs: 0, spanMs };
    const onSelect = (): void => void (seen.selects += Number(t.now() >= FROM_MS));
    t.addNode('db', (env) => void new Database(env, config, { onEntry: () => {}, onSelect }));
    t.addNode('cache', (env) => {
      return void (leases
        ? t.layers(env).makeCacheServer(env, config)
        : new TokenIgnoringCache(env, config));
    });
    t.addNode('writer', async (env) => {
      const server = t.layers(env).makeWebServer(env, config);
      await env.sleep(500.1);
      for (let n = 0; ; n++) await Promise.all([server.write('hot', `v${n}`), env.sleep(1000)]);
    });
    const timeRead = async (env: Env, read: () => Promise<unknown>): Promise<void> => {
      const startMs = env.monotonic();
      await read();
      seen.longestReadMs = Math.max(seen.longestReadMs, env.monotonic() - startMs);
    };
    t.addNode('reader', (env) => {
      const server = t.layers(env).makeWebServer(env, config);
      const arrive = (): Promise<void> => {
        env.setTimer(1000 / readsPerS, arrive);
        return timeRead(env, () => server.read('hot'));
      };
      env.setTimer(0, arrive);
    });
    return seen;
  },
  async run(t, seen) {
    await t.sleep(FROM_MS + seen.spanMs);
    t.count('database reads/s', (1000 * seen.selects) / seen.spanMs);
    t.count('longest read, ms', Math.round(seen.longestReadMs));
  },
});

export const herdFigure: Figure = {
  name: 'herd',
  title: 'Database reads of a hot key, with one write per second',
  takeaway:
    'Without leases, every client that misses a hot key reads the database, and with leases ' +
    'only one client does.',
  source:
    'Derived from Nishtala et al., NSDI 2013, §3.2.1. Without leases, each write causes 1 + Rw ' +
    'database reads, where R is the read rate and w is the time to fill the cache. With leases, ' +
    'each write causes one database read, at any read rate',
  kind: 'formula',
  brokenBy: 'MC7',
  scenario: hotKey.name,
  measure: 'database reads/s',
  axes: { x: 'reads/s', y: 'database reads/s' },
  vary: 'readsPerS',
  runs: 1,
  curves: [
    {
      name: 'with leases',
      set: { leases: true },
      tolerance: 0,
      points: [100, 1000, 5000].map((rate) => [rate, 1]),
    },
    {
      name: 'without leases',
      set: { leases: false },
      tolerance: 0.05,
      points: [100, 1000, 2500, 5000].map((rate) => [rate, 1 + (rate * FILL_MS) / 1000]),
    },
  ],
};
