import type { Command } from '../contract.ts';

/** An entry of the log (Figure 2): a command, and the term in which a leader received it. */
export interface LogEntry {
  readonly term: number;
  readonly command: Command;
}

/** Invoked by candidates to gather votes (§5.2). A server's id is its index among the peers. */
export interface RequestVoteArgs {
  readonly term: number;
  readonly candidateId: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

/** The reply to a RequestVote RPC: the voter's term, and whether it granted its vote (Figure 2). */
export interface RequestVoteReply {
  readonly term: number;
  readonly voteGranted: boolean;
}

/** Invoked by the leader to replicate entries (§5.3); also used as heartbeat (§5.2). */
export interface AppendEntriesArgs {
  readonly term: number;
  readonly leaderId: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly LogEntry[];
  readonly leaderCommit: number;
}

/** The reply to an AppendEntries RPC (Figure 2), with optional hints about a log conflict. */
export interface AppendEntriesReply {
  readonly term: number;
  readonly success: boolean;
  /**
   * After a failed consistency check, the term of the follower's entry at prevLogIndex, or 0 if its
   * log is too short. It lets the leader skip a whole term at a time (§5.3).
   */
  readonly conflictTerm?: number;
  /**
   * The follower's first index with `conflictTerm`, or its last index + 1 if its log is too short.
   */
  readonly conflictIndex?: number;
  /**
   * If this reply has waited for a save that took a heartbeat interval or more, the number of those
   * intervals. It lets the leader tell a slow disk from a slow link.
   */
  readonly diskBeats?: number;
}

/** Invoked by the leader to send a whole snapshot to a follower that is behind its log (§7). */
export interface InstallSnapshotArgs {
  readonly term: number;
  readonly leaderId: number;
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  readonly snapshot: string;
}

/** The reply to an InstallSnapshot RPC, which contains the follower's current term (Figure 13). */
export interface InstallSnapshotReply {
  readonly term: number;
}

export type LeaderArgs = AppendEntriesArgs | InstallSnapshotArgs;

/** Returns the index up to which a follower has the leader's log if it accepts a request. */
export function lastIndexOf(args: LeaderArgs): number {
  return 'snapshot' in args ? args.lastIncludedIndex : args.prevLogIndex + args.entries.length;
}

export interface Rpcs {
  readonly RequestVote: { readonly args: RequestVoteArgs; readonly reply: RequestVoteReply };
  readonly AppendEntries: { readonly args: AppendEntriesArgs; readonly reply: AppendEntriesReply };
  readonly InstallSnapshot: {
    readonly args: InstallSnapshotArgs;
    readonly reply: InstallSnapshotReply;
  };
}

export type Method = keyof Rpcs;

/** An outgoing RPC to one server. */
export type Request = {
  [M in Method]: { readonly to: number; readonly method: M; readonly args: Rpcs[M]['args'] };
}[Method];
