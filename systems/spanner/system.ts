import { z } from 'zod';
import {
  anyMinority,
  countOutcomes,
  drawCrashes,
  expectLocksReleased,
  inEachGroup,
  minorityOf,
  type Pack,
  refuseLong,
  replicatedKinds,
  roles,
  settableMs,
} from '../../framework/authoring/index.ts';
import { trustsClockBound } from '../parts/clock-bound.ts';
import { raftDelayLimit } from '../parts/service.ts';
import { figure5Reads, zoneFailure } from './availability.ts';
import { bugs } from './bugs.ts';
import { connect, GIVE_UP_MS, REPEAT_MS, replicasOf, startReplica, universeOf } from './cluster.ts';
import { crashPoints } from './contract.ts';
import { figure5, leaderHard, uncertainty } from './figure.ts';
import { hints } from './hints.ts';
import { invariants, timestampOrder } from './invariants.ts';
import { commitWait } from './lesson.ts';
import { SpannerObserver } from './observer.ts';
import { spannerLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { spannerWorkload } from './workload.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

export const spanner: Pack = defineCourseSystem({
  name: 'spanner',
  file: 'systems/spanner/system.ts',
  isBuiltIn: true,
  title: 'Spanner',
  topic: 'Transactions',
  summary:
    'Transactions around the world are ordered by real time, because each commit waits out ' +
    'the known uncertainty of the clocks.',
  params: {
    groups: z
      .int()
      .min(1)
      .max(5)
      .default(2)
      .describe('number of replica groups over which the bank accounts are sharded'),
    replicas: z.int().min(1).max(7).default(3).describe('number of replicas per group'),
    leaseMs: settableMs(100, 1000, 'length of a leader lease'),
    giveUpMs: settableMs(
      100,
      GIVE_UP_MS,
      'time after which a leader aborts an unprepared transaction',
    ),
  },
  // The groups need most of `warmUpMs`, the time before faults start, to elect their first leaders.
  defaults: { operations: 15, thinkMs: 60, warmUpMs: 1000 },
  sizes: ['groups', 'replicas'],
  layers: spannerLayers,
  contract: { makeSpannerReplica: ['leaseEnd', 'lockedKeys'] },
  parts: { 'follower-reads': { hasFollowerReads: [] } },
  loadFollowsFaults: true,
  workload: spannerWorkload,
  world: { clocks: 'truetime' },
  observer(t) {
    refuseLong(t, 'leaseMs');
    return new SpannerObserver(t, universeOf(t.params));
  },
  invariants,
  checks: [timestampOrder],
  roles: { replica: { nodes: replicasOf, start: startReplica, crashPoints, isSynchronous: true } },
  client: (env, { t, observer }) => connect(env, t, observer),
  clientsRestart: true,
  cluster: {
    ...trustsClockBound('--clocks'),
    size: 'replicas',
    groups: (params) => universeOf(params).groups,
    roles: {
      leader: (_, { observer }) =>
        Object.keys(observer.universe.groups).flatMap((group) => observer.leaderOf(group) ?? []),
    },
    spares: (params) => Object.values(universeOf(params).groups).map(minorityOf),
    delayLimits: ({ giveUpMs, leaseMs, replicas }) => ({
      // A transaction reads its keys one by one, and then all its groups must prepare.
      giveUpMs: giveUpMs / 7,
      leaseMs: leaseMs / 3,
      ...raftDelayLimit(replicas),
    }),
  },
  experiment: { counters: ['commits', 'aborts'] },
  timeouts: ({ leaseMs, giveUpMs }) => ({
    lease: leaseMs,
    retransmit: REPEAT_MS,
    giveUp: giveUpMs,
  }),
  tolerates: (params) =>
    inEachGroup(Object.values(universeOf(params).groups).map((nodes) => anyMinority(nodes))),
  selectors: {
    'leader of g0': (_, { observer }) => observer.leaderOf('g0'),
    'leader of g1': (_, { observer }) => observer.leaderOf('g1'),
  },
  chaos: (stream, params) => ({
    profiles: ['lan', 'madsim'],
    // Clocks are wrong in every run, but never by more than their error bound.
    clocks: ['truetime', 'ntp'],
    kinds: { ...replicatedKinds, clock: 0 },
    faults: drawCrashes(stream, params, replicasOf(params), crashPoints, 3),
    aimed: [
      {
        name: 'leader',
        node: roles('leader of g0', 'leader of g1'),
        kinds: ['crash', 'pause', 'off'],
        counts: [0, 1, 2, 3],
        lastingMs: [20, 1500],
      },
    ],
  }),
  afterHealing: (t, { observer }) =>
    expectLocksReleased(t, () => observer.state(), 2 * Math.max(GIVE_UP_MS, t.params.giveUpMs)),
  count: (t, { observer }) => countOutcomes(t, observer.state()),
  scenarios,
  measurements: [leaderHard, uncertainty, zoneFailure],
  bugs,
  hints,
  figures: [figure5, figure5Reads],
  lessons: [commitWait],
  views,
});
