import { z } from 'zod';
import {
  anyOf,
  fleet,
  type Pack,
  refuseLong,
  replicatedKinds,
  roles,
  settableMs,
} from '../../framework/authoring/index.ts';
import { bugs } from './bugs.ts';
import { changeScenarios } from './change-scenarios.ts';
import { crashPoints } from './contract.ts';
import { costs, heartbeats, idle, joining, learners } from './figure.ts';
import { hints } from './hints.ts';
import { leaseSafety, invariants, RaftObserver } from './invariants.ts';
import { lessons } from './lesson.ts';
import { expectGroupsSettle } from './liveness.ts';
import { raftNodeLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { revealReplica, views } from './view.ts';
import { makeClient, type RaftSettings, raftWorkload, withFixedTimes } from './workload.ts';
import { boundedDrift } from '../parts/lease.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

/**
 * Returns the initial voters of each group, with the leader first. Leaders are assigned to the
 * nodes round-robin. A leader's followers are the nodes after it in one round, and the nodes before
 * it in the next, which spreads the groups over more pairs of nodes.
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

export const raftBeyond: Pack = defineCourseSystem({
  name: 'raft-beyond',
  file: 'systems/raft-beyond/system.ts',
  isBuiltIn: true,
  title: 'Production Raft',
  isConsensusLab: true,
  topic: 'Replication and consensus',
  summary:
    'Raft gains what a real service needs: changing its servers while it runs, handing over ' +
    'leadership, and reading without a log entry.',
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
    reads: z
      .enum(['round', 'lease', 'both'])
      .default('both')
      .describe(
        'how a leader confirms its leadership for a read: by a round of heartbeats, ' +
          'by its lease, or by either at random',
      ),
    changes: z
      .int()
      .min(0)
      .max(100)
      .default(10)
      .describe('number of membership changes and leadership transfers to request'),
    sharesHeartbeats: z
      .boolean()
      .default(true)
      .describe('combine the heartbeats of all Raft groups into one message per pair of nodes'),
    usesLearners: z
      .boolean()
      .default(true)
      .describe('let a new server catch up as a non-voting learner before it becomes a voter'),
    changesMembers: z
      .boolean()
      .default(true)
      .describe(
        'let the administrator add and remove servers, and not only transfer the leadership',
      ),
  },
  defaults: { operations: 25, thinkMs: 120 },
  sizes: ['groups'],
  layers: raftNodeLayers,
  contract: { makeRaftNode: ['status'] },
  parts: { 'joint-consensus': { hasJointConsensus: [] } },
  loadFollowsFaults: true,
  workload: raftWorkload,
  observer(t) {
    const { nodes, replicas, electionMs, heartbeatMs } = t.params;
    if (replicas > nodes) {
      t.refuse(
        `replicas is ${replicas}, but there are only ${nodes} nodes; lower replicas or raise ` +
          'nodes',
      );
    }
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
  clientsRestart: true,
  cluster: {
    assumes: (params, clocks) => (params.reads === 'round' ? {} : boundedDrift(params, clocks)),
    resize: (nodes) => ({ nodes, ...(nodes < 3 && { replicas: nodes }) }),
    // The groups share their nodes, so roles such as `follower` are those of the first group.
    groups: ({ replicas }) => ({ g0: fleet('s', replicas) }),
    // An election has a round of pre-votes and a round of votes.
    delayLimits: ({ electionMs }) => ({ electionMs: electionMs / 2 }),
  },
  experiment: {
    // The declared outages describe the initial members, so the administrator only moves leaders.
    paramsFor: () => ({ changesMembers: false }),
    adaptClient: withFixedTimes,
    counters: ['elections', 'transfers', 'additions', 'removals'],
  },
  timeouts: ({ electionMs }) => ({ election: electionMs, longestElection: 2 * electionMs }),
  tolerates: ({ nodes, replicas }) => anyOf(fleet('s', nodes), (replicas - 1) >> 1),
  selectors: { leader: (_, { observer }) => observer.leaderOf(0)?.id },
  chaos: () => ({
    // Allow at most one clock fault per run. Two on the same node could add up to more than the 10%
    // drift that leases tolerate.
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
  scenarios: [...scenarios, ...changeScenarios, idle, joining, ...costs],
  // Leases are optional, and a read that an old lease makes stale breaks linearizability.
  advice: [leaseSafety.name],
  bugs,
  hints,
  figures: [heartbeats, learners],
  lessons,
  views,
});
