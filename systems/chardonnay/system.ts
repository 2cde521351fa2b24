import { z } from 'zod';
import {
  anyMinority,
  bankWorkload,
  countOutcomes,
  drawCrashes,
  type EventInvariant,
  fleet,
  inEachGroup,
  minorityOf,
  type Pack,
  roles,
  settableMs,
} from '../../framework/authoring/index.ts';
import { raftDelayLimit } from '../parts/service.ts';
import { bugs } from './bugs.ts';
import {
  connect,
  layoutOf,
  REPEAT_MS,
  replicasOf,
  startReplica,
  startSnapshotReader,
  startStore,
} from './cluster.ts';
import { type ChardonnayEvent, clientCrashPoints, rangeCrashPoints } from './contract.ts';
import { hotKey, runTwice } from './figure.ts';
import { generalTransactions } from './general.ts';
import { hints } from './hints.ts';
import { wholeEpochs } from './lesson.ts';
import { ChardonnayObserver, snapshotsAreWhole } from './observer.ts';
import { chardonnayLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { serveEpochs } from './services.ts';
import { snapshotsShowEpochs } from './snapshot-check.ts';
import { views } from './view.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

const READS_WAIT = 'a read that must be up to date waits for the next epoch';

const GIVE_UP_MS = 1000;
/** The number of snapshots that the checks can afford in a long experiment. */
const MAX_SNAPSHOTS = 10_000;

export const chardonnay: Pack = defineCourseSystem({
  name: 'chardonnay',
  file: 'systems/chardonnay/system.ts',
  isBuiltIn: true,
  title: 'Chardonnay',
  topic: 'Transactions',
  summary:
    'Readers get consistent snapshots without special clocks, because each transaction reads ' +
    'a slowly advancing counter while it holds its locks.',
  params: {
    ranges: z
      .int()
      .min(1)
      .max(5)
      .default(2)
      .describe('number of ranges (shards) across which the accounts are partitioned'),
    replicas: z.int().min(1).max(7).default(3).describe('number of replicas per range'),
    epochMs: settableMs(1, 10, 'length of an epoch'),
    diskMs: settableMs(0, 2, 'time to read a key that is not cached'),
    leaseEpochs: z.int().min(20).max(1000).default(50).describe('length of a lease, in epochs'),
    giveUpMs: settableMs(
      50,
      GIVE_UP_MS,
      'time after which a range assumes that a client has failed',
    ),
    readsSnapshots: z
      .boolean()
      .default(false)
      .describe(
        "serve read-only transactions from the previous epoch's snapshot, which may be stale",
      ),
    hasObserver: z.boolean().default(true).describe('add a node that keeps reading snapshots'),
    snapshotPauseMs: settableMs(1, 3, 'pause between two snapshots of the node `observer`'),
  },
  defaults: { operations: 15, thinkMs: 60, warmUpMs: 500 },
  sizes: ['ranges', 'replicas'],
  layers: chardonnayLayers,
  contract: {
    makeRangeServer: ['loggedLease', 'isRaftLeader', 'lockedKeys'],
    makeChardonnayClient: ['transact', 'readSnapshot'],
  },
  parts: { 'dry-run': { hasDryRun: [] }, 'general-transactions': { hasGeneralTransactions: [] } },
  loadFollowsFaults: true,
  workload: bankWorkload(),
  observer: ({ params }) => new ChardonnayObserver(layoutOf(params)),
  invariants: [] as EventInvariant<ChardonnayEvent, ChardonnayObserver>[],
  checks: [snapshotsAreWhole, snapshotsShowEpochs],
  roles: {
    epochs: {
      nodes: (params) => layoutOf(params).epochs,
      start: (env, { observer, params, t }) =>
        serveEpochs(env, observer.layout.epochs, params.epochMs, (epoch) =>
          observer.onEpoch(epoch, t.world.kernel.now),
        ),
      isSynchronous: true,
      restricts: {
        ask: ({ content: { op } }) =>
          op === 'next' ? 'only the epoch service starts a new epoch' : undefined,
      },
    },
    store: { nodes: (params) => layoutOf(params).stores, start: startStore, isSynchronous: true },
    range: {
      nodes: replicasOf,
      start: startReplica,
      crashPoints: rangeCrashPoints,
      isSynchronous: true,
    },
    observer: {
      nodes: ({ hasObserver }) => (hasObserver ? ['observer'] : []),
      start: startSnapshotReader,
      isSynchronous: true,
    },
  },
  client: (env, context) => connect(env, context, context.params.readsSnapshots),
  clientsRestart: true,
  cluster: {
    assumes: ({ readsSnapshots }) => ({ [READS_WAIT]: !readsSnapshots }),
    protects: { [READS_WAIT]: { safety: ['the transactions are strictly serializable'] } },
    size: 'replicas',
    servers: replicasOf,
    groups: (params) => layoutOf(params).ranges,
    roles: {
      leader: (_, { observer }) =>
        Object.keys(observer.layout.ranges).flatMap((range) => observer.leaderOf(range) ?? []),
    },
    spares: (params) => Object.values(layoutOf(params).ranges).map(minorityOf),
    delayLimits: ({ giveUpMs, leaseEpochs, epochMs, replicas }) => ({
      // A client locks its keys one by one, reads the epoch, and only then prepares.
      giveUpMs: giveUpMs / 6,
      // A renewal starts after half of the lease, and takes two round trips.
      leaseEpochs: (leaseEpochs * epochMs) / 4,
      ...raftDelayLimit(replicas),
    }),
  },
  experiment: {
    paramsFor: (timeMs, { snapshotPauseMs }) => ({
      // `chardonnay/chaos` shortens this timeout to provoke aborts.
      giveUpMs: GIVE_UP_MS,
      snapshotPauseMs: Math.max(snapshotPauseMs, Math.ceil(timeMs / MAX_SNAPSHOTS)),
    }),
    counters: ['commits', 'aborts'],
  },
  timeouts: ({ leaseEpochs, epochMs, giveUpMs }) => ({
    lease: leaseEpochs * epochMs,
    giveUp: giveUpMs,
    retransmit: REPEAT_MS,
  }),
  tolerates: (params) =>
    inEachGroup(Object.values(layoutOf(params).ranges).map((nodes) => anyMinority(nodes))),
  selectors: {
    'leader of r0': (_, { observer }) => observer.leaderOf('r0'),
    'leader of r1': (_, { observer }) => observer.leaderOf('r1'),
  },
  chaos(stream, params) {
    const [servers, services] = [replicasOf(params), ['epochs', 'store']];
    const coordinating = [...servers, ...fleet('c', params.clients)];
    const points = [...rangeCrashPoints, ...clientCrashPoints];
    const lastingMs = [20, 1500] as const;
    const leader = { name: 'leader', node: roles('leader of r0', 'leader of r1'), lastingMs };
    const service = { name: 'service', node: { oneOf: services }, lastingMs };
    return {
      profiles: ['lan', 'madsim'],
      clocks: ['perfect', 'ntp'],
      servers,
      others: services,
      faults: drawCrashes(stream, params, coordinating, points, 4),
      aimed: [
        { ...leader, kinds: ['crash', 'pause', 'off'], counts: [0, 2, 3, 4] },
        { ...service, kinds: ['crash'], counts: [0, 1, 1, 2] },
      ],
    };
  },
  count(t, { observer }) {
    countOutcomes(t, observer.state());
    t.count('snapshots', observer.snapshots.length);
  },
  scenarios: [...scenarios, generalTransactions],
  measurements: [hotKey],
  // This check trusts the reported versions. `snapshotsShowEpochs` needs only the results.
  advice: [snapshotsAreWhole.name],
  bugs,
  hints,
  figures: [runTwice],
  lessons: [wholeEpochs],
  views,
});
