/**
 * The mutants of the reference implementations that no scenario detects, grouped by the reason why
 * that is acceptable.
 */
const byReason: Readonly<Record<string, readonly string[]>> = {
  // --- Equivalent to the original code
  'equivalent: counts stay between 0 and their total, and no string sorts before the empty one': [
    'mayReduce: completed === total -> >=',
    'isDone: completed === total -> >=',
    'judgePut: version === 0 -> <=',
    'isFree: value === FREE -> <=',
    'nextIndexAfterConflict: conflictTerm === 0 -> <=',
    'storedIn: version === 0 -> <=',
  ],
  'equivalent: a server never has a request or log entry from a term above its own': [
    'isCurrentReply: term === state.currentTerm -> >=',
    'countsVote: args.term === state.currentTerm -> >=',
    'leaderCommitIndex: log.term(n) === currentTerm -> >=',
    'hasLostLeadership: state.term !== term -> >',
  ],
  'equivalent: another condition in the same rule already handles the affected case': [
    'wantsBackup: usualMs === undefined -> false',
    'isUpToDate: lastLogTerm > log.lastTerm -> >=',
    'judgeFreeze: num === seen -> <=',
    'judgeInstall: num === seen -> <=',
    'judgeDelete: num === seen -> <=',
    'claim: config.num === now -> <=',
    'claim: config.num === now -> >=',
    'claim: config.num === now -> true',
    'isSame: other !== undefined -> true',
  ],
  'equivalent: both branches give the same result in the affected case': [
    'passesConsistencyCheck: prevLogIndex < log.snapshotIndex -> <=',
    'conflictAt: Math.min(log.lastIndex, prevLogIndex + entries.length) -> the second',
    'leaderCommitIndex: matchIndex > n -> >=',
    'shardsOf: arriving === undefined -> false',
  ],
  'equivalent: the conflict hint of a follower never points past the rejected request': [
    'nextIndexAfterConflict: Math.min(next, args.prevLogIndex) -> the first',
  ],

  // --- Different from the original code, but also correct
  'still correct: a timeout only expires slightly earlier or later': [
    'hasExpired: nowMs - sinceMs >= expiryMs -> >',
    'wantsBackup: nowMs - running.sinceMs > STRAGGLER_FACTOR * usualMs -> >=',
  ],
  'still correct: the client learns the same result from one more get': [
    "hasAcquired: outcome === 'OK' -> false",
    "hasReleased: outcome === 'OK' -> false",
  ],
  'still correct: the leader only resends entries that the follower already has': [
    'initialProgress: log.lastIndex + 1 -> the first',
    'passesConsistencyCheck: prevLogIndex < log.snapshotIndex -> false',
    'conflictHint: term === undefined -> false',
    'conflictHint: log.lastIndex + 1 -> the first',
    'nextIndexAfterConflict: conflictTerm === 0 -> >=',
    'nextIndexAfterConflict: conflictTerm === 0 -> true',
    'nextIndexAfterConflict: conflictTerm === 0 -> false',
    'nextIndexAfterConflict: own === undefined -> true',
    'nextIndexAfterConflict: own + 1 -> the first',
  ],

  // --- Incorrect, but only in cases that the reference code never reaches or that only cost time
  'caught by the unit tests in mapreduce/job-table.prop.test.ts': [
    'wantsBackup: !job.backups || usualMs === undefined -> true',
    'wantsBackup: nowMs - running.sinceMs -> the first',
    'wantsBackup: nowMs - running.sinceMs > STRAGGLER_FACTOR * usualMs -> true',
    'wantsBackup: nowMs - running.sinceMs > STRAGGLER_FACTOR * usualMs -> false',
  ],
  'caught by the unit tests in raft/core/rules.test.ts': [
    'mayGrantVote: state.votedFor === args.candidateId -> false',
    "countsVote: state.role === 'candidate' -> true",
    'followerCommitIndex: Math.min(leaderCommit, prevLogIndex + entries.length) -> the first',
    'followerCommitIndex: prevLogIndex + entries.length -> the first',
    'mayCompact: index > log.snapshotIndex -> >=',
    'mayCompact: index <= lastApplied -> <',
    'mayCompact: index <= lastApplied -> true',
    'acceptsSnapshot: lastIncludedIndex > state.commitIndex -> >=',
    'retainsSuffix: log.term(lastIncludedIndex) === lastIncludedTerm -> >=',
  ],
  'caught by the unit tests in raft/rsm/rules.test.ts': [
    'hasLostLeadership: !state.isLeader -> false',
    'hasLostLeadership: state.term !== term -> <',
    'hasLostLeadership: state.term !== term -> false',
    "mayHappen: why !== 'another took its place' -> true",
    'needsSnapshot: stateSize - sizeAfterLast >= maxRaftState -> >',
    'needsSnapshot: stateSize - sizeAfterLast >= maxRaftState -> true',
    'needsSnapshot: stateSize - sizeAfterLast -> the first',
    'acceptsSnapshot: index > lastApplied -> >=',
    'acceptsSnapshot: index > lastApplied -> true',
  ],
  'caught by the unit tests in shardkv/group-machine.test.ts': [
    "judgeFreeze: status !== 'absent' -> true",
    'judgeFreeze: num === seen -> >=',
    'judgeFreeze: num === seen -> true',
    'judgeInstall: num < seen -> <=',
    'judgeDelete: num < seen -> false',
    'judgeDelete: num === seen -> >=',
    'judgeDelete: num === seen -> true',
    "judgeDelete: status !== 'serving' -> true",
    "judgeDelete: num === seen && status !== 'serving' -> true",
    'snapshotOf: arriving === undefined -> true',
    'snapshotOf: arriving === undefined -> false',
    'shardsOf: arriving === undefined -> true',
  ],
  'caught by the unit tests in shardkv/ctrler-rules.test.ts': [
    'claim: config.num === now && isSame(config, current.config) -> false',
    'claim: isMaybe -> true',
    'claim: config.num < now -> <=',
    'claim: config.num < now -> true',
    'claim: isMaybe && config.num < now -> true',
    'claim: isMaybe && config.num < now -> false',
    'isSuperseded: seen > num -> >=',
    'isSuperseded: seen > num -> true',
    'isSuperseded: seen > num -> false',
    'mayReplace: (current?.num ?? 0) < num -> <=',
  ],
};

/** Maps the name of a mutant to the reason why it is allowed to survive. */
export const survivors: ReadonlyMap<string, string> = new Map(
  Object.entries(byReason).flatMap(([reason, names]) => names.map((name) => [name, reason])),
);
