/** The Memcache scenarios, other than the fault-injection scenarios that every system gets. */
import {
  expectPrompt,
  type Intent,
  type ScriptedSession,
  scriptedSessions,
  steadyRegions,
  type SystemScenario,
} from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import { type MemcacheParams, REPEAT_MS } from './deployment.ts';
import type { MemcacheObserver } from './observer.ts';
import type { MemcacheLayers } from './reference.ts';

export type MemcacheScenario = SystemScenario<MemcacheParams, MemcacheLayers, MemcacheObserver>;

/** The indexes of the clusters us-a, us-b and eu-a, assuming two clusters per region. */
const [US_A, US_B, EU_A] = [0, 1, 2];
const HERD_SIZE = 12;

export const ONE_DATABASE_READ_CHECK = 'concurrent misses of one key cause one database read';
export const CACHE_DOWN_CHECK = 'operations continue while a cache server is down';

export const read = (atMs: number, key: string = 'name'): Intent => ({ op: 'read', key, atMs });
export const write = (value: string, atMs: number, key: string = 'name'): Intent => ({
  op: 'write',
  key,
  value,
  atMs,
});

export function slowLink(from: string, to: string, ms: number, atMs = 0): FaultAction {
  return { id: `slow ${from}>${to}`, kind: 'delay', from, to, atMs, extraMs: [ms, ms] };
}

/** Returns the `plan` and `run` fields of a scenario with fixed client operations and faults. */
function scripted(
  faults: FaultAction[],
  ...sessions: ScriptedSession[]
): Pick<MemcacheScenario, 'plan' | 'run'> {
  return {
    plan: () => ({ ...steadyRegions, clients: scriptedSessions(...sessions), faults }),
    run: (_, cluster) => cluster.healAndFinish(),
  };
}

function restart(node: string, atMs: number): FaultAction {
  return { id: `restart ${node}`, kind: 'crash', node, atMs, untilMs: atMs + 10 };
}

/**
 * Returns the fields of a scenario in which web servers in a cold cluster write a key and then read
 * it. The write's delete request reaches the warm cluster with a delay of `lateMs`.
 */
function coldRead(
  lateMs: number,
  readAtMs: number,
  ...faults: FaultAction[]
): Pick<MemcacheScenario, 'plan' | 'run' | 'defaults'> {
  return {
    defaults: { regions: 1, coldCluster: true, chaosMs: lateMs + 1000 },
    ...scripted(
      [slowLink('us-daemon', 'us-a0', lateMs, 50), ...faults],
      [US_A, write('Ann', 10), read(30)],
      [US_B, write('Bob', 100)],
      [US_B, read(readAtMs)],
    ),
  };
}

