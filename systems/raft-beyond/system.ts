import { z } from 'zod';
import {
  defineSystem,
  fleet,
  type Pack,
  refuseLong,
  replicatedKinds,
  roles,
  settableMs,
} from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import { costs, heartbeats, idle, joining, learners } from './figure.ts';
import { invariants, RaftObserver } from './invariants.ts';
import { lessons } from './lesson.ts';
import { expectGroupsSettle } from './liveness.ts';
import { raftNodeLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { revealReplica, views } from './view.ts';
import { makeClient, type RaftSettings, raftWorkload } from './workload.ts';

/**
 * Returns the initial voters of each group. Leaders are assigned to the nodes round-robin.
 * Alternate passes take the followers from the nodes after and before the leader, so that all pairs
 * of nodes share groups.
 */
function placeGroups(
  ids: readonly string[],
  { nodes, replicas, groups }: RaftSettings,
): string[][] {
  return Array.from({ length: groups }, (_, group) => {
    const step = Math.floor(group / nodes) % 2 === 0 ? 1 : nodes - 1;
    return Array.from({ length: replicas }, (_, i) => ids[(group + i * step) % nodes]!);
  });
}

export const raftBeyond: Pack = defineSystem({
  name: 'raft-beyond',
  file: 'systems/raft-beyond/system.ts',
  title: 'Production Raft',
  params: {
    nodes: z.int().min(1).max(9).default(5).describe('number of nodes'),
    replicas: z
      .int()
      .min(1)
      .max(9)
      .default(3)
      .describe('number of voters that a group starts with'),
    groups: z.int().min(1).max(10_000).default(2).describe('number of Raft groups'),
    electionMs: settableMs(10, 300, 'shortest election timeout'),
    heartbeatMs: settableMs(1, 50, 'interval between heartbeats'),
    reads: z.enum(['round', 'lease', 'both']).default('both').describe('how reads are confirmed'),
    changes: z.int().min(0).max(100).default(10).describe('number of changes and transfers'),
    sharesHeartbeats: z.boolean().default(true).describe('groups share their heartbeat messages'),
    usesLearners: z.boolean().default(true).describe('a new server first catches up as a learner'),
  },
  defaults: { operations: 25, thinkMs: 120 },
  sizes: ['groups'],
  layers: raftNodeLayers,
  contract: { makeRaftNode: ['status'] },
  workload: raftWorkload,
  observer(t) {
    const { nodes, replicas, electionMs, heartbeatMs } = t.params;
    if (replicas > nodes)
      t.refuse(`replicas: ${replicas} voters need ${replicas} nodes, not ${nodes}`);
    if (3 * heartbeatMs > electionMs) {
      t.refuse(`heartbeatMs: ${heartbeatMs} is more than a third of electionMs (${electionMs})`);
    }
    refuseLong(t, 'electionMs');
    return new RaftObserver(t.world);
  },
  invariants,
  roles: {
    node: {
      nodes: ({ nodes }) => fleet('s', nodes),
      start(env, { params, layers, observer, report, t }) {
        const { electionMs, heartbeatMs, sharesHeartbeats, usesLearners } = params;
        const nodes = fleet('s', params.nodes);
        const placement = { nodes, groups: placeGroups(nodes, params) };
        const settings = { electionMs, heartbeatMs, sharesHeartbeats, usesLearners, report };
        const node = layers.makeRaftNode(env, { ...placement, ...settings }, layers.rules);
        observer.add(env, node);
        revealReplica(t, env, node);
      },
      crashPoints,
      isSynchronous: true,
    },
  },
  client: (env, { params }) => makeClient(env, params),
  timeouts: ({ electionMs }) => ({ election: electionMs, longestElection: 2 * electionMs }),
  selectors: { leader: (_, { observer }) => observer.leaderOf(0)?.id },
  chaos: () => ({
    // A second clock fault on the same node could exceed the drift that leases assume.
    kinds: { ...replicatedKinds, clock: 1 },
    aimed: [
      {
        name: 'leader',
        node: roles('leader'),
        kinds: ['crash', 'off', 'deaf', 'mute'],
        counts: [0, 1, 3],
        lastingMs: [100, 900],
      },
    ],
  }),
  afterHealing: (t, { observer }) => expectGroupsSettle(t, observer),
  count(t, { observer }) {
    t.count('elections', observer.elections);
    t.count('lease reads', observer.leaseReads);
  },
  scenarios: [...scenarios, idle, joining, ...costs],
  bugs,
  hints: [
    {
      checks: ['Election Safety', 'State Machine Safety', 'Leader Completeness'],
      guarantee: "Raft's safety properties hold across all configurations",
      source: 'Ongaro 2014, §4.1',
      tests: [],
      questions: [
        'When does a configuration take effect, and what happens if its entry is truncated?',
        'What must a new leader have committed before it changes the configuration?',
        'Which entries may a heartbeat declare committed, if it does not compare logs?',
      ],
    },
    {
      checks: ['the members agree on the configuration'],
      guarantee: 'a server uses the latest configuration in its log',
      source: 'Ongaro 2014, §4.1',
      tests: [],
      questions: [
        'Which configuration applies after the entry of the latest one is overwritten?',
        'Which configuration does a snapshot store, if the log has a later one?',
      ],
    },
    {
      checks: ['no leader is elected during a lease'],
      guarantee: "no server votes while a leader's lease depends on it",
      source: 'Ongaro 2014, §6.4.1',
      tests: [],
      questions: [
        'From which moment does the lease count, and does it allow for clock drift?',
        'What does a follower remember after a restart? What does TimeoutNow override?',
      ],
    },
    {
      checks: ['a connected majority accepts writes', 'a returning follower disrupts nothing'],
      guarantee: 'a leader is replaced if and only if it cannot reach a majority',
      source: 'Ongaro 2014, §4.2.3, §6.2, §9.6',
      tests: [],
      questions: ['When does a leader step down?', 'When does a server raise or adopt a term?'],
    },
    {
      checks: [
        'a transfer ends',
        'every replica catches up',
        'a joining server does not delay writes',
      ],
      guarantee: 'changes finish or fail, and do not stop the group',
      source: 'Ongaro 2014, §3.10, §4.2.1',
      tests: [],
      questions: [
        'Which timeout ends a transfer?',
        'Do learners get the log without counting as voters?',
      ],
    },
    {
      checks: ['groups share their heartbeats'],
      guarantee: 'a node sends each other node one heartbeat for all groups that it leads',
      source: 'the handout',
      tests: [],
      questions: ['Which messages does a group send while all of its replicas are up to date?'],
    },
  ],
  figures: [heartbeats, learners],
  lessons,
  views,
});
