import type { Bug } from '../../framework/authoring/index.ts';
import type { RaftNodeConfig } from './contract.ts';
import { StoreNode } from './node.ts';
import type { RaftNodeLayers } from './reference.ts';

/** Returns a `makeRaftNode` that injects a bug by overriding the node's config with `settings`. */
function nodeWith(settings: Partial<RaftNodeConfig>): Pick<RaftNodeLayers, 'makeRaftNode'> {
  return {
    makeRaftNode: (env, config, rules) => new StoreNode(env, { ...config, ...settings }, rules),
  };
}

export const bugs: readonly Bug<RaftNodeLayers>[] = [
  {
    id: 'RB1',
    title: 'A new leader changes the membership before it has committed an entry of its own term',
    guarantee: 'every leader has all committed entries',
    lesson:
      'An earlier leader may have appended a configuration without committing it. That ' +
      "configuration and the new leader's can differ by two servers, so their majorities need " +
      'not overlap. Once the new leader has committed an entry of its own term, the earlier ' +
      'configuration can never take effect again.',
    scenarios: ['raft-beyond/disjoint-majorities'],
    layers: { rules: { mayChange: (isConfigurationCommitted) => isConfigurationCommitted } },
  },
  {
    id: 'RB2',
    title: 'A new leader serves reads before it has committed an entry of its own term',
    guarantee: 'a read sees every completed write',
    lesson:
      'A new leader has every committed entry in its log, but its commitIndex may be too low ' +
      'until it commits an entry of its own term. A read served before then can miss a completed ' +
      'write.',
    scenarios: ['raft-beyond/failovers'],
    layers: { rules: { knowsCommitIndex: () => true } },
  },
  {
    id: 'RB3',
    title: 'A leader treats a reply to an old heartbeat as confirmation for a newer read',
    guarantee: 'a read sees every completed write',
    lesson:
      'A reply to an old heartbeat proves only that the follower accepted the leader at that ' +
      'earlier time. Before serving a read, the leader needs replies to heartbeats that it sent ' +
      'after the read arrived.',
    scenarios: ['raft-beyond/late-replies', 'raft-beyond/deposed-round-reads'],
    layers: { rules: { confirmedRound: (_, latest) => latest } },
  },
  {
    id: 'RB4',
    title: 'A restarted server votes without waiting for an election timeout',
    guarantee: "no leader is elected while another leader's lease holds",
    lesson:
      'A follower that acknowledges a heartbeat promises not to vote for one election timeout, ' +
      "and the leader's lease depends on this. The promise is not saved to disk, so a restarted " +
      'server must assume that it made one just before the crash.',
    scenarios: ['raft-beyond/restarted-voter', 'raft-beyond/deposed-lease-reads'],
    layers: {
      rules: { ignoresCandidates: (sinceLeaderMs, _, electionMs) => sinceLeaderMs < electionMs },
    },
  },
  {
    id: 'RB5',
    title: 'A leader keeps using its lease after it has sent TimeoutNow',
    guarantee: "no leader is elected while another leader's lease holds",
    lesson:
      'TimeoutNow starts an election in which followers vote even though they have recently ' +
      'heard from the leader. The lease assumes that they do not, so the leader must stop using ' +
      'its lease when it sends TimeoutNow.',
    scenarios: ['raft-beyond/transfer-unheard', 'raft-beyond/deposed-server'],
    layers: { rules: { mayUseLease: () => true } },
  },
  {
    id: 'RB6',
    title:
      "A heartbeat carries the leader's commitIndex even if it exceeds the follower's matchIndex",
    guarantee: 'all replicas apply the same entries',
    lesson:
      'Unlike AppendEntries, a heartbeat has no log consistency check. The follower may have a ' +
      "conflicting entry at the leader's commitIndex, and would apply it. The commit index in a " +
      "heartbeat must therefore not exceed the follower's matchIndex.",
    scenarios: ['raft-beyond/chaos'],
    layers: { rules: { heartbeatCommitIndex: (commitIndex) => commitIndex } },
  },
  {
    id: 'RB7',
    title: 'A leader that cannot reach a majority does not step down',
    guarantee: 'a majority of voters that can communicate accepts writes',
    class: 'liveness',
    lesson:
      'A follower ignores candidates while it receives heartbeats. A leader that cannot reach a ' +
      'majority must therefore step down, or its remaining followers can block the election of a ' +
      'working leader.',
    scenarios: ['raft-beyond/partial-partition'],
    layers: { rules: { keepsLeading: () => true } },
  },
  {
    id: 'RB8',
    title: 'A server ignores the higher term in a reply that rejects its pre-vote',
    guarantee: 'a majority of voters that can communicate elects a leader',
    class: 'liveness',
    lesson:
      'A server does not increment its term when a pre-vote fails. If the only server with an ' +
      'up-to-date log has an old term, the other servers keep rejecting it. It must adopt the ' +
      'higher term from their replies, or no leader is ever elected.',
    scenarios: ['raft-beyond/stuck-term'],
    layers: { rules: { adoptsTermOfRejection: () => false } },
  },
  {
    id: 'RB9',
    title: 'Every Raft group sends its own heartbeat messages',
    guarantee: 'the number of heartbeats does not grow with the number of groups',
    class: 'performance',
    lesson: 'With thousands of groups, separate heartbeats keep an idle cluster busy.',
    scenarios: ['raft-beyond/idle-cost'],
    seam: 'contract',
    layers: nodeWith({ sharesHeartbeats: false }),
  },
  {
    id: 'RB10',
    title: 'A new server becomes a voter before it has caught up',
    guarantee: 'adding a server does not make the group unavailable',
    class: 'performance',
    lesson:
      'Adding a fourth voter raises the majority from two to three. Until the new voter has ' +
      'caught up with the log, the group cannot commit if any other server fails.',
    scenarios: ['raft-beyond/slow-joiner'],
    seam: 'contract',
    layers: nodeWith({ usesLearners: false }),
  },
  {
    id: 'RB11',
    title: 'A server keeps using a configuration after its log entry has been overwritten',
    guarantee: 'a server uses the latest configuration in its log',
    class: 'liveness',
    lesson:
      'A configuration takes effect before it is committed, so its log entry can still be ' +
      'overwritten. The server must then return to the previous configuration. Otherwise it ' +
      'computes majorities from a set of voters that the group never agreed on.',
    scenarios: ['raft-beyond/truncated-change'],
    layers: { rules: { truncatesConfiguration: () => false } },
  },
  {
    id: 'RB12',
    title: 'A snapshot stores the latest configuration instead of the one at its index',
    guarantee: 'a server uses the latest configuration in its log',
    class: 'liveness',
    lesson:
      'The latest configuration may be uncommitted. If its log entry is overwritten, the server ' +
      'falls back to the configuration in its snapshot. That must be the older configuration, ' +
      'not a copy of the overwritten one.',
    scenarios: ['raft-beyond/truncated-change'],
    layers: { rules: { snapshotConfiguration: (_, latest) => latest } },
  },
  {
    id: 'RB13',
    title: 'A leader switches directly from the old voters to the new voters',
    guarantee: 'the old and the new voters never make decisions independently',
    lesson:
      'Servers adopt a configuration at different times. If it differs from the previous one by ' +
      'more than one server, a majority of the old voters and a majority of the new voters can ' +
      'be disjoint. A joint configuration needs both majorities, so it overlaps with each.',
    scenarios: ['raft-beyond/figure-10', 'raft-beyond/interrupted-joint-changes'],
    layers: { rules: { firstStep: (_, target) => target } },
  },
  {
    id: 'RB14',
    title: 'A leader that is removing itself counts its own log toward a commit',
    guarantee: 'a committed entry is stored on a majority of the voters',
    lesson:
      'The leader may be shut down as soon as its removal is committed. If it counted its own ' +
      'copy, only a minority of the remaining voters may have the entries that it committed.',
    scenarios: ['raft-beyond/interrupted-changes'],
    layers: {
      rules: {
        replicatedIndex: ({ voters }, matchIndexOf, leader) =>
          [...new Set([leader, ...voters])].map(matchIndexOf).toSorted((a, b) => b - a)[
            voters.length >> 1
          ]!,
      },
    },
  },
  {
    id: 'RB15',
    title: 'A server that believes it is a learner refuses to vote',
    guarantee: 'a majority of voters that can communicate elects a leader',
    class: 'liveness',
    lesson:
      'A learner may have been promoted by an entry that it has not received. The other servers ' +
      'then need its vote, and it cannot learn of its promotion until they have elected a leader.',
    scenarios: ['raft-beyond/interrupted-changes'],
    layers: { rules: { mayVote: ({ learners }, server) => !learners.includes(server) } },
  },
  {
    id: 'RB16',
    title: "A leader counts its lease from the arrival of a heartbeat's reply",
    guarantee: 'a read sees every completed write',
    lesson:
      'A follower ignores candidates for one election timeout after it receives a heartbeat. If ' +
      'its reply is slow, a lease that starts with the reply outlasts that promise. The leader ' +
      'must count from the moment when it sent the heartbeat.',
    scenarios: ['raft-beyond/lease-limits'],
    layers: { rules: { leaseStart: (_, repliedAt) => repliedAt } },
  },
  {
    id: 'RB17',
    title: "A leader's lease lasts a whole election timeout, without a margin for clock drift",
    guarantee: 'a read sees every completed write',
    lesson:
      "The leader measures its lease on its own clock, and each follower's promise runs on " +
      "another. If the leader's clock is the slower one, the followers can elect a new leader " +
      'while the lease still seems valid. The lease must be shorter by the worst drift of both.',
    scenarios: ['raft-beyond/lease-limits'],
    layers: { rules: { leaseLength: (_, electionMs) => electionMs } },
  },
];
