/**
 * The scenarios that test reads, leases and elections. Most set up a rare situation in which real
 * Raft libraries have had bugs. In all of them, s0 is the first leader.
 */
import { z } from 'zod';
import {
  addTextClient,
  type ClientPlan,
  type DrawStream,
  drawClients,
  drawTexts,
  expectBoundedGrowth,
  expectClientsDone,
  fleet,
  healToLan,
  type Intent,
  type SystemScenario,
} from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import { type AdminRequest, MAX_DRIFT, type RaftEvent } from './contract.ts';
import type { RaftObserver } from './invariants.ts';
import type { RaftNodeLayers } from './reference.ts';
import { makeClient, type RaftParams, TIMEOUT_MS } from './workload.ts';

export type RaftScenario<P = RaftParams> = SystemScenario<
  P,
  RaftNodeLayers,
  RaftObserver,
  RaftEvent
>;

/** The time at which the faults of a scripted scenario start, in ms. */
export const START_MS = 300;
const REQUESTS = ['PreVote', 'RequestVote', 'AppendEntries', 'InstallSnapshot', 'Heartbeat'];
export const THREE_NODES = { nodes: 3, groups: 1, keys: 1, changes: 0 } as const;

export function administrator(
  id: string,
  op: AdminRequest['op'],
  server: string,
  atMs: number,
): ClientPlan {
  return { id, settings: {}, intents: [{ op, server, thinkMs: atMs }] };
}

/** Returns a client that reads once at the start, and appends once at `atMs`. */
export function lateWriter(id: string, atMs: number): ClientPlan {
  const intents: Intent[] = [
    { op: 'get', key: 'k0', thinkMs: atMs },
    { op: 'append', key: 'k0', thinkMs: 0 },
  ];
  return { id, settings: {}, intents };
}

/** Generates the plans of two clients: c0 keeps reading, and c1 keeps appending. */
function readerAndWriter(stream: DrawStream, reads: number = 250): ClientPlan[] {
  return drawClients(stream, 2, (random, i) => {
    const work = { keys: 1, operations: i === 0 ? reads : 40, thinkMs: i === 0 ? 10 : 40 };
    return drawTexts(random, [i === 0 ? 'get' : 'append'], work);
  });
}

/** Returns a partition that separates s0 and the reader from the other servers and the writer. */
function cutOffLeader(atMs: number): FaultAction {
  const groups = [
    ['s0', 'c0'],
    ['s1', 's2', 'c1'],
  ];
  return { id: 'leader cut off', kind: 'partition', groups, atMs };
}

const healAt2s: RaftScenario['run'] = (_, cluster) => cluster.healAndFinish(2000);

const failovers: RaftScenario = {
  name: 'raft-beyond/failovers',
  description: 'leaders crash, and reads reach each new leader before its first entry is committed',
  defaults: THREE_NODES,
  plan: (stream) => ({
    clients: readerAndWriter(stream),
    faults: [
      {
        id: 'slow commits',
        kind: 'delay',
        atMs: 0,
        types: ['AppendEntries.reply'],
        extraMs: [60, 60],
      },
      ...[0, 1, 2].map((i): FaultAction => {
        const atMs = START_MS + 900 * i + stream('crashes').below(100);
        const node = { select: 'leader' };
        return { id: `crash${i}`, kind: 'crash', node, atMs, untilMs: atMs + 700 };
      }),
    ],
  }),
  run: (_, cluster) => cluster.healAndFinish(3000),
};

const lateReplies: RaftScenario = {
  name: 'raft-beyond/late-replies',
  isGraded: false, // `raft-beyond/deposed-round-reads` covers it.
  description: 'a deposed leader keeps receiving replies to its old heartbeats',
  defaults: { ...THREE_NODES, reads: 'round' },
  plan: (stream) => ({
    clients: readerAndWriter(stream),
    faults: [
      {
        id: 'late',
        kind: 'delay',
        atMs: 100,
        to: 's0',
        types: ['Heartbeat.reply'],
        extraMs: [0, 1100],
        ppm: 700_000,
      },
      { id: 'requests', kind: 'cut', atMs: 800, between: ['s0', ['s1', 's2']], types: REQUESTS },
      { id: 'reader', kind: 'cut', atMs: 800, between: ['c0', ['s1', 's2']] },
      { id: 'writer', kind: 'cut', atMs: 800, between: ['c1', 's0'] },
    ],
  }),
  run: healAt2s,
};

