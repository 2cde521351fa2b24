import { z } from 'zod';
import type { Figure, Tester } from '../../framework/authoring/index.ts';
import type { RaftScenario } from './scenarios.ts';
import { makeAdministrator, makeClient, type RaftParams } from './workload.ts';

/** The time by which all Raft groups should have a leader and a committed entry, in ms. */
const SETTLED_MS = 1000;

/** Counts the messages of idle groups for one second. */
export const idle: RaftScenario = {
  name: 'raft-beyond/idle',
  description: 'counts the heartbeats and replies that idle groups send per second',
  once: true,
  defaults: { changes: 0, heartbeatMs: 100, electionMs: 500 },
  plan: () => ({ profile: 'steady', clients: [] }),
  async run(t) {
    const { counters } = t.world.network;
    await t.sleep(SETTLED_MS);
    const before = counters.calls;
    await t.sleep(1000);
    // `counters.calls` counts RPCs. No message is lost here, so each RPC is a request and a reply.
    t.count('messages/s', 2 * (counters.calls - before));
  },
};

const GROUPS = [5, 10, 100, 1000];

export const heartbeats: Figure = {
  name: 'heartbeats',
  title: 'Messages per second of idle Raft groups, with three replicas each on five nodes',
  takeaway:
    'Idle groups flood the network with heartbeats, unless the groups on each pair of nodes ' +
    'share one.',
  source:
    'with H seconds between heartbeats, G groups of r replicas send 2G(r - 1)/H messages per ' +
    'second; with shared heartbeats they send 2P/H, where P is the number of ordered node pairs ' +
    'that exchange heartbeats',
  kind: 'formula',
  brokenBy: 'RB9',
  scenario: idle.name,
  measure: 'messages/s',
  axes: { x: 'groups', y: 'messages/s' },
  vary: 'groups',
  runs: 1,
  curves: [
    {
      name: 'shared heartbeats',
      set: {},
      tolerance: 0,
      // Each ordered pair of nodes that exchanges heartbeats costs 20 messages per second. Five
      // groups use 10 such pairs, and ten or more groups use all 20.
      points: GROUPS.map((groups) => [groups, groups < 10 ? 200 : 400]),
    },
    {
      name: 'one heartbeat per group',
      set: { sharesHeartbeats: false },
      tolerance: 0,
      points: GROUPS.map((groups) => [groups, 40 * groups]),
    },
  ],
};

function longestOperationMs({ history }: Tester<unknown, unknown>): number {
  return Math.max(...history.lines.map((line) => line.completedUs! - line.invokedUs)) / 1000;
}

/**
 * A fourth server joins a group and needs `catchUpMs` to receive the log. One of the three original
 * servers crashes just after the join starts.
 */
export const joining: RaftScenario<RaftParams & { readonly catchUpMs?: number }> = {
  name: 'raft-beyond/joining',
  description: 'measures the longest time without writes while a fourth server joins',
  once: true,
  params: {
    catchUpMs: z
      .int()
      .min(0)
      .max(2000)
      .default(600)
      .describe('how long the joining server, s3, takes to receive the log, in ms'),
  },
  defaults: { nodes: 4, groups: 1, changes: 0 },
  checks: [],
  plan: (_, { catchUpMs = 0 }) => ({
    profile: 'steady',
    clients: [],
    faults: [
      {
        id: 'catch-up',
        kind: 'clog',
        to: 's3',
        types: ['AppendEntries', 'InstallSnapshot'],
        atMs: 0,
        untilMs: 200 + catchUpMs,
      },
      { id: 'crash', kind: 'crash', node: 's2', atMs: 202 },
    ],
  }),
  async run(t) {
    t.addClient('a0', async (env) => {
      await env.sleep(200);
      await makeAdministrator(t, env)({ group: 0, op: 'add', server: 's3' });
    });
    t.addClient('c0', async (env) => {
      const client = makeClient(env, t.params);
      while (env.now() < 3000) {
        await t.record(env, { op: 'append', key: 'k0', value: '' }, () => client.append!('k0', ''));
        await env.sleep(5);
      }
    });
    await t.clientsDone();
    t.count('ms without writes', longestOperationMs(t));
  },
};

const CATCH_UP_MS = [400, 800, 1600];

export const learners: Figure = {
  name: 'learners',
  title: 'Time without writes when a fourth server joins and one of the other three fails',
  takeaway:
    'A new server that votes at once can block writes until it has caught up, but one that ' +
    'first catches up as a learner does not.',
  source:
    'the situation of Figure 4.4 (a) in Ongaro, 2014. If the new server votes immediately, ' +
    'writes stop until it has caught up. If it first joins as a learner, they stop for at most ' +
    'one election timeout',
  kind: 'bound',
  brokenBy: 'RB10',
  scenario: joining.name,
  measure: 'ms without writes',
  axes: { x: 'time to catch up (ms)', y: 'time without writes (ms)' },
  vary: 'catchUpMs',
  runs: 1,
  curves: [
    {
      name: 'learner first',
      set: {},
      tolerance: [1, 0],
      points: CATCH_UP_MS.map((ms) => [ms, 300]),
    },
    {
      name: 'voter at once',
      set: { usesLearners: false },
      tolerance: 0.1,
      points: CATCH_UP_MS.map((ms) => [ms, ms]),
    },
  ],
};

/**
 * Pass/fail versions of the two measurements in this file, so that `faultlab grade` checks that
 * heartbeats are shared and that a joining server does not block writes.
 */
export const costs: readonly RaftScenario[] = [
  {
    name: 'raft-beyond/idle-cost',
    basedOn: idle.name,
    description:
      '100 idle groups must share heartbeats, sending at most one per pair of nodes in each ' +
      'interval',
    defaults: { groups: 100 },
    async run(t) {
      const { nodes, heartbeatMs } = t.params;
      const { counters } = t.world.network;
      await t.sleep(5 * SETTLED_MS);
      const before = counters.messages;
      await t.sleep(10 * heartbeatMs);
      // Allow 11 heartbeats per ordered pair of nodes, because a window of 10 intervals can contain
      // 11. Double that, because an implementation may send its replies as separate messages.
      const limit = 2 * 11 * nodes * (nodes - 1);
      const sent = counters.messages - before;
      const allowed = `the limit is ${limit}`;
      t.expectWithin('groups share their heartbeats', sent <= limit, () => ({
        subject: { node: t.world.nodeIds().slice(0, nodes) },
        message: `idle groups sent ${sent} messages in 10 heartbeat intervals; ${allowed}`,
      }));
    },
  },
  {
    name: 'raft-beyond/slow-joiner',
    basedOn: joining.name,
    description: 'writes continue while a fourth server catches up and one of the others fails',
    async run(t, cluster) {
      await joining.run!(t, cluster);
      const { electionMs } = t.params;
      const longestMs = longestOperationMs(t);
      t.expectWithin('a joining server does not delay writes', longestMs <= electionMs, () => ({
        subject: { node: 's3' },
        message:
          `a write took ${longestMs} ms while s3 was catching ` +
          `up; the limit is ${electionMs} ms`,
      }));
    },
  },
];
