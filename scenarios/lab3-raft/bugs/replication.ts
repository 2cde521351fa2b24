import { raftRules } from '../../../raft/index.ts';
import { type Entry, withPort, withRule } from './parts.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/** Known bugs in log replication and commitment (§5.3, §5.4.2). */
export const replication: readonly Entry[] = [
  {
    id: 'R10',
    title: 'A re-elected leader accepts replies from its earlier term',
    guarantee: 'matchIndex never exceeds what the follower has stored',
    class: 'safety',
    lesson:
      'A re-elected leader can receive replies to requests from its earlier term. Another ' +
      'leader may since have overwritten the entries that those replies acknowledge.',
    scenarios: ['raft/late-replies'],
    ...withRule({ isCurrentReply: () => true }),
  },
  {
    id: 'R8',
    title: 'Heartbeats skip the consistency check',
    guarantee: RAFT_CHECKS.stateMachineSafety,
    class: 'safety',
    lesson:
      'A heartbeat is an ordinary AppendEntries request, so prevLogIndex and prevLogTerm must ' +
      "be checked. Otherwise a follower applies the leader's commitIndex to a log that differs " +
      "from the leader's.",
    scenarios: ['raft/chaos-5'],
    ...withRule({
      passesConsistencyCheck(state, args) {
        return args.entries.length === 0 || raftRules.passesConsistencyCheck(state, args);
      },
      followerCommitIndex: (state, { leaderCommit, entries, prevLogIndex }) => {
        const last = entries.length === 0 ? leaderCommit : prevLogIndex + entries.length;
        return Math.max(state.commitIndex, Math.min(leaderCommit, last));
      },
    }),
  },
  {
    id: 'R13',
    title: 'Older entries are committed by counting replicas',
    guarantee: RAFT_CHECKS.leaderCompleteness,
    class: 'safety',
    lesson:
      'An entry from an earlier term can be overwritten even if a majority stores it, because ' +
      'a server whose log ends in a later term can still be elected (Figure 8). A leader must ' +
      'first replicate an entry of its own term to a majority. Committing that entry also ' +
      'commits the older ones (§5.4.2).',
    scenarios: ['raft/figure-8-by-hand', 'raft/chaos-5', 'raft/hunt-5'],
    ...withRule({
      leaderCommitIndex(state) {
        const { progress, me, log, currentTerm } = state;
        const matched = progress.map(({ matchIndex }) => matchIndex);
        // The reference Raft leaves the leader's own match index at 0 until the leader has stored
        // an entry of its current term. Until then, use the index of its last entry from an earlier
        // term.
        let own = matched[me] ?? 0;
        if (own === 0) for (own = log.lastIndex; own > 0 && log.term(own) === currentTerm;) own--;
        matched[me] = own;
        matched.sort((a, b) => b - a);
        const n = matched.find((_, servers) => raftRules.isQuorum(state, servers + 1)) ?? 0;
        return Math.max(state.commitIndex, n);
      },
    }),
  },
  {
    id: 'R15',
    title: "A follower's commitIndex can decrease",
    guarantee: 'committed entries stay committed',
    class: 'safety',
    lesson:
      'A delayed AppendEntries request can end before entries that the follower has already ' +
      'committed. min(leaderCommit, index of last new entry) is then below commitIndex, so the ' +
      'follower must use that value only to raise commitIndex.',
    scenarios: ['raft/chaos-5'],
    ...withRule({
      followerCommitIndex: (_state, { leaderCommit, prevLogIndex, entries }) =>
        Math.min(leaderCommit, prevLogIndex + entries.length),
    }),
  },
  {
    id: 'R17',
    title: 'AppendEntries truncates without a conflict',
    guarantee: 'entries that a follower has acknowledged stay in its log',
    class: 'safety',
    lesson:
      'AppendEntries requests can be reordered. If a follower always truncates its log, an old ' +
      'request that arrives late removes the entries of a newer one, which the leader has ' +
      'already counted as replicated.',
    scenarios: ['raft/chaos-5'],
    ...withRule({
      conflictAt: ({ log }, { prevLogIndex }) =>
        prevLogIndex >= log.snapshotIndex && prevLogIndex < log.lastIndex
          ? prevLogIndex + 1
          : undefined,
    }),
  },
  {
    id: 'R19',
    title: "A reply is assumed to acknowledge the leader's whole log",
    guarantee: 'matchIndex never exceeds what the follower has stored',
    class: 'safety',
    lesson:
      "The leader's log can grow while a request is in flight. The reply acknowledges only " +
      'the entries in the request, up to prevLogIndex + entries.length.',
    scenarios: ['raft/chaos-5'],
    ...withRule({ matchIndexAfter: ({ log }) => log.lastIndex }),
  },
  {
    id: 'R21',
    title: 'A new leader assumes that all logs match its own',
    guarantee: 'matchIndex never exceeds what the follower has stored',
    class: 'safety',
    lesson:
      'nextIndex is a guess that is corrected if it is wrong. matchIndex records what is ' +
      'known to be replicated, and a new leader knows nothing yet.',
    scenarios: ['raft/chaos-5'],
    ...withRule({
      initialProgress: ({ log }) => ({
        nextIndex: log.lastIndex + 1,
        matchIndex: log.lastIndex,
      }),
    }),
  },
  {
    id: 'R20',
    title: 'The leader writes a new command right after the last committed entry',
    seam: 'contract',
    guarantee: RAFT_CHECKS.leaderAppendOnly,
    class: 'safety',
    lesson:
      'Uncommitted commands already occupy positions in the log. A leader only ever appends ' +
      'to the end of its log (§5.3).',
    scenarios: ['raft/concurrent-starts', 'raft/chaos-5'],
    edit: {
      file: 'examples/raft-async.ts',
      find: 'isLeader: false };\n    const index = log.lastIndex + 1;\n',
      replace: 'isLeader: false };\n    const index = this.commitIndex + 1;\n',
    },
  },
  {
    id: 'R25',
    title: 'The leader backs up one entry at a time',
    guarantee: 'a follower with a long conflicting log catches up quickly',
    class: 'liveness',
    lesson:
      'Each decrement of nextIndex costs a round trip, and thousands of entries can conflict. ' +
      'If the follower returns the conflicting term, the leader can skip all entries of that ' +
      'term at once (§5.3).',
    scenarios: ['raft/backup-unreliable'],
    ...withRule({ nextIndexAfterConflict: (_state, _to, { prevLogIndex }) => prevLogIndex }),
  },
  {
    id: 'R31',
    title: 'Two tasks apply entries',
    guarantee: 'entries are applied in order',
    class: 'safety',
    lesson:
      'Two tasks that each take the next entry and then deliver it can deliver in either ' +
      'order. Use a single applier, or hold one lock across both steps.',
    scenarios: ['raft/chaos-5'],
    ...withPort({
      apply: (env, apply, message) =>
        void env.setTimer(env.random.below(3), () => void apply(message)),
    }),
  },
  {
    id: 'R47',
    title: 'Heartbeats do not carry the commit index',
    guarantee: 'a committed entry is promptly applied on all servers',
    class: 'liveness',
    lesson:
      'Heartbeats must carry leaderCommit too. Otherwise only the leader applies the last ' +
      'command before an idle period.',
    scenarios: ['raft/chaos-5'],
    ...withRule({
      followerCommitIndex: (state, args) =>
        args.entries.length === 0 ? state.commitIndex : raftRules.followerCommitIndex(state, args),
    }),
  },
];