const restartedVoter: RaftScenario = {
  name: 'raft-beyond/restarted-voter',
  isGraded: false, // `raft-beyond/deposed-lease-reads` covers it.
  description: "the leader's lease depends on one follower not voting, and that follower restarts",
  defaults: { ...THREE_NODES, reads: 'lease' },
  plan(stream) {
    const atMs = stream('restart').between(700, 1100);
    // No client writes before the restart, so that the log of the disconnected s1 stays up to date
    // and s1 can win an election.
    const [reader] = readerAndWriter(stream);
    return {
      clients: [reader!, lateWriter('c1', atMs)],
      faults: [
        { id: 'link', kind: 'cut', atMs: START_MS, between: ['s0', 's1'] },
        { id: 'restart', kind: 'crash', node: 's2', atMs, untilMs: atMs + 1 },
        cutOffLeader(atMs),
      ],
    };
  },
  run: healAt2s,
};

const transferUnheard: RaftScenario = {
  name: 'raft-beyond/transfer-unheard',
  isGraded: false, // `raft-beyond/deposed-server` covers it.
  description: 'a leader transfers its leadership, and does not hear that the transfer succeeded',
  defaults: { ...THREE_NODES, reads: 'lease' },
  plan: (stream) => ({
    clients: [
      readerAndWriter(stream)[0]!,
      lateWriter('c1', START_MS + 10),
      administrator('a0', 'transfer', 's1', START_MS + 1),
    ],
    faults: [{ id: 'deaf', kind: 'cut', atMs: START_MS, from: ['s1', 's2'], to: 's0' }],
  }),
  run: healAt2s,
};

const lateTransfer: RaftScenario = {
  name: 'raft-beyond/late-transfer',
  basedOn: transferUnheard.name,
  isGraded: true,
  description: 'the target of a transfer starts its election after the leader has given up on it',
  plan(stream, { electionMs }) {
    const lateMs = stream('delay').between(electionMs, 3 * electionMs);
    const atMs = START_MS + lateMs;
    return {
      clients: [
        readerAndWriter(stream)[0]!,
        lateWriter('c1', atMs + 10),
        administrator('a0', 'transfer', 's1', START_MS + 1),
      ],
      faults: [
        {
          id: 'late',
          kind: 'delay',
          atMs: START_MS,
          from: 's0',
          to: 's1',
          extraMs: [lateMs, lateMs],
        },
        { id: 'no second attempt', kind: 'cut', atMs: START_MS + 10, from: 'a0' },
        { id: 'deaf', kind: 'cut', atMs, from: ['s1', 's2'], to: 's0' },
      ],
    };
  },
};

/**
 * Returns a scenario's `run` function, which asserts that the clients finish their writes by a
 * deadline, while the faults are still active.
 */
function expectWriteBy(
  deadlineMs: (params: RaftParams) => number,
): NonNullable<RaftScenario['run']> {
  return async (t, cluster) => {
    const limitMs = deadlineMs(t.params);
    await t.expectDone(
      'a majority of voters that can communicate accepts writes',
      limitMs,
      t.clientsDone(),
      () => {
        return (
          'a majority of the voters can communicate, but a ' +
          `write is still pending at ${limitMs} ms`
        );
      },
    );
    await cluster.healAndFinish(t.now());
  };
}

const partialPartition: RaftScenario = {
  name: 'raft-beyond/partial-partition',
  description:
    "the leader can reach only one follower, and the other servers need that follower's vote to " +
    'elect a new leader',
  defaults: { ...THREE_NODES, nodes: 4, replicas: 4 },
  plan: () => ({
    clients: [lateWriter('c0', START_MS + 10)],
    faults: [{ id: 'links', kind: 'cut', atMs: START_MS, between: ['s0', ['s1', 's3']] }],
  }),
  // The deadline leaves time for the old leader to step down, and for a few split votes.
  run: expectWriteBy(({ electionMs }) => START_MS + 10 * electionMs),
};

/**
 * s0 has the longer log, and s2 has the higher term. s2 got that term by voting for s1, which has
 * since crashed.
 */
