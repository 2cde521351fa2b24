/** The names of Raft's invariants in results. Hints, lessons and known bugs refer to them. */
export const RAFT_CHECKS = {
  commitRule: 'a leader commits only an entry of its own term that a majority has stored',
  conflictsOnly: 'a follower removes entries only if they conflict with those of the leader',
  durablePromises: 'the term, vote and log entries that a server has acknowledged survive a crash',
  electedByMajority: 'a leader has the votes of a majority',
  electionSafety: 'at most one leader is elected per term (Election Safety)',
  leaderAppendOnly: 'a leader never overwrites or deletes its entries (Leader Append-Only)',
  leaderCompleteness: "a leader's log contains all committed entries (Leader Completeness)",
  logMatching: 'logs that share an entry are identical up to that entry (Log Matching)',
  matchIndex: "a leader's matchIndex covers only entries that the follower has",
  monotone:
    "a server's term and indices never decrease, and it never changes its vote within a term",
  snapshotKeepsSuffix: 'a follower keeps the matching entries that follow an installed snapshot',
  stateMachineSafety: 'all servers apply the same entry at each index (State Machine Safety)',
  termAdoption: 'a server adopts any higher term that it receives',
} as const;
