/** The GFS-specific scenarios. `defineSystem` adds the standard ones. */
import {
  chaosProbes,
  type ClientLoad,
  expectPrompt,
  fileWorkload,
  fleet,
  recordsAreAtTheirOffsets,
  recordsAreUnique,
  seen,
  type SystemParams,
  type SystemScenario,
} from '../../framework/authoring/index.ts';
import { oneRunIn } from '../../framework/definitions/judge/probes.ts';
import type { FaultAction } from '../../sim/index.ts';
import type { GfsEvent } from './contract.ts';
import type { GfsObserver } from './invariants.ts';
import { type GfsLayers, settingsOf } from './reference.ts';

type GfsParams = SystemParams<
  Readonly<Record<'chunkservers' | 'racks' | 'leaseMs' | 'retryMs' | 'locationCacheMs', number>>,
  ClientLoad
>;
export type GfsScenario = SystemScenario<GfsParams, GfsLayers, GfsObserver, GfsEvent>;

export const appendsOnly: NonNullable<GfsScenario['clientSide']> = {
  workload: fileWorkload(['append', 'append', 'read']),
  client: (env, { layers, params }) => layers.makeGfsClient(env, settingsOf(params)),
};

/** With three chunkservers, each has a replica of every chunk, and s0 is the first primary. */
const onThreeServers = { defaults: { chunkservers: 3 }, clientSide: appendsOnly };

export const RESUME_CHECK = 'appends resume soon after a replica is lost';