export const scenarios: readonly MemcacheScenario[] = [
  {
    name: 'memcache/quiet',
    description: 'web servers read and write without faults; counts cache hits and stale reads',
    atLeast: { 'reads from the cache': 1, 'confirmed deletes': 20 },
    plan: () => steadyRegions,
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'memcache/stale-set',
    description:
      'a slow reader fetches a value, and tries to cache it after it has been overwritten',
    defaults: { regions: 1, clusters: 1 },
    ...scripted(
      [slowLink('us-db', 'c1', 200)],
      [US_A, write('Ann', 10), write('Bob', 100), read(400)],
      [US_A, read(50)],
    ),
  },
  {
    name: 'memcache/old-token',
    description:
      "a slow reader's set request arrives after the cache has restarted and issued a new lease " +
      'token',
    defaults: { regions: 1, clusters: 1 },
    ...scripted(
      [slowLink('us-db', 'c1', 200), slowLink('us-db', 'c2', 200), restart('us-a0', 150)],
      [US_A, write('Ann', 10), write('Bob', 100)],
      [US_A, read(50)],
      [US_A, read(200)],
    ),
  },
  {
    name: 'memcache/herd',
    description: 'many web servers miss one key at once, and only one may query the database',
    defaults: { regions: 1, clusters: 1 },
    ...scripted(
      [],
      ...Array.from({ length: HERD_SIZE }, () => [US_A, read(10), read(500)] as const),
    ),
    async run(t, { observer }) {
      await t.clientsDone();
      t.expectWithin(ONE_DATABASE_READ_CHECK, observer.selects.length <= 1, () => ({
        subject: { request: 'select' },
        message:
          `${HERD_SIZE} web servers read one key, and caused ` +
          `${observer.selects.length} database reads`,
        kind: 'thundering herd',
      }));
    },
  },
  {
    name: 'memcache/lagging-replica',
    description: 'web servers in Europe read while their database is 500 ms behind the master',
    ...scripted(
      [slowLink('us-db', 'eu-db', 500)],
      [US_A, write('Ann', 100)],
      [EU_A, read(300)],
      [EU_A, write('Paris', 100, 'city'), read(0, 'city')],
    ),
  },
  {
    name: 'memcache/one-marker',
    description:
      'with one remote marker per key, as in the paper, replicating the first of two writes ' +
      'removes the marker that the second write still needs',
    expect: 'violation',
    layers: { markerOf: ({ key }) => key },
    ...scripted(
      [slowLink('us-db', 'eu-db', 500)],
      [EU_A, write('Ann', 100)],
      [EU_A, write('Bob', 400), read(900)],
    ),
  },
  {
    name: 'memcache/daemon-crash',
    description: 'the invalidation daemon crashes after it has sent a delete to only one cluster',
    defaults: { regions: 1 },
    ...scripted(
      [
        {
          id: 'crash',
          kind: 'crash-point',
          node: 'us-daemon',
          point: 'daemon:after-one-cluster',
          nth: 1,
          atMs: 0,
          downMs: 100,
        },
      ],
      [US_A, write('Ann', 100)],
      [US_B, read(10)],
    ),
  },
  {
    name: 'memcache/lost-delete',
    description:
      'one cluster confirms a delete, the delete to the other cluster is lost, and then the ' +
      'invalidation daemon crashes',
    defaults: { regions: 1 },
    ...scripted(
      [
        { id: 'cut', kind: 'cut', from: 'us-daemon', to: 'us-b0', atMs: 50, untilMs: 250 },
        restart('us-daemon', 250),
      ],
      [US_A, write('Ann', 100)],
      [US_B, read(10)],
    ),
  },
  {
    name: 'memcache/buffered-delete',
    description: 'a cache server is cut off during two writes, and gets their deletes afterwards',
    defaults: { regions: 1 },
    ...scripted(
      [{ id: 'cut', kind: 'cut', between: ['us-b0'], atMs: 50, untilMs: 600 }],
      [US_A, write('Ann', 100), write('Bob', 200)],
      [US_B, read(10)],
    ),
  },
  {
    name: 'memcache/cold-cluster',
    description:
      'a cold cluster must not copy a just-deleted key from a warm cluster that has not received ' +
      'the delete yet',
    ...coldRead(500, 200),
  },
  {
    name: 'memcache/cold-restart',
    description:
      'a cold cache restarts just after a key was deleted, while the warm cluster still has the ' +
      'old value',
    ...coldRead(500, 200, restart('us-b0', 150)),
  },
  {
    name: 'memcache/cold-writer',
    description:
      'a web server in a cold cluster reads its own write, while the warm cluster still has the ' +
      'old value',
    defaults: { regions: 1, coldCluster: true },
    ...scripted(
      [slowLink('us-daemon', 'us-a0', 500, 50)],
      [US_A, write('Ann', 10), read(30)],
      [US_B, write('Bob', 100), read(200)],
    ),
  },
  {
    name: 'memcache/late-delete',
    description:
      'a delete reaches the warm cluster more than holdOffMs late, so the cold cluster copies ' +
      'the old value and keeps it forever',
    expect: 'violation',
    ...coldRead(2800, 2300),
  },
  {
    name: 'memcache/warm-up',
    description: 'a cold cluster fills itself from a warm one, while web servers write at random',
    defaults: { regions: 1, coldCluster: true, holdOffMs: 100, keys: 12, operations: 60 },
    atLeast: { 'reads from the warm cluster': 1 },
    plan: () => ({ ...steadyRegions, faults: [slowLink('us-daemon', 'us-a0', 50)] }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'memcache/gutter',
    description: 'a cache server is down, and reads continue through the spare (gutter) cache',
    defaults: { regions: 1, clusters: 1, chaosMs: 4000 },
    atLeast: { 'reads from the gutter': 1 },
    plan: () => ({
      ...steadyRegions,
      faults: [{ id: 'down', kind: 'crash', node: 'us-a0', atMs: 50 }],
    }),
    async run(t, cluster) {
      await t.sleep(t.params.chaosMs);
      expectPrompt(t, CACHE_DOWN_CHECK, 3 * REPEAT_MS + t.params.tokenIntervalMs);
      await cluster.healAndFinish();
    },
  },
];
