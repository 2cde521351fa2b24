import type { Hint } from '../../framework/pack/pack.ts';
import { RAFT_CHECKS } from '../../raft/checking/check-names.ts';
import { labHints } from '../handout-rules.ts';

const BACKUP = ['TestBackup3B', 'TestFigure8Unreliable3C'];

/** Debugging hints that are shown when one of the Raft checks fails. */
export const hints: readonly Hint[] = labHints([
  {
    checks: [RAFT_CHECKS.electionSafety, 'at most one leader is elected per term'],
    guarantee: 'Election Safety: at most one leader can be elected in a given term',
    source: 'Raft §5.2, Figure 3',
    part: '3A',
    tests: ['TestInitialElection3A', 'TestReElection3A', 'TestManyElections3A'],
  },
  {
    checks: [RAFT_CHECKS.electedByMajority],
    guarantee:
      'a candidate becomes leader only with votes for its term from a majority of all servers',
    source: 'Raft §5.2',
    part: '3A',
    tests: ['TestReElection3A', 'TestFailNoAgree3B'],
  },
  {
    checks: [RAFT_CHECKS.termAdoption, 'servers agree on the term'],
    guarantee:
      'a server that sees a newer term in a request or reply adopts it and becomes a follower',
    source: 'Raft §5.1, Figure 2 "Rules for Servers, All Servers"',
    part: '3A',
    tests: ['TestReElection3A', 'TestRejoin3B'],
  },
  {
    checks: ['requests from earlier terms are rejected'],
    guarantee: 'a request from an earlier term is rejected and changes no state',
    source: 'Raft §5.1, Figure 2 "Receiver implementation"',
    part: '3A',
    tests: [],
  },
  {
    checks: ['a leader stops its background work when its term ends'],
    guarantee:
      'an idle leader sends heartbeats at the same rate, however often it has been leader before',
    source: 'lab 3A: at most ten heartbeats per second',
    part: '3A',
    tests: ['TestCount3B'],
  },
  {
    checks: ['a leader keeps its term while a follower is unreachable'],
    guarantee: 'a slow or failing call to one follower does not delay the heartbeats to the others',
    source: 'Raft §5.1: servers issue RPCs in parallel',
    part: '3A',
    tests: ['TestFailAgree3B'],
  },
  {
    checks: ['a candidate becomes a follower when another server wins its term'],
    guarantee:
      'a candidate becomes a follower when it receives a message from the leader of its term',
    source: 'Raft §5.2, Figure 2 "Rules for Servers, Candidates"',
    part: '3A',
    tests: [],
  },
  {
    checks: [
      'a server resets its election timer when it grants a vote',
      'a rejected request does not reset the election timer',
      'electing a new leader takes few terms',
    ],
    guarantee:
      'a server starts an election only after a timeout with no heartbeat and no vote granted',
    source: 'Raft §5.2, Figure 2 "Rules for Servers, Followers"',
    part: '3A',
    tests: ['TestReElection3A', 'TestManyElections3A'],
  },
  {
    checks: [
      'commands do not get slower over time',
      'the heartbeat rate does not drop over time',
      'the rate of RPCs to a crashed server stays bounded',
    ],
    guarantee: 'the failure of a minority of servers does not delay the other servers',
    source: 'Raft §5.3, §5.5',
    part: '3B',
    tests: ['TestCount3B', 'TestFollowerFailure3B'],
  },
  {
    checks: [
      'a follower catches up without a new command',
      'a leader commits without a new command',
    ],
    guarantee:
      "every server's service receives all committed state, even if no further command arrives",
    source: 'Raft §5.3, §7, Figure 13',
    tests: [],
  },
  {
    checks: ['Start returns the term of the new entry'],
    guarantee: 'Start returns the term in which the leader appended the command',
    source: 'lab 3B',
    part: '3B',
    tests: ['TestConcurrentStarts3B'],
  },
  {
    checks: ["the first leader's term is at least 1"],
    guarantee: 'each election starts a new term, so the first term with a leader is at least 1',
    source: 'Raft §5.1, Figure 2 "Rules for Servers, Candidates"',
    part: '3A',
    tests: ['TestInitialElection3A'],
  },
  {
    checks: [
      RAFT_CHECKS.durablePromises,
      'a server persists its state before others depend on it',
      "a server's term never decreases",
    ],
    guarantee: 'state that a server has exposed to other servers survives a crash',
    source: 'Raft §5.1, Figure 2 "Updated on stable storage before responding to RPCs"',
    part: '3C',
    tests: ['TestPersist13C', 'TestPersist23C', 'TestFigure83C'],
  },
  {
    checks: [RAFT_CHECKS.monotone, 'a server votes at most once per term'],
    guarantee:
      'a server votes once per term, and its term, commitIndex and lastApplied never decrease',
    source: 'Raft §5.2, Figure 2 "State"',
    tests: ['TestReElection3A', 'TestFigure8Unreliable3C'],
  },
  {
    checks: [RAFT_CHECKS.leaderAppendOnly],
    guarantee: 'Leader Append-Only: a leader never overwrites or deletes entries in its log',
    source: 'Raft §5.3, Figure 3',
    part: '3B',
    tests: ['TestConcurrentStarts3B', 'TestRejoin3B'],
  },
  {
    checks: [RAFT_CHECKS.logMatching],
    guarantee:
      'Log Matching: if two logs have an entry with the same index and term, they are ' +
      'identical up to that entry',
    source: 'Raft §5.3, Figure 3',
    part: '3B',
    tests: ['TestRejoin3B', ...BACKUP],
  },
  {
    checks: ["a candidate's lastLogTerm is at least the term of the last entry that it applied"],
    guarantee:
      "a server's log ends with an entry that is at least as recent as any that it applied",
    source: 'Raft §5.3, §7; Figure 13, steps 6 and 7',
    part: '3D',
    tests: ['TestSnapshotInstall3D'],
  },
  {
    checks: [RAFT_CHECKS.matchIndex],
    guarantee: 'a leader counts an entry as replicated only if the follower has stored it',
    source: 'Raft §5.3, Figure 2 "matchIndex"',
    part: '3B',
    tests: ['TestRejoin3B', 'TestFigure8Unreliable3C'],
  },
  {
    checks: [RAFT_CHECKS.commitRule],
    guarantee:
      'a leader advances commitIndex only to an entry of its own term that a majority stores',
    source: 'Raft §5.4.2, Figure 8',
    part: '3B',
    tests: ['TestFigure83C'],
  },
  {
    checks: [RAFT_CHECKS.leaderCompleteness, 'a committed command stays in the log'],
    guarantee: 'Leader Completeness: every committed entry is in the logs of all later leaders',
    source: 'Raft §5.4, Figure 3',
    part: '3B',
    tests: ['TestFigure83C', 'TestReliableChurn3C', 'TestUnreliableChurn3C'],
  },
  {
    checks: [
      RAFT_CHECKS.stateMachineSafety,
      'all servers apply the same commands',
      'entries are applied in index order, without gaps',
      'Raft delivers each index once, and in order',
      RAFT_CHECKS.logMatching,
    ],
    when: ({ scenario }) => scenario.startsWith('raft/snapshot'),
    guarantee:
      'a snapshot replaces a prefix of the log, and later entries keep their index and term',
    source: 'Raft §7, Figure 13',
    part: '3D',
    tests: ['TestSnapshotBasic3D', 'TestSnapshotInstall3D', 'TestSnapshotInit3D'],
  },
  {
    checks: [
      RAFT_CHECKS.stateMachineSafety,
      'all servers apply the same commands',
      'the history is linearizable',
    ],
    guarantee: 'State Machine Safety: no two servers apply different commands at the same index',
    source: 'Raft §5.4.3, Figure 3',
    part: '3B',
    tests: ['TestRejoin3B', 'TestFigure83C', 'TestFigure8Unreliable3C'],
  },
  {
    checks: [
      'entries are applied in index order, without gaps',
      'Raft delivers each index once, and in order',
      'log indices continue to increase after a restart',
      'a snapshot is a string',
    ],
    guarantee:
      'each index is applied once and in order, and a snapshot never rolls the service back',
    source: 'Raft §5.3, §7; Figure 2 "lastApplied"',
    tests: ['TestBasicAgree3B', 'TestSnapshotInstall3D', 'TestSnapshotAllCrash3D'],
  },
  {
    checks: [
      'a leader is elected within 5 s',
      'the leader and the term do not change while nothing fails',
      'a leader accepts commands',
      'a leader accepts every command',
      'a server is up',
    ],
    guarantee: 'a connected majority elects a leader within 5 s and keeps that leader',
    source: 'Raft §5.2, §5.6 (timing)',
    part: '3A',
    tests: ['TestInitialElection3A', 'TestManyElections3A'],
  },
  {
    checks: ['a leader is elected after the faults have ended'],
    guarantee: 'after all faults have ended, one server is the leader and all others follow it',
    source: 'Raft §5.1, §5.2, §5.6 (timing)',
    part: '3A',
    tests: ['TestReElection3A', 'TestManyElections3A'],
  },
  {
    checks: [
      'a command is committed within 10 s',
      'every command that the leader accepts is committed',
    ],
    guarantee:
      'all connected servers promptly apply a command accepted by the leader of a majority',
    source: 'Raft §5.3',
    tests: ['TestFailAgree3B', ...BACKUP],
  },
  {
    checks: [
      'all servers apply the same log after the faults have ended',
      'a command is committed within 31 s',
      'a reconnected server catches up',
    ],
    guarantee: 'after all faults have ended, every server catches up',
    source: 'Raft §5.3, §5.5, §7',
    tests: ['TestUnreliableAgree3C', 'TestSnapshotInstallCrash3D'],
  },
  {
    checks: [
      'a term lasts long enough to commit concurrent commands',
      'a deposed leader steps down',
    ],
    guarantee:
      'a server changes its term only after an election timeout or when it sees a newer term',
    source: 'Raft §5.2',
    part: '3A',
    tests: ['TestReElection3A', 'TestCount3B'],
  },
  {
    checks: [
      'no leader is elected without a majority',
      'nothing is committed without a quorum',
      'no entry is applied before a command is submitted',
    ],
    guarantee: 'electing a leader or committing an entry requires a majority of all servers',
    source: 'Raft §5.2, §5.3',
    tests: ['TestReElection3A', 'TestFailNoAgree3B'],
  },
  {
    checks: [
      'commands get consecutive indices',
      'concurrent commands get consecutive indices',
      'a command submitted after the partition heals gets index 2 or 3',
    ],
    guarantee: 'commands get the indices 1, 2, 3 and so on, with no other entries in between',
    source: 'the labs: TestBasicAgree3B',
    part: '3B',
    tests: ['TestBasicAgree3B', 'TestFailNoAgree3B'],
  },
  {
    checks: [
      'an election does not use too many RPCs',
      'committing commands does not use too many RPCs',
      'an idle cluster does not send too many RPCs',
      'replication does not send too many bytes',
    ],
    guarantee:
      'elections, agreement and idle periods use few RPCs, and each command is sent once per peer',
    source: 'lab 3: TestCount3B, TestRPCBytes3B; at most ten heartbeats per second',
    tests: ['TestCount3B', 'TestRPCBytes3B'],
  },
  {
    checks: [
      'the persisted state stays within its size limit',
      'memory use does not grow with the number of operations',
    ],
    guarantee: 'entries covered by a snapshot are removed from the log, both in memory and on disk',
    source: 'Raft §7',
    part: '3D',
    tests: ['TestSnapshotBasic3D', 'TestSnapshotAllCrash3D'],
  },
  {
    checks: ['a server can read its saved state after a restart'],
    guarantee:
      'after a crash, a server either reads the state that it wrote or detects the corruption',
    source: 'Raft §5.1; docs/faults.md',
    part: '3C',
    tests: [],
  },
  {
    checks: ['any value can be a command'],
    guarantee: 'Raft replicates a command without looking at it',
    source: 'lab 3B',
    part: '3B',
    tests: [],
  },
  {
    checks: [RAFT_CHECKS.conflictsOnly, RAFT_CHECKS.snapshotKeepsSuffix],
    guarantee: 'a follower keeps every entry that matches the log of its leader',
    source: 'Raft Figure 2 "AppendEntries RPC", Figure 13',
    part: '3B',
    tests: [],
  },
  {
    checks: ['a saved snapshot is replaced only by another snapshot'],
    guarantee: 'the persisted log always has the snapshot that it continues from',
    source: 'Raft §7; lab 3D: the persister',
    part: '3D',
    tests: [],
  },
  {
    checks: ['snapshots keep the costs of Raft independent of its history'],
    scenarios: ['raft/growth'],
    isEssential: true,
    guarantee:
      'a server stores, and a lagging follower receives, only a snapshot and the entries after it',
    source: 'Raft §7',
    part: '3D',
    tests: [],
  },
]);
