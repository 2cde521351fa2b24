import type { Hint } from '../../framework/authoring/index.ts';
import { MAJORITY_CHECK } from './episode-run.ts';
import { RAFT_CHECKS } from '../../raft/checking/check-names.ts';

export const hints: readonly Hint[] = [
  {
    checks: [
      RAFT_CHECKS.electionSafety,
      RAFT_CHECKS.stateMachineSafety,
      RAFT_CHECKS.leaderCompleteness,
    ],
    guarantee: "Raft's safety properties hold across all configurations",
    source: 'Ongaro 2014, §4.1',
    tests: [],
    questions: [
      'When does a configuration take effect, and what happens if its entry is truncated?',
      'What must a new leader have committed before it changes the configuration?',
      'A heartbeat has no log consistency check. What is the highest commit index that it ' +
        'can safely carry?',
    ],
  },
  {
    checks: ['a healthy group performs a valid request'],
    isEssential: true,
    guarantee: 'a group can add and remove servers, and transfer its leadership',
    source: 'Ongaro 2014, §3.10, §4',
    tests: [],
    questions: [
      'Does the leader perform the request, and reply ok when it is repeated afterwards?',
      'Can an interrupted change or transfer leave state behind that blocks the next one?',
    ],
  },
  {
    checks: [MAJORITY_CHECK, 'every joint configuration ends', 'a removed leader steps down'],
    guarantee: 'every decision is made by a majority of the latest configuration',
    source: 'Ongaro 2014, §4.2.2, §4.3',
    tests: [],
    questions: [
      'Is a learner counted in a commit, an election, a read, or the check for a quorum?',
      'Does a server count itself although its latest configuration has removed it?',
      'Does a joint configuration need a majority of the old and of the new voters?',
      'What does a newly elected leader do if it finds C_old,new, or that it is not in C_new?',
    ],
  },
  {
    checks: ['a leader rejects unsafe requests'],
    guarantee: 'an administrator cannot make the group unsafe or unavailable by mistake',
    source: 'the handout',
    tests: [],
    questions: ['Which requests does the handout say to reject, and does the leader do so?'],
  },
  {
    checks: ['an old transfer does not depose the leader'],
    guarantee: 'only the current leader can make a server start an election at once',
    source: 'Ongaro 2014, §3.10, §4.2.3',
    tests: [],
    questions: ['What does a server do with a TimeoutNow request from an earlier term?'],
  },
  {
    checks: ['reads bypass the log'],
    isEssential: true,
    guarantee: 'a read writes no log entry',
    source: 'Ongaro 2014, §6.4',
    tests: [],
    questions: ['How can a leader confirm that it still leads without appending an entry?'],
  },
  {
    checks: [
      'the members agree on the configuration',
      'an acknowledged membership change stays in force',
    ],
    guarantee: 'a server uses the latest configuration in its log',
    source: 'Ongaro 2014, §4.1',
    tests: [],
    questions: [
      'Which configuration does a server use after the log entry of its latest configuration ' +
        'is overwritten?',
      "Does a snapshot store the configuration at the snapshot's index, even if the log has " +
        'a later configuration?',
      'Does a server adopt the configuration in a snapshot that it receives or recovers?',
    ],
  },
  {
    checks: ['no leader is elected during a lease'],
    guarantee: "no server votes while a leader's lease depends on it",
    source: 'Ongaro 2014, §6.4.1',
    tests: [],
    questions: [
      'Does the lease start when a heartbeat is sent or when its reply arrives? Does it ' +
        'allow for clock drift?',
      'Does a restarted follower wait for an election timeout before it votes? Does a leader ' +
        'stop using its lease once it has sent TimeoutNow?',
    ],
  },
  {
    checks: [
      'a majority of voters that can communicate accepts writes',
      'a reconnected follower does not depose the leader',
      'a removed server does not depose the leader',
    ],
    guarantee: 'a leader is replaced if and only if it cannot reach a majority',
    source: 'Ongaro 2014, §4.2.3, §6.2, §9.6',
    tests: [],
    questions: [
      'Does a leader step down when it cannot reach a majority?',
      'Does a server increment its term only after it wins a pre-vote, and adopt the higher ' +
        'term in a rejection?',
      'Does a server vote even if its own configuration omits it or the candidate (§4.1)?',
    ],
  },
  {
    checks: [
      'every leadership transfer ends',
      'a transfer takes less than an election timeout',
      'every replica catches up',
      'a joining server does not delay writes',
    ],
    guarantee:
      'membership changes and leadership transfers either finish or fail, and never leave the ' +
      'group unavailable',
    source: 'Ongaro 2014, §3.10, §4.2.1',
    tests: [],
    questions: [
      'Does the leader abort a leadership transfer that takes longer than an election ' +
        'timeout?',
      'Do servers vote in the election that TimeoutNow starts, although they have a leader?',
      'Do learners get the log without counting as voters?',
    ],
  },
  {
    checks: ['groups share their heartbeats'],
    guarantee: 'a node sends each other node one heartbeat for all groups that it leads',
    source: 'the handout',
    tests: [],
    questions: ['Which messages does a group send while all of its replicas are up to date?'],
  },
];
