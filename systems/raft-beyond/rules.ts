import type { Configuration } from './contract.ts';

/**
 * The protocol rules that the extensions add to those of the lab's Raft. Tests override one of them
 * to inject a bug.
 */
export interface ExtensionRules {
  /**
   * Returns true if a leader may append a configuration (§4.1). Without an entry of its own term, a
   * configuration from an earlier term could still be committed, and have a disjoint majority.
   */
  mayChange(isConfigurationCommitted: boolean, hasCommittedInTerm: boolean): boolean;
  /** Returns true if a write from this index on removes the latest configuration's entry (§4.1). */
  truncatesConfiguration(fromIndex: number, configurationIndex: number): boolean;
  /** Returns the configuration to store in a snapshot. The latest one may still be truncated. */
  snapshotConfiguration(atSnapshotIndex: Configuration, latest: Configuration): Configuration;
  /** Returns true if a leader's commitIndex is known to include every committed entry (§6.4). */
  knowsCommitIndex(hasCommittedInTerm: boolean): boolean;
  /** Returns the round of heartbeats that a reply confirms: the one that it replies to (§6.4). */
  confirmedRound(repliedTo: number, latest: number): number;
  /**
   * Returns true if a follower ignores candidates (§4.2.3). After a restart it does not know when
   * it last heard a leader, whose lease may depend on it.
   */
  ignoresCandidates(sinceLeaderMs: number, sinceRestartMs: number, electionMs: number): boolean;
  /** Returns true if a leader may use its lease. `TimeoutNow` overrides the followers' promises. */
  mayUseLease(hasSentTimeoutNow: boolean): boolean;
  /**
   * Returns the commit index to send in a heartbeat. Heartbeats have no consistency check, so it
   * must not exceed what the follower is known to have.
   */
  heartbeatCommitIndex(commitIndex: number, matchIndex: number): number;
  /**
   * Returns true if a leader stays in office. It must hear from a majority (check-quorum, §6.2).
   */
  keepsLeading(hasHeardMajority: boolean): boolean;
  /** Returns true if a server adopts the higher term of a rejected pre-vote. */
  adoptsTermOfRejection(): boolean;
}

export const extensionRules: ExtensionRules = {
  mayChange: (isConfigurationCommitted, hasCommittedInTerm) =>
    isConfigurationCommitted && hasCommittedInTerm,
  truncatesConfiguration: (fromIndex, configurationIndex) => fromIndex <= configurationIndex,
  snapshotConfiguration: (atSnapshotIndex) => atSnapshotIndex,
  knowsCommitIndex: (hasCommittedInTerm) => hasCommittedInTerm,
  confirmedRound: (repliedTo) => repliedTo,
  ignoresCandidates: (sinceLeaderMs, sinceRestartMs, electionMs) =>
    Math.min(sinceLeaderMs, sinceRestartMs) < electionMs,
  mayUseLease: (hasSentTimeoutNow) => !hasSentTimeoutNow,
  heartbeatCommitIndex: (commitIndex, matchIndex) => Math.min(commitIndex, matchIndex),
  keepsLeading: (hasHeardMajority) => hasHeardMajority,
  adoptsTermOfRejection: () => true,
};
