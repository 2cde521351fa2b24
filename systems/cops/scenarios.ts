/** The COPS-specific scenarios. `defineSystem` adds the standard ones, such as `cops/chaos`. */
import {
  type ClientLoad,
  expectPrompt,
  fleet,
  type Intent,
  regionNames,
  satisfiesLevel,
  scriptedSessions,
  steadyRegions,
  type SystemParams,
  type SystemScenario,
} from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import { OneRoundClient } from './bugs.ts';
import type { CopsLayers } from './reference.ts';

export type CopsParams = SystemParams<
  {
    readonly datacenters: number;
    readonly servers: number;
    readonly transactions: boolean;
    readonly transTimeMs: number;
  },
  ClientLoad
>;

export type CopsScenario = SystemScenario<CopsParams, CopsLayers, undefined>;

/** Returns the servers of each datacenter: `us0`, `us1`, ..., then `eu0`, ... */
export function datacentersOf({ datacenters, servers }: CopsParams): string[][] {
  return regionNames.slice(0, datacenters).map((region) => fleet(region, servers));
}

/** Returns the servers of each datacenter together with its clients. */
export function sitesOf(params: CopsParams): string[][] {
  return datacentersOf(params).map((servers, site) => [
    ...servers,
    ...fleet('c', params.clients).filter((_, i) => i % params.datacenters === site),
  ]);
}

const [US, EU, AP] = [0, 1, 2];
/**
 * The latency limit for a local operation, in ms. It is less than the round trip between any two
 * datacenters.
 */
export const LOCAL_MS = 80;

// With two servers, server 0 stores `photo`, `acl` and `tag`, and server 1 stores `album`.
export const get = (key: string, atMs: number = 0): Intent => ({ op: 'read', key, atMs });
export const put = (key: string, value: string, atMs: number = 0): Intent => ({
  op: 'write',
  key,
  value,
  atMs,
});

export function slowLink(from: string, to: string, ms: number): FaultAction {
  return { id: `slow ${from}>${to}`, kind: 'delay', from, to, atMs: 0, extraMs: [ms, ms] };
}

const healAtEnd: Pick<CopsScenario, 'run'> = { run: (_, cluster) => cluster.healAndFinish() };

export const scenarios: readonly CopsScenario[] = [
  {
    name: 'cops/without-transactions',
    basedOn: 'cops/chaos',
    description: 'random faults, with plain COPS, which tracks only the nearest dependencies',
    defaults: { transactions: false },
  },
  {
    name: 'cops/cut-off',
    description:
      'the datacenters are cut off from each other, and each must still serve its clients quickly',
    defaults: { chaosMs: 4000 },
    plan(_, params) {
      const groups = sitesOf(params);
      return { ...steadyRegions, faults: [{ id: 'cut', kind: 'partition', atMs: 0, groups }] };
    },
    async run(t, cluster) {
      await t.inTime(t.params.chaosMs, t.clientsDone());
      expectPrompt(t, 'operations are local', LOCAL_MS);
      await cluster.healAndFinish(t.now());
    },
  },
  {
    name: 'cops/album',
    description: 'an album entry reaches Europe before the photo that it refers to',
    defaults: { datacenters: 2 },
    plan: () => ({
      ...steadyRegions,
      clients: scriptedSessions(
        [US, put('photo', 'cat.jpg', 10)],
        [US, get('photo', 30), put('album', 'see cat')],
        [EU, get('album', 200), get('photo')],
      ),
      faults: [slowLink('us0', 'eu0', 400)],
    }),
    ...healAtEnd,
  },
  {
    name: 'cops/concurrent-puts',
    description:
      'a write is delayed by its dependency, and a concurrent put of the same key overtakes it',
    plan: () => ({
      ...steadyRegions,
      clients: scriptedSessions(
        [US, put('photo', 'cat.jpg', 10), put('album', 'see cat')],
        // The context must keep both versions that these reads return.
        [EU, get('album', 100), get('album', 200), put('tag', 'cute')],
        [EU, put('album', 'cleared', 150)],
        [AP, get('tag', 500), get('photo')],
      ),
      faults: [slowLink('us0', 'ap0', 1000)],
    }),
    ...healAtEnd,
  },
  {
    name: 'cops/clock-skew',
    description: 'a client overwrites a value from a server whose clock is 100 ms ahead',
    plan: () => ({
      ...steadyRegions,
      clients: scriptedSessions(
        [US, put('photo', 'cat.jpg', 10)],
        [EU, get('photo', 70), put('photo', 'dog.jpg'), get('photo')],
      ),
      faults: [{ id: 'ahead', kind: 'clock', node: 'us0', offsetMs: 100, atMs: 0 }],
    }),
    ...healAtEnd,
  },
  {
    name: 'cops/access-list',
    description: 'an access list and an album change while a slow get transaction reads both',
    defaults: { datacenters: 2, chaosMs: 3000 },
    plan: () => ({
      ...steadyRegions,
      clients: scriptedSessions(
        [
          US,
          put('acl', 'public', 10),
          put('acl', 'friends', 150),
          get('acl', 900),
          put('album', 'private'),
          put('album', 'cleaned', 1500),
          put('acl', 'everyone'),
        ],
        [US, { op: 'snapshot', keys: ['acl', 'album'], atMs: 100 }],
      ),
      faults: [slowLink('c1', 'us1', 1000), slowLink('us1', 'c1', 1000)],
    }),
    ...healAtEnd,
  },
  {
    name: 'cops/restarted-clock',
    description:
      'a server restarts and immediately accepts a put, while a slow get transaction is running',
    defaults: { datacenters: 2, chaosMs: 8000 },
    plan: () => ({
      ...steadyRegions,
      // The puts to `album` advance the global checkpoint beyond every version stored on us0. us0
      // restarts more than `transTimeMs` later. By that time, clients drop all dependencies on
      // versions below that checkpoint.
      clients: scriptedSessions(
        [US, put('acl', 'public', 10), ...fleet('draft', 4).map((draft) => put('album', draft))],
        [US, { op: 'snapshot', keys: ['acl', 'album'], atMs: 6000 }],
        [US, get('acl', 6200), put('acl', 'friends'), put('album', 'private')],
      ),
      faults: [
        slowLink('c1', 'us1', 1000),
        { id: 'restart', kind: 'crash', node: 'us0', atMs: 6100, untilMs: 6150 },
        {
          id: 'no announcements',
          kind: 'cut',
          from: ['us1', 'eu0', 'eu1'],
          to: 'us0',
          atMs: 6100,
          untilMs: 6300,
        },
      ],
    }),
    ...healAtEnd,
  },
  {
    name: 'cops/single-gets',
    basedOn: 'cops/access-list',
    description: 'two separate gets return the old access list together with the new album',
    expect: 'violation',
    layers: { makeCopsClient: (...args) => new OneRoundClient(...args) },
  },
  {
    name: 'cops/not-linearizable',
    basedOn: 'cops/album',
    description: 'a get in Europe misses a put that has completed in the US',
    expect: 'violation',
    checks: [satisfiesLevel(() => 'linearizable')],
  },
];
