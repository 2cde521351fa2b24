import { quorumValue } from './configuration.ts';
import type { Configuration } from './contract.ts';

/**
 * The decisions that this implementation adds to basic Raft. They are separate functions so that a
 * known bug can override one of them.
 */
export interface ExtensionRules {
  /**
   * Returns true if a leader may append a configuration (§4.1). Until the leader has committed an
   * entry of its own term, a configuration from an earlier term could still be committed, and the
   * two configurations could have disjoint majorities.
   */
  mayChange(isConfigurationCommitted: boolean, hasCommittedInTerm: boolean): boolean;
  /**
   * Returns the configuration with which a leader starts to replace several voters at once. It must
   * be the joint one, because the old and the new voters may have disjoint majorities (§4.3).
   */
  firstStep(oldVoters: readonly string[], target: Configuration): Configuration;
  /**
   * Returns the highest log index that a quorum stores. The leader's own log counts only if the
   * leader is a voter, which it no longer is while it commits its own removal (§4.2.2).
   */
  replicatedIndex(
    configuration: Configuration,
    matchIndexOf: (server: string) => number,
    leader: string,
  ): number;
  /**
   * Returns true if a server considers requests for its vote. It must do so whatever its own
   * configuration says, because it may not have received the entry that made it a voter (§4.1).
   */
  mayVote(configuration: Configuration, server: string): boolean;
  /**
   * Returns true if overwriting the log from `fromIndex` on removes the entry of the latest
   * configuration (§4.1).
   */
  truncatesConfiguration(fromIndex: number, configurationIndex: number): boolean;
  /**
   * Returns the configuration to store in a snapshot. It must be the one at the snapshot's index,
   * because the entry of the latest configuration may still be truncated.
   */
  snapshotConfiguration(atSnapshotIndex: Configuration, latest: Configuration): Configuration;
  /** Returns true if a leader's commitIndex is known to include every committed entry (§6.4). */
  knowsCommitIndex(hasCommittedInTerm: boolean): boolean;
  /**
   * Returns the heartbeat round for which a follower's reply confirms the leadership. This must be
   * `repliedTo`, the round that the follower replied to, and not the leader's `latest` round
   * (§6.4).
   */
  confirmedRound(repliedTo: number, latest: number): number;
  /**
   * Returns true if a follower must ignore candidates, because it has heard from a leader within an
   * election timeout (§4.2.3). It must also ignore them for that long after a restart, because a
   * leader's lease may depend on a heartbeat that it acknowledged before the crash.
   */
  ignoresCandidates(sinceLeaderMs: number, sinceRestartMs: number, electionMs: number): boolean;
  /**
   * Returns the time from which a follower's reply to a heartbeat extends the lease. This must be
   * `sentAt`, because the follower's promise may start right after it (§6.4.1).
   */
  leaseStart?(sentAt: number, repliedAt: number): number;
  /**
   * Returns the length of a lease on the leader's clock. This must be `withMarginMs`, because a
   * follower's election timeout may run on a faster clock than the lease does (§6.4.1).
   */
  leaseLength?(withMarginMs: number, electionMs: number): number;
  /**
   * Returns true if a leader may serve reads from its lease. Sending `TimeoutNow` ends the lease,
   * because followers vote in the resulting election even though they have a leader.
   */
  mayUseLease(hasSentTimeoutNow: boolean): boolean;
  /**
   * Returns the commit index to send in a heartbeat. Heartbeats have no log consistency check, so
   * the index must not exceed the follower's matchIndex.
   */
  heartbeatCommitIndex(commitIndex: number, matchIndex: number): number;
  /**
   * Returns true if a leader may continue to lead. It must step down if it has not recently heard
   * from a majority (check-quorum, §6.2).
   */
  keepsLeading(hasHeardMajority: boolean): boolean;
  /** Returns true if a server whose pre-vote is rejected adopts a higher term in the reply. */
  adoptsTermOfRejection(): boolean;
}

export const extensionRules: ExtensionRules = {
  mayChange: (isConfigurationCommitted, hasCommittedInTerm) =>
    isConfigurationCommitted && hasCommittedInTerm,
  firstStep: (oldVoters, target) => ({ ...target, oldVoters }),
  replicatedIndex: (configuration, matchIndexOf) => quorumValue(configuration, matchIndexOf),
  mayVote: () => true,
  truncatesConfiguration: (fromIndex, configurationIndex) => fromIndex <= configurationIndex,
  snapshotConfiguration: (atSnapshotIndex) => atSnapshotIndex,
  knowsCommitIndex: (hasCommittedInTerm) => hasCommittedInTerm,
  confirmedRound: (repliedTo) => repliedTo,
  ignoresCandidates: (sinceLeaderMs, sinceRestartMs, electionMs) =>
    Math.min(sinceLeaderMs, sinceRestartMs) < electionMs,
  leaseStart: (sentAt) => sentAt,
  leaseLength: (withMarginMs) => withMarginMs,
  mayUseLease: (hasSentTimeoutNow) => !hasSentTimeoutNow,
  heartbeatCommitIndex: (commitIndex, matchIndex) => Math.min(commitIndex, matchIndex),
  keepsLeading: (hasHeardMajority) => hasHeardMajority,
  adoptsTermOfRejection: () => true,
};
