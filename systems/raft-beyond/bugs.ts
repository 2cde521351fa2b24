import type { Bug } from '../../harness/index.ts';
import type { RaftNodeConfig } from './contract.ts';
import { StoreNode } from './node.ts';
import type { RaftNodeLayers } from './reference.ts';

/** Returns the layer for a node that ignores some of its settings. */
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
      "An earlier leader's uncommitted configuration may differ from the new one by two servers, " +
      'so their majorities need not overlap. Committing an entry first ensures that the ' +
      'uncommitted configuration can never take effect again.',
    scenarios: ['raft-beyond/disjoint-majorities'],
    layers: { rules: { mayChange: (isConfigurationCommitted) => isConfigurationCommitted } },
  },
  {
    id: 'RB2',
    title: 'A new leader serves reads before it has committed an entry of its own term',
    guarantee: 'a read sees every completed write',
    lesson:
      'A new leader has every committed entry, but does not yet know which of its entries those ' +
      'are. Its commitIndex may be too low.',
    scenarios: ['raft-beyond/failovers'],
    layers: { rules: { knowsCommitIndex: () => true } },
  },
  {
    id: 'RB3',
    title: 'Any reply to a heartbeat confirms a read',
    guarantee: 'a read sees every completed write',
    lesson:
      'A reply to an old heartbeat proves only that the leader was accepted back then. A read ' +
      'needs replies to heartbeats that were sent after it arrived.',
    scenarios: ['raft-beyond/late-replies'],
    layers: { rules: { confirmedRound: (_, latest) => latest } },
  },
  {
    id: 'RB4',
    title: 'A restarted server votes at once',
    guarantee: "no leader is elected while another leader's lease holds",
    lesson:
      'By acknowledging a heartbeat, a follower promises ' +
      'not to vote for a while. That promise is ' +
      'not on its disk, so after a restart it must assume that it has just made one.',
    scenarios: ['raft-beyond/restarted-voter'],
    layers: {
      rules: { ignoresCandidates: (sinceLeaderMs, _, electionMs) => sinceLeaderMs < electionMs },
    },
  },
  {
    id: 'RB5',
    title: 'A leader keeps using its lease after it has sent TimeoutNow',
    guarantee: "no leader is elected while another leader's lease holds",
    lesson:
      "TimeoutNow starts an election that overrides the followers' promises, so it ends the lease.",
    scenarios: ['raft-beyond/transfer-unheard'],
    layers: { rules: { mayUseLease: () => true } },
  },
  {
    id: 'RB6',
    title: "A heartbeat carries the leader's whole commitIndex",
    guarantee: 'all replicas apply the same entries',
    lesson:
      'A shared heartbeat does not compare logs. A follower may have a different entry at that ' +
      'index, so the leader may announce only what it knows that the follower has.',
    scenarios: ['raft-beyond/chaos'],
    layers: { rules: { heartbeatCommitIndex: (commitIndex) => commitIndex } },
  },
  {
    id: 'RB7',
    title: 'A leader that cannot reach a majority stays in office',
    guarantee: 'a connected majority accepts writes',
    class: 'liveness',
    lesson:
      'Followers that hear a leader ignore candidates. A ' +
      'leader that can commit nothing must step ' +
      'down, or it prevents the election of one that can.',
    scenarios: ['raft-beyond/partial-partition'],
    layers: { rules: { keepsLeading: () => true } },
  },
  {
    id: 'RB8',
    title: 'A server ignores the term in a rejected pre-vote',
    guarantee: 'a connected majority elects a leader',
    class: 'liveness',
    lesson:
      'Pre-votes do not raise terms. If the only server with a complete log has too low a term, ' +
      'a rejection is its only way to learn the current one.',
    scenarios: ['raft-beyond/stuck-term'],
    layers: { rules: { adoptsTermOfRejection: () => false } },
  },
  {
    id: 'RB9',
    title: 'Every group sends its own heartbeats',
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
      'A fourth voter raises the majority from two to three. Until it has the log, the group ' +
      'cannot commit if any other server fails.',
    scenarios: ['raft-beyond/slow-joiner'],
    seam: 'contract',
    layers: nodeWith({ usesLearners: false }),
  },
  {
    id: 'RB11',
    title: 'A server keeps a configuration whose entry has been overwritten',
    guarantee: 'a server uses the latest configuration in its log',
    class: 'liveness',
    lesson:
      'A configuration takes effect before it is committed, so a server must be able to return ' +
      'to the previous one. Otherwise it counts majorities of a group that never existed.',
    scenarios: ['raft-beyond/truncated-change'],
    layers: { rules: { truncatesConfiguration: () => false } },
  },
  {
    id: 'RB12',
    title: 'A snapshot stores the latest configuration instead of the one at its index',
    guarantee: 'a server uses the latest configuration in its log',
    class: 'liveness',
    lesson:
      'The latest configuration may be uncommitted. If its entry is overwritten, the server ' +
      'falls back to the snapshot, and finds the same configuration there.',
    scenarios: ['raft-beyond/truncated-change'],
    layers: { rules: { snapshotConfiguration: (_, latest) => latest } },
  },
];
