import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  RequestVoteArgs,
  RequestVoteReply,
} from './messages.ts';
import type { ReadonlyState } from './state.ts';

/** An event that might restart the election timer. */
export type TimerCause = 'current leader' | 'stale leader' | 'vote granted' | 'vote refused';

/**
 * Raft's protocol rules, as pure functions. Every rule receives the whole state and the full
 * request and reply, even if the correct rule does not need them.
 */
export interface Rules {
  // --- terms (§5.1)
  /** Returns true if the server must adopt a term from a request or reply and become a follower. */
  adoptsTerm(state: ReadonlyState, term: number, seenIn: 'request' | 'reply'): boolean;
  /** Returns the value of `votedFor` after the server steps down into `term`. */
  voteAfterSteppingDown(state: ReadonlyState, term: number): number | undefined;
  /** Returns true if the reply to a request sent in `term` is still relevant. */
  isCurrentReply(state: ReadonlyState, term: number): boolean;

  // --- elections (§5.2, §5.4.1)
  isQuorum(state: ReadonlyState, servers: number): boolean;
  mayGrantVote(state: ReadonlyState, args: RequestVoteArgs): boolean;
  isUpToDate(state: ReadonlyState, args: RequestVoteArgs): boolean;
  countsVote(state: ReadonlyState, args: RequestVoteArgs, reply: RequestVoteReply): boolean;
  /** Returns true if a candidate asks a server again after this many failures. Default: true. */
  repeatsVoteRequest?(state: ReadonlyState, failures: number): boolean;
  restartsElectionTimer(state: ReadonlyState, cause: TimerCause): boolean;
  /** Returns each follower's initial nextIndex and matchIndex for a new leader. */
  initialProgress(state: ReadonlyState): {
    readonly nextIndex: number;
    readonly matchIndex: number;
  };

  // --- replication (§5.3, §5.4.2)
  passesConsistencyCheck(state: ReadonlyState, args: AppendEntriesArgs): boolean;
  /** Returns the index from which the log must be deleted, or undefined if nothing conflicts. */
  conflictAt(state: ReadonlyState, args: AppendEntriesArgs): number | undefined;
  /**
   * Returns the hint that a follower adds to a rejection, so that the leader can back up quickly.
   */
  conflictHint(
    state: ReadonlyState,
    args: AppendEntriesArgs,
  ): Pick<AppendEntriesReply, 'conflictTerm' | 'conflictIndex'>;
  followerCommitIndex(state: ReadonlyState, args: AppendEntriesArgs): number;
  matchIndexAfter(state: ReadonlyState, args: AppendEntriesArgs): number;
  nextIndexAfterConflict(
    state: ReadonlyState,
    follower: number,
    args: AppendEntriesArgs,
    reply: AppendEntriesReply,
  ): number;
  leaderCommitIndex(state: ReadonlyState): number;
  /**
   * Returns true if a leader sends a new commit index to its idle followers at once, as etcd does.
   * That costs a message per follower and commit, and helps if followers reply to clients. Default:
   * false, so they learn it with the next entry or heartbeat, as in the paper.
   */
  announcesCommit?(state: ReadonlyState): boolean;

  // --- snapshots (§7)
  /** Returns true if the server may discard its log up to `index`, which a snapshot covers. */
  mayCompact(state: ReadonlyState, index: number): boolean;
  acceptsSnapshot(state: ReadonlyState, args: InstallSnapshotArgs): boolean;
  /** Returns true if the log entries after an installed snapshot are kept. */
  retainsSuffix(state: ReadonlyState, args: InstallSnapshotArgs): boolean;
  matchIndexAfterSnapshot(state: ReadonlyState, args: InstallSnapshotArgs): number;
}

/** The maximum number of vote requests that a candidate sends to one server in one term. */
const MAX_VOTE_REQUESTS = 25;

