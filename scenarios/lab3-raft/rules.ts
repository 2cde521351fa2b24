import { RAFT_CHECKS } from '../../raft/checking/check-names.ts';
import type { RuleList } from '../handout-rules.ts';
import { brokenTiming } from './timing.ts';

const HANDOUT = 'handouts/lab3-raft.md';

export const lab3Rules: readonly RuleList[] = [
  {
    name: 'lab 3A',
    part: '3A',
    handout: `${HANDOUT}#3a-leader-election`,
    brokenAssumptions: brokenTiming,
    rules: {
      1: [
        RAFT_CHECKS.electionSafety,
        RAFT_CHECKS.electedByMajority,
        'at most one leader is elected per term',
        'no leader is elected without a majority',
      ],
      2: [[RAFT_CHECKS.monotone, 'votedFor'], 'a server votes at most once per term'],
      3: [RAFT_CHECKS.termAdoption, 'a deposed leader steps down'],
      4: ['requests from earlier terms are rejected'],
      5: ['a candidate becomes a follower when another server wins its term'],
      6: [
        'a server resets its election timer when it grants a vote',
        'a rejected request does not reset the election timer',
      ],
      7: [
        'the leader and the term do not change while nothing fails',
        'servers agree on the term',
        'a leader keeps its term while a follower is unreachable',
      ],
      8: ['a leader stops its background work when its term ends'],
    },
    limits: [
      'a leader is elected within 5 s',
      'a leader is elected after the faults have ended',
      'an election does not use too many RPCs',
      'an idle cluster does not send too many RPCs',
      'electing a new leader takes few terms',
    ],
  },
  {
    name: 'lab 3B',
    part: '3B',
    handout: `${HANDOUT}#3b-log-replication`,
    rules: {
      1: [
        'commands get consecutive indices',
        'concurrent commands get consecutive indices',
        'no entry is applied before a command is submitted',
      ],
      2: ['any value can be a command'],
      3: [
        'a follower catches up without a new command',
        'a leader commits without a new command',
        'Raft delivers each index once, and in order',
        'entries are applied in index order, without gaps',
      ],
      4: [
        RAFT_CHECKS.leaderAppendOnly,
        RAFT_CHECKS.logMatching,
        RAFT_CHECKS.leaderCompleteness,
        RAFT_CHECKS.stateMachineSafety,
      ],
      5: [RAFT_CHECKS.commitRule, 'nothing is committed without a quorum'],
      6: [RAFT_CHECKS.matchIndex],
      7: [RAFT_CHECKS.conflictsOnly],
      8: [
        [RAFT_CHECKS.monotone, 'commitIndex'],
        [RAFT_CHECKS.monotone, 'lastApplied'],
      ],
      9: ['commands do not get slower over time'],
    },
    limits: [
      'a command is committed within 10 s',
      'committing commands does not use too many RPCs',
      'replication does not send too many bytes',
      'the heartbeat rate does not drop over time',
      'the rate of RPCs to a crashed server stays bounded',
    ],
  },
  {
    name: 'lab 3C',
    part: '3C',
    handout: `${HANDOUT}#3c-persistence`,
    rules: {
      1: [
        'a server persists its state before others depend on it',
        RAFT_CHECKS.durablePromises,
        "a server's term never decreases",
      ],
      2: [],
      3: [],
    },
    limits: ['all servers apply the same log after the faults have ended'],
  },
  {
    name: 'lab 3D',
    part: '3D',
    handout: `${HANDOUT}#3d-snapshots`,
    rules: {
      1: [],
      2: ['a saved snapshot is replaced only by another snapshot'],
      3: [],
      4: [[RAFT_CHECKS.monotone, 'snapshotIndex']],
      5: [],
      6: [RAFT_CHECKS.snapshotKeepsSuffix],
      7: ["a candidate's lastLogTerm is at least the term of the last entry that it applied"],
      8: ['snapshots keep the costs of Raft independent of its history'],
    },
    limits: ['the persisted state stays within its size limit'],
  },
];