const stuckTerm: RaftScenario = {
  name: 'raft-beyond/stuck-term',
  description:
    'only two servers are running; one has the longer log, and the other has the higher term',
  defaults: THREE_NODES,
  plan() {
    const phase = { atMs: START_MS, untilMs: 1300 };
    return {
      clients: [lateWriter('c0', START_MS + 10)],
      faults: [
        { id: 's0 cut off', kind: 'cut', between: ['s0', ['s1', 's2']], ...phase },
        { id: 's1 wins', kind: 'cut', from: 's2', types: ['PreVote'], ...phase },
        { id: 's2 gets no entries', kind: 'cut', to: 's2', types: ['AppendEntries'], ...phase },
        { id: 's1 fails', kind: 'crash', node: 's1', atMs: 1290 },
      ],
    };
  },
  run: expectWriteBy(({ electionMs }) => 1300 + 10 * electionMs),
};

const returningFollower: RaftScenario = {
  name: 'raft-beyond/returning-follower',
  description: 'a follower returns from a long partition, and must not disrupt the leader',
  defaults: THREE_NODES,
  plan: () => ({
    faults: [
      { id: 'cut', kind: 'cut', atMs: START_MS, untilMs: 2500, between: ['s2', ['s0', 's1']] },
    ],
  }),
  async run(t, cluster) {
    const describeLeader = (): string => cluster.observer.describeLeader(0);
    await t.sleep(2400);
    const before = describeLeader();
    await cluster.healAndFinish(3500);
    t.expectInTime(
      'a reconnected follower does not depose the leader',
      describeLeader() === before,
      () => {
        return (
          `the leader was ${before}, but after the partitioned follower s2 reconnected, it is ` +
          describeLeader()
        );
      },
    );
  },
};

const OLD_LEADER_READS = 'reads sent to the old leader';

/**
 * The clocks drift by as much as leases must tolerate. A minority cannot hear the leader and keeps
 * asking for votes. The requests of s1 are held until the leader's followers stop ignoring
 * candidates, and a write reaches s1 right after them. A lease that is only slightly too long
 * therefore lets a client see a stale value.
 */
const leaseLimits: RaftScenario = {
  name: 'raft-beyond/lease-limits',
  description: 'a leader with a slow clock and late replies is cut off, while candidates wait',
  defaults: { ...THREE_NODES, nodes: 9, replicas: 9, reads: 'lease' },
  atLeast: { [OLD_LEADER_READS]: 1 },
  plan(stream, { nodes, electionMs }) {
    const random = stream('faults');
    const followers = fleet('s', nodes).slice(1);
    const waiting = followers.slice(0, (nodes - 1) >> 1);
    const loyal = followers.slice(waiting.length);
    const atMs = START_MS + random.between(2 * electionMs, 3 * electionMs);
    const lateMs = random.pick([0, 0, electionMs >> 1]);
    const driftPpm = MAX_DRIFT * 1_000_000;
    // By then, the election timeout after the last heartbeat has passed on the fast clocks.
    const electedAtMs = atMs + Math.ceil(electionMs / (1 + MAX_DRIFT));
    // The writer also starts with s0, and tries s1 when that call has timed out.
    const write = { op: 'append', key: 'k0', thinkMs: 0, atMs: electedAtMs - TIMEOUT_MS.min };
    // A client starts with s0. Before the first election, it would move on and stay elsewhere.
    const read = { op: 'get', key: 'k0', thinkMs: 3 };
    const reads = Array.from({ length: electionMs >> 1 }, () => read);
    const intents = [{ ...read, atMs: atMs + lateMs }, ...reads];
    const replies = { from: followers, to: 's0', extraMs: [lateMs, lateMs] } as const;
    return {
      profile: 'steady',
      clients: [
        { id: 'c0', settings: {}, intents },
        { id: 'c1', settings: {}, intents: [write] },
      ],
      faults: [
        { id: 'slow clock', kind: 'clock', node: 's0', atMs: 0, driftPpm: -driftPpm },
        { id: 'fast clocks', kind: 'clock', node: followers, atMs: 0, driftPpm },
        { id: 'candidates', kind: 'cut', atMs: START_MS, between: ['s0', waiting] },
        {
          id: 'held votes',
          kind: 'clog',
          atMs: START_MS,
          untilMs: electedAtMs,
          from: 's1',
          to: loyal,
        },
        { id: 'late replies', kind: 'delay', atMs: START_MS, ...replies },
        { id: 'leader cut off', kind: 'cut', atMs, from: 's0', to: [...followers, 'c1'] },
        { id: 'no news', kind: 'cut', atMs: atMs + lateMs, from: followers, to: 's0' },
      ],
    };
  },
  run(t, cluster) {
    t.world.network.tap(({ from, to, timeUs }) => {
      if (from === 'c0' && to === 's0' && timeUs > 1000 * START_MS) t.count(OLD_LEADER_READS);
    }, false);
    return cluster.healAndFinish(2000);
  },
};

