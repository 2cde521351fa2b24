/** Mutants of the reference rules that no scenario detects, grouped by the reason. */
const byReason: Readonly<Record<string, readonly string[]>> = {
  // --- Equivalent to the original code
  'no count is negative or above its total, and no text is less than the empty one': [
    'mayReduce: completed === total -> >=',
    'isDone: completed === total -> >=',
    'judgePut: version === 0 -> <=',
    'isFree: value === FREE -> <=',
    'nextIndexAfterConflict: conflictTerm === 0 -> <=',
    'storedIn: version === 0 -> <=',
  ],
  'no request or entry of a server is of a later term than the server': [
    'isCurrentReply: term === state.currentTerm -> >=',
    'countsVote: args.term === state.currentTerm -> >=',
    'leaderCommitIndex: log.term(n) === currentTerm -> >=',
    'hasLostLeadership: state.term !== term -> >',
  ],
  'another condition of the same rule decides this case': [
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
  'it comes to the same in the case that is added': [
    'passesConsistencyCheck: prevLogIndex < log.snapshotIndex -> <=',
    'conflictAt: Math.min(log.lastIndex, prevLogIndex + entries.length) -> the second',
    'leaderCommitIndex: matchIndex > n -> >=',
    'shardsOf: arriving === undefined -> false',
  ],
  'no hint of a follower lies beyond the request that it refuses': [
    'nextIndexAfterConflict: Math.min(next, args.prevLogIndex) -> the first',
  ],

  // --- Different from the original code, but also correct
  'a time-out ends a moment sooner or later': [
    'hasExpired: nowMs - sinceMs >= expiryMs -> >',
    'wantsBackup: nowMs - running.sinceMs > STRAGGLER_FACTOR * usualMs -> >=',
  ],
  'one more get tells the same': [
    "hasAcquired: outcome === 'OK' -> false",
    "hasReleased: outcome === 'OK' -> false",
  ],
  'the leader sends entries again that the follower has': [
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
  'mapreduce/job-table.prop.test.ts fails': [
    'wantsBackup: !job.backups || usualMs === undefined -> true',
    'wantsBackup: nowMs - running.sinceMs -> the first',
    'wantsBackup: nowMs - running.sinceMs > STRAGGLER_FACTOR * usualMs -> true',
    'wantsBackup: nowMs - running.sinceMs > STRAGGLER_FACTOR * usualMs -> false',
  ],
  'raft/core/rules.test.ts fails': [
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
  'raft/rsm/rules.test.ts fails': [
    'hasLostLeadership: !state.isLeader -> false',
    'hasLostLeadership: state.term !== term -> <',
    'hasLostLeadership: state.term !== term -> false',
    "mayHappen: why !== 'another took its place' -> true",
    'needsSnapshot: stateSize - sizeAfterLast >= maxRaftState -> >',
    'needsSnapshot: stateSize - sizeAfterLast -> the first',
    'acceptsSnapshot: index > lastApplied -> >=',
    'acceptsSnapshot: index > lastApplied -> true',
  ],
  'shardkv/group-machine.test.ts fails': [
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
  'shardkv/ctrler-rules.test.ts fails': [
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