export const scenarios: readonly GfsScenario[] = [
  {
    name: 'gfs/chaos',
    atLeast: { 'under faults': 5, 'chunk versions': 4 },
    probes: [
      ...chaosProbes,
      { name: 'a crash point was reached', within: oneRunIn(8), seen: seen.crashPoint },
    ],
  },
  {
    name: 'gfs/quiet',
    description: 'clients append, write and read without any faults',
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'gfs/failed-append',
    description:
      'the primary cannot reach one secondary for a while, so appends fail and are retried',
    ...onThreeServers,
    plan: () => ({
      profile: 'steady',
      faults: [{ id: 'cut', kind: 'cut', from: 's0', to: 's2', atMs: 0, untilMs: 500 }],
    }),
  },
  {
    name: 'gfs/stale-replica',
    description: 'a chunkserver is down during mutations, and restarts with stale replicas',
    ...onThreeServers,
    plan: () => ({ faults: [{ id: 'away', kind: 'crash', node: 's2', atMs: 40, untilMs: 1000 }] }),
  },
  {
    name: 'gfs/slow-primary',
    description: "a primary's mutations reach a secondary after the primary's lease has expired",
    ...onThreeServers,
    plan: () => ({
      faults: [
        {
          id: 'late',
          kind: 'delay',
          from: 's0',
          to: 's2',
          extraMs: [300, 700],
          atMs: 30,
          untilMs: 1000,
        },
      ],
    }),
  },
  {
    name: 'gfs/one-left',
    description: 'two of three chunkservers crash permanently, and appends must resume soon',
    ...onThreeServers,
    atLeast: { crashes: 2 },
    plan(stream, { chunkservers }) {
      const [, ...node] = stream('survivor').shuffle(fleet('s', chunkservers));
      return { profile: 'steady', faults: [{ id: 'all but one', kind: 'crash', node, atMs: 150 }] };
    },
    async run(t, cluster) {
      await cluster.audit();
      expectPrompt(t, 'appends continue with one replica', 2 * t.params.leaseMs + 2000);
    },
  },
  {
    name: 'gfs/re-replication',
    description: 'chunkservers lose their disks one by one, and the master restores the replicas',
    atLeast: { crashes: 4 },
    plan: (_, { chunkservers, leaseMs }) => ({
      faults: fleet('s', chunkservers).map((node, i) => {
        const atMs = 200 + i * (4 * leaseMs + 1000);
        return { id: `wipe ${node}`, kind: 'crash', wipe: true, node, atMs, untilMs: atMs + 50 };
      }),
    }),
    run: (t, cluster) =>
      cluster.healAndFinish(t.params.chunkservers * (4 * t.params.leaseMs + 1000)),
  },
  {
    name: 'gfs/slow-copy',
    description:
      'a re-replication request is duplicated, and the second copy arrives after new mutations',
    ...onThreeServers,
    defaults: { chunkservers: 3, clients: 4, operations: 15, thinkMs: 0 },
    atLeast: { crashes: 4, 'chunk versions': 10 },
    plan(_, { chunkservers }) {
      const wipes = [100, 500, 900, 1300].map((atMs): FaultAction => {
        return {
          id: `wipe${atMs}`,
          kind: 'crash',
          wipe: true,
          node: 's2',
          atMs,
          untilMs: atMs + 5,
        };
      });
      const toNewReplica = { to: 's2', atMs: 0, ppm: 1_000_000 };
      const from = fleet('s', chunkservers);
      return {
        profile: 'steady',
        faults: [
          ...wipes,
          { id: 'twice', kind: 'duplicate', ...toNewReplica, types: ['copy'], laterMs: [30, 120] },
          { id: 'slow', kind: 'delay', ...toNewReplica, from, extraMs: [50, 55], ppm: 400_000 },
        ],
      };
    },
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'gfs/lost-disk',
    description: 'a chunkserver loses its disk, while late heartbeats still list its replicas',
    ...onThreeServers,
    atLeast: { crashes: 1, 'chunk versions': 4 },
    plan: () => ({
      profile: 'steady',
      faults: [
        { id: 'wipe', kind: 'crash', wipe: true, node: 's2', atMs: 130, untilMs: 135 },
        {
          id: 'late',
          kind: 'delay',
          from: 's2',
          types: ['heartbeat'],
          extraMs: [200, 200],
          atMs: 100,
        },
      ],
    }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'gfs/lost-replica',
    description:
      'a primary or a secondary, whose clock may drift, loses its disk; appends must resume soon',
    ...onThreeServers,
    defaults: { chunkservers: 3, operations: 8, chaosMs: 6000 },
    atLeast: { crashes: 1 },
    plan(stream, { chunkservers }, turn = 0) {
      const node = turn % 3 === 2 ? stream('victim').pick(fleet('s', chunkservers)) : 's0';
      const driftPpm = turn % 2 === 0 ? 100_000 : stream('drift').between(-100_000, 100_000);
      const atMs = stream('time').between(60, 120);
      return {
        profile: 'steady',
        faults: [
          { id: 'drift', kind: 'clock', node, driftPpm, atMs: 0 },
          { id: 'wipe', kind: 'crash', wipe: true, node, atMs, untilMs: atMs + 5 },
        ],
      };
    },
    async run(t, cluster) {
      await t.inTime(t.params.chaosMs, t.clientsDone());
      expectPrompt(t, RESUME_CHECK, 4 * t.params.leaseMs + 2000);
      await cluster.healAndFinish(t.now());
    },
  },
  {
    name: 'gfs/bit-rot',
    description: "one chunkserver's disk flips bits, which the checksums must detect",
    defaults: { chunkservers: 3 },
    isGraded: false,
    probes: [{ name: 'a checksum did not match', within: oneRunIn(2) }],
    plan: () => ({ faults: [{ id: 'rot', kind: 'bit-rot', node: 's1', ppm: 200_000, atMs: 50 }] }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'gfs/stale-read',
    description:
      'a reader has cached the location of a replica that is then cut off from the master, and ' +
      'misses a record that was appended since',
    ...onThreeServers,
    defaults: { chunkservers: 3, locationCacheMs: 5000 },
    expect: 'violation',
    plan() {
      const append = { op: 'append', path: '/log0', thinkMs: 200 };
      const read = { op: 'read', path: '/log0', replica: 2, thinkMs: 1400 };
      return {
        profile: 'steady',
        clients: [
          { id: 'c0', settings: {}, intents: [append, append] },
          {
            id: 'c1',
            settings: {},
            intents: [{ op: 'stat', path: '/log0', thinkMs: 100 }, read, read],
          },
        ],
        faults: [{ id: 'cut', kind: 'cut', between: ['s2', ['master', 's0', 's1']], atMs: 150 }],
      };
    },
    run: (t) => t.clientsDone(),
  },
  {
    name: 'gfs/exactly-once',
    basedOn: 'gfs/failed-append',
    description: 'checks that each record is stored exactly once, which GFS does not guarantee',
    expect: 'violation',
    checks: [recordsAreAtTheirOffsets, recordsAreUnique],
  },
  {
    name: 'gfs/all-replicas-lost',
    description: 'all replicas lose their disks at once, so reads can never finish',
    ...onThreeServers,
    expect: 'violation',
    plan: (_, { chunkservers }) => ({
      faults: [
        {
          id: 'wipe',
          kind: 'crash',
          wipe: true,
          node: fleet('s', chunkservers),
          atMs: 200,
          untilMs: 250,
        },
      ],
    }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
];
