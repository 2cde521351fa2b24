import { raftRules } from '../../../raft/index.ts';
import { type Entry, withPort, withRule } from './parts.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/** Known bugs in leader election (§5.2, §5.4.1). */
export const elections: readonly Entry[] = [
  {
    id: 'R1',
    title: 'Every vote request resets the election timer',
    guarantee: 'a server that can win eventually starts an election',
    class: 'liveness',
    lesson:
      'Only granting a vote should reset the timer. Otherwise a server with a stale log, ' +
      'which can never win, keeps the servers that could win from starting an election.',
    scenarios: ['raft/stale-candidates'],
    ...withRule({ restartsElectionTimer: () => true }),
  },
  {
    id: 'R3',
    title: 'All servers have the same election timeout',
    guarantee: 'split votes are rare',
    class: 'liveness',
    lesson:
      'Election timeouts are randomized each time so that one server times out before the ' +
      'others. With a constant timeout, all servers become candidates together and split the ' +
      'vote repeatedly.',
    scenarios: ['raft/chaos-5'],
    ...withPort({ electionTimeoutMs: () => 500 }),
  },
  {
    id: 'R5',
    title: 'Terms in replies are ignored',
    guarantee: 'a deposed leader steps down when it learns of a newer term',
    class: 'safety',
    lesson:
      'A partitioned leader may learn that it was deposed only from the replies to its ' +
      'heartbeats. If it ignores their terms, it continues to act as leader.',
    scenarios: ['raft/deaf-leader', 'raft/chaos-5'],
    ...withRule({
      adoptsTerm: (state, term, seenIn) => seenIn === 'request' && term > state.currentTerm,
    }),
  },
  {
    id: 'R6',
    title: 'The longer log is considered more up-to-date',
    guarantee: RAFT_CHECKS.leaderCompleteness,
    class: 'safety',
    lesson:
      'A long log can contain many entries that no other server has. Compare the terms of the ' +
      'last entries first, and the lengths only if those terms are equal (§5.4.1).',
    scenarios: ['raft/chaos-5'],
    ...withRule({
      isUpToDate: ({ log }, { lastLogIndex }) => lastLogIndex >= log.lastIndex,
    }),
  },
  {
    id: 'R7',
    title: 'Stepping down within a term clears the vote',
    guarantee: RAFT_CHECKS.electionSafety,
    class: 'safety',
    lesson:
      'A vote is valid for the whole term. A candidate that clears its vote when it becomes a ' +
      'follower in the same term can vote twice.',
    scenarios: ['raft/chaos-5', 'raft/hunt-5'],
    ...withRule({ voteAfterSteppingDown: () => undefined }),
  },
  {
    id: 'R9',
    title: 'Votes from an earlier election are counted',
    guarantee: RAFT_CHECKS.electionSafety,
    class: 'safety',
    lesson:
      'A reply can be delayed arbitrarily. A vote in term 7 does not count in term 8, in ' +
      'which the voter may have chosen another candidate.',
    scenarios: ['raft/late-votes'],
    ...withRule({
      countsVote: (state, _args, reply) => reply.voteGranted && state.role === 'candidate',
    }),
  },
  {
    id: 'R11',
    title: 'Voters compare only the last log terms, not the log lengths',
    guarantee: RAFT_CHECKS.leaderCompleteness,
    class: 'safety',
    lesson:
      'If two logs end in the same term, the shorter one can lack committed entries that the ' +
      'longer one has. A voter must therefore also compare the lengths (§5.4.1).',
    scenarios: ['raft/chaos-5'],
    ...withRule({
      isUpToDate: ({ log }, { lastLogTerm }) => lastLogTerm >= log.lastTerm,
    }),
  },
  {
    id: 'R14',
    title: 'A server ignores the vote that it already cast',
    guarantee: RAFT_CHECKS.electionSafety,
    class: 'safety',
    lesson:
      'Each server votes once per term, which is why two candidates cannot both win a ' +
      'majority in one term (§5.2).',
    scenarios: ['raft/chaos-5'],
    ...withRule({
      mayGrantVote: (state, args) =>
        args.term >= state.currentTerm && raftRules.isUpToDate(state, args),
    }),
  },
  {
    id: 'R69',
    title: 'The election timeout uses the wall clock',
    guarantee: 'a failed leader is replaced after a timeout',
    class: 'liveness',
    lesson:
      'A timeout is a duration. A deadline stored as wall-clock time is postponed when the ' +
      'clock is set back: a server whose clock was an hour ahead starts no election for an ' +
      'hour.',
    scenarios: ['raft/wrong-clocks'],
    ...withPort({ elapsedMs: (env) => env.now() }),
  },
  {
    id: 'R18',
    title: 'Every reply is counted as a vote',
    guarantee: RAFT_CHECKS.electionSafety,
    class: 'safety',
    lesson:
      'A server also replies when it denies its vote, because it has voted for another ' +
      'candidate or has a more up-to-date log. Count only the votes that were granted.',
    scenarios: ['raft/chaos-5'],
    ...withRule({
      countsVote: ({ role, currentTerm }, { term }) => role === 'candidate' && term === currentTerm,
    }),
  },
  {
    id: 'R51',
    title: 'Half of the servers count as a quorum',
    guarantee: 'any two quorums share a server',
    class: 'safety',
    lesson:
      'Two halves of a cluster need not overlap, so each half can elect its own leader. This ' +
      'bug accepts half of the servers, rounded down, so two of five servers can elect a ' +
      'leader or commit an entry. A quorum must contain more than half of the servers.',
    scenarios: ['raft/chaos-5'],
    ...withRule({ isQuorum: (state, servers) => 2 * servers >= state.size - 1 }),
  },
];