const cheapReads: RaftScenario = {
  name: 'raft-beyond/cheap-reads',
  description: 'clients only read, so no server has anything to write to its disk',
  defaults: THREE_NODES,
  plan: () => ({ profile: 'steady', clients: [lateWriter('c0', 0)] }),
  async run(t, cluster) {
    const servers = fleet('s', t.params.nodes);
    const diskWrites = (): number => servers.reduce((sum, id) => sum + t.world.disk(id).version, 0);
    await t.sleep(t.params.warmUpMs + t.params.chaosMs);
    if (t.params.safetyOnly) return;
    t.heal();
    await expectBoundedGrowth(t, 'reads bypass the log', {
      size: 'the number of reads',
      sizes: [4, 44],
      // A log entry per read would cause a write on each server of a majority.
      costs: {
        writes: {
          name: 'the number of disk writes',
          kind: '# reads caused # disk writes',
          maxSlope: 1,
        },
      },
      async measure(length) {
        const before = diskWrites();
        const intents = Array.from({ length }, () => ({ op: 'get', key: 'k0', thinkMs: 0 }));
        const client = { id: `c${length}`, settings: {}, intents };
        addTextClient(t, client, (env) => makeClient(env, t.params));
        expectClientsDone(t, await t.inTime(t.params.convergeMs, t.clientsDone()));
        return { writes: diskWrites() - before };
      },
    });
    await cluster.healAndFinish();
  },
};

const slowClock: RaftScenario = {
  name: 'raft-beyond/slow-clock',
  description:
    'the clocks drift by 50% although leases allow for only 10%, so a partitioned leader serves ' +
    'stale reads',
  expect: 'violation',
  defaults: { ...THREE_NODES, reads: 'lease', electionMs: 1000 },
  // Disable the invariants, so that the run continues until a client sees the stale value.
  invariants: [],
  plan: (stream) => ({
    profile: 'steady',
    // By 1700 ms a new leader has been elected, but the old lease has not expired on s0's clock.
    clients: [readerAndWriter(stream, 400)[0]!, lateWriter('c1', 1680)],
    faults: [
      { id: 'slow clock', kind: 'clock', node: 's0', atMs: START_MS, driftPpm: -500_000 },
      { id: 'fast clocks', kind: 'clock', node: ['s1', 's2'], atMs: START_MS, driftPpm: 500_000 },
      { id: 'no split vote', kind: 'cut', atMs: START_MS, from: 's2', types: ['PreVote'] },
      cutOffLeader(START_MS),
    ],
  }),
  run: (_, cluster) => cluster.healAndFinish(2500),
};

export const scenarios: readonly RaftScenario[] = [
  {
    name: 'raft-beyond/chaos',
    description: 'random faults, while the members and leaders of two groups keep changing',
    atLeast: { 'under faults': 5, additions: 1, transfers: 1 },
    run: healToLan,
  },
  // `tolerates` describes the initial members, so they must not change.
  {
    name: 'raft-beyond/outage',
    params: {
      changes: z
        .literal(0)
        .default(0)
        .describe(
          'no membership changes, because the outage is planned for the first configuration',
        ),
    },
  },
  {
    name: 'raft-beyond/quiet',
    description: 'clients read and append without any faults or membership changes',
    defaults: { changes: 0 },
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'raft-beyond/many-groups',
    basedOn: 'raft-beyond/chaos',
    description: 'random faults, with 20 groups that share heartbeats and disk syncs',
    defaults: { groups: 20, keys: 20 },
  },
  failovers,
  lateReplies,
  restartedVoter,
  transferUnheard,
  lateTransfer,
  partialPartition,
  stuckTerm,
  returningFollower,
  leaseLimits,
  cheapReads,
  slowClock,
  {
    name: 'raft-beyond/slow-clock-round',
    basedOn: slowClock.name,
    description:
      'the clocks drift by 50%, but reads stay correct because they are confirmed by heartbeats ' +
      'instead of leases',
    expect: 'pass',
    defaults: { reads: 'round' },
  },
];