export const rules: Rules = {
  // "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to
  // follower" (Figure 2, all servers).
  adoptsTerm: (state, term) => term > state.currentTerm,

  // A vote belongs to one term. It is cleared in a new term and kept within the same term.
  voteAfterSteppingDown: (state, term) => (term > state.currentTerm ? undefined : state.votedFor),

  // Ignore the reply to a request that this server sent in an earlier term.
  isCurrentReply: (state, term) => term === state.currentTerm,

  // "Votes from a majority of the servers in the full cluster" (§5.2).
  isQuorum: (state, servers) => 2 * servers > state.size,

  // "If votedFor is null or candidateId, and candidate's log is at least as up-to-date as
  // receiver's log, grant vote" (Figure 2). First come, first served.
  mayGrantVote(state, args) {
    if (args.term < state.currentTerm) return false;
    const isFree = state.votedFor === undefined || state.votedFor === args.candidateId;
    return isFree && this.isUpToDate(state, args);
  },

  // "If the logs have last entries with different terms, then the log with the later term is more
  // up-to-date. If the logs end with the same term, then whichever log is longer" (§5.4.1).
  isUpToDate({ log }, { lastLogTerm, lastLogIndex }) {
    if (lastLogTerm !== log.lastTerm) return lastLogTerm > log.lastTerm;
    return lastLogIndex >= log.lastIndex;
  },

  // A vote only counts in the election for which it was requested.
  countsVote: (state, args, reply) =>
    reply.voteGranted && state.role === 'candidate' && args.term === state.currentTerm,

  // "Servers retry RPCs if they do not receive a response in a timely manner" (§5.1). A request can
  // also fail at once, so without a limit, a candidate would flood the network until its timeout.
  repeatsVoteRequest: (_state, failures) => failures < MAX_VOTE_REQUESTS,

  // "If election timeout elapses without receiving AppendEntries RPC from current leader or
  // granting vote to candidate" (Figure 2, followers).
  restartsElectionTimer: (_state, cause) => cause === 'current leader' || cause === 'vote granted',

  // "Initialized to leader last log index + 1", "initialized to 0" (Figure 2).
  initialProgress: ({ log }) => ({ nextIndex: log.lastIndex + 1, matchIndex: 0 }),

  // "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm"
  // (Figure 2). Entries covered by the snapshot are committed, so they always match (§7).
  passesConsistencyCheck({ log }, { prevLogIndex, prevLogTerm }) {
    if (prevLogIndex < log.snapshotIndex) return true;
    return log.term(prevLogIndex) === prevLogTerm;
  },

  // "If an existing entry conflicts with a new one (same index but different terms), delete the
  // existing entry and all that follow it" (Figure 2). Without a conflict, delete nothing, because
  // the request may be old and later entries may already have been acknowledged.
  conflictAt({ log }, { prevLogIndex, entries }) {
    const last = Math.min(log.lastIndex, prevLogIndex + entries.length);
    for (let index = Math.max(prevLogIndex, log.snapshotIndex) + 1; index <= last; index++) {
      if (log.term(index) !== entries[index - prevLogIndex - 1]!.term) return index;
    }
    return undefined;
  },

  // "The follower can include the term of the conflicting entry and the first index it stores for
  // that term" (§5.3).
  conflictHint({ log }, { prevLogIndex }) {
    const term = log.term(prevLogIndex);
    if (term === undefined) return { conflictTerm: 0, conflictIndex: log.lastIndex + 1 };
    return { conflictTerm: term, conflictIndex: log.firstOfTerm(prevLogIndex) };
  },

  // "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)"
  // (Figure 2). After the last new entry, the follower's log may differ from the leader's.
  followerCommitIndex(state, { leaderCommit, prevLogIndex, entries }) {
    return Math.max(state.commitIndex, Math.min(leaderCommit, prevLogIndex + entries.length));
  },

  // Compute matchIndex from the request, not from the leader's log, which may have grown since the
  // request was sent.
  matchIndexAfter: (_state, { prevLogIndex, entries }) => prevLogIndex + entries.length,

  // "The leader can decrement nextIndex to bypass all of the conflicting entries in that term"
  // (§5.3). If the leader also has entries with the conflicting term, it resumes after the last of
  // those entries, because the two logs may agree up to there.
  nextIndexAfterConflict({ log }, _follower, args, { conflictTerm = 0, conflictIndex = 0 }) {
    const own = conflictTerm === 0 ? undefined : log.lastOfTerm(conflictTerm);
    const next = own === undefined ? conflictIndex : own + 1;
    return Math.min(next, args.prevLogIndex);
  },

  // "If there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and
  // log[N].term == currentTerm: set commitIndex = N" (Figure 2). §5.4.2 and Figure 8 explain the
  // term check.
  leaderCommitIndex(state) {
    const { commitIndex, currentTerm, log, progress } = state;
    let n = commitIndex;
    // Find the highest index that a majority has. This loop runs for every reply, and is faster
    // than sorting because usually no matchIndex exceeds commitIndex.
    for (const { matchIndex } of progress) {
      if (matchIndex > n && this.isQuorum(state, holders(progress, matchIndex))) n = matchIndex;
    }
    return log.term(n) === currentTerm ? n : commitIndex;
  },

  // A snapshot can only contain applied commands, and must be newer than the current snapshot.
  mayCompact: ({ log, lastApplied }, index) => index > log.snapshotIndex && index <= lastApplied,

  // Reject a snapshot that only covers entries that are already committed here: the request is late
  // or duplicated. Installing the snapshot would undo commands that were applied since.
  acceptsSnapshot: (state, { lastIncludedIndex }) => lastIncludedIndex > state.commitIndex,

  // "If existing log entry has same index and term as snapshot's last included entry, retain log
  // entries following it" (Figure 13). Otherwise the whole log is discarded.
  retainsSuffix: ({ log }, { lastIncludedIndex, lastIncludedTerm }) =>
    log.term(lastIncludedIndex) === lastIncludedTerm,

  // Use the index of the snapshot that was sent, because the leader may have taken a newer snapshot
  // since.
  matchIndexAfterSnapshot: (_state, { lastIncludedIndex }) => lastIncludedIndex,
};

/** Counts the servers whose log is known to contain the entry at `index`. */
function holders(progress: ReadonlyState['progress'], index: number): number {
  let servers = 0;
  for (const { matchIndex } of progress) if (matchIndex >= index) servers++;
  return servers;
}
