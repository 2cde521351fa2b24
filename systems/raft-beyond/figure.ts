import { z } from 'zod';
import type { Figure, Tester } from '../../harness/index.ts';
import type { RaftScenario } from './scenarios.ts';
import { makeAdministrator, makeClient, type RaftParams } from './workload.ts';

/** The time by which all groups have elected their leaders and committed their first entries. */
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
    // The simulator counts calls. Nothing is lost, so each call is one request and one reply.
    t.count('messages/s', 2 * (counters.calls - before));
  },
};

const GROUPS = [5, 10, 100, 1000];

export const heartbeats: Figure = {
  name: 'heartbeats',
  title: 'Messages per second of idle groups of three on five nodes',
  source: '2G(r - 1)/H for G groups of r, and 2P/H with sharing, for P pairs of nodes',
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
      // The first five groups use 10 ordered pairs of nodes. Ten or more groups use all 20.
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

/** A fourth server joins over a slow link, and one of the three others crashes at once. */
export const joining: RaftScenario<RaftParams & { readonly catchUpMs?: number }> = {
  name: 'raft-beyond/joining',
  description: 'measures the longest time without writes while a fourth server joins',
  once: true,
  params: {
    catchUpMs: z.int().min(0).max(2000).default(600).describe('time until s3 receives the log'),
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
  source:
    'the time to catch up for an immediate voter, and at most an election timeout for a learner, ' +
    'in the situation of Figure 4.4 (a) of Ongaro, 2014',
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

/** Scenarios that assert the two properties that the figures plot, so that `grade` checks them. */
export const costs: readonly RaftScenario[] = [
  {
    name: 'raft-beyond/idle-cost',
    basedOn: idle.name,
    description: '100 idle groups send no more heartbeats than there are pairs of nodes',
    defaults: { groups: 100 },
    async run(t) {
      const { nodes, heartbeatMs } = t.params;
      const { counters } = t.world.network;
      await t.sleep(5 * SETTLED_MS);
      const before = counters.messages;
      await t.sleep(10 * heartbeatMs);
      // The factor 2 allows an implementation to send its replies as separate messages.
      const limit = 2 * 11 * nodes * (nodes - 1);
      const sent = counters.messages - before;
      t.expectWithin('groups share their heartbeats', sent <= limit, () => {
        return `idle groups sent ${sent} messages in 10 heartbeat intervals; the limit is ${limit}`;
      });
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
      t.expectWithin('a joining server does not delay writes', longestMs <= electionMs, () => {
        return (
          `a write took ${longestMs} ms while s3 was catching ` +
          `up; the limit is ${electionMs} ms`
        );
      });
    },
  },
];
