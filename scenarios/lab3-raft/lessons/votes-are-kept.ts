import type { ClusterState, Lesson, Move, RunSpec } from '../../../framework/authoring/index.ts';
import type { RequestVoteReply, Role } from '../../../raft/index.ts';
import { ANN, crash, names, partition, pay, restart, S1, S2, S3, scripted } from './script.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

const run: RunSpec = { scenario: 'raft/quiet', seed: '1', params: { operations: 0 } };

const DISK = 'Memory and disk';

const reboot: readonly Move[] = [crash('s1', 500), restart('s1', 520)];

const rebootS2: readonly Move[] = [crash(S2, 500), restart(S2, 520)];

/** S1 and then S3 ask for votes in term 1, and cannot reach each other. */
function election(moves: readonly Move[]): RunSpec {
  return scripted({
    params: { servers: 3 },
    timeouts: [
      [S1, 430],
      [S3, 530],
    ],
    payments: [],
    moves: [partition([S1], [S3], 400), ...moves],
  });
}

/** All servers lose power between two deposits. */
const powerFailure = scripted({
  params: { servers: 3 },
  timeouts: [
    [S1, 10],
    [S2, 600],
  ],
  payments: [[pay(50, S1, 135), pay(20, S2, 735)]],
  moves: [S1, S2, S3].flatMap((server) => [crash(server, 300), restart(server, 400)]),
});

/** Returns the terms in which servers had a role, once per server and term. */
function termsAs(role: Role, { servers }: ClusterState): unknown[] {
  return servers.flatMap(({ updates }) => {
    const inRole = updates.filter(({ fields }) => fields['role'] === role);
    return [...new Set(inRole.map(({ fields }) => fields['term']))];
  });
}

function hasRepeat(values: readonly unknown[]): boolean {
  return new Set(values).size < values.length;
}

/** Figure 2: persistent state is "updated on stable storage before responding to RPCs". */
export const votesAreKept: Lesson = {
  name: 'votes-are-kept',
  title: 'Raft 5: What must survive a crash',
  source: 'Raft §5.2, Figure 2',
  text:
    'A server that crashes loses everything in its memory. Writing to disk is slow, so the ' +
    "servers of a bank should save only what they must. Which parts of Raft's state are those?",
  run,
  names,
  steps: [
    {
      name: 'deposit',
      act: 'Deposit $50',
      change: powerFailure,
      cast: [
        { nodes: [S1, S2, S3], text: 'Servers, each with a memory and a disk. S1 is the leader.' },
        { nodes: [ANN], text: 'A customer.' },
      ],
      panels: [DISK],
      windowMs: [134, 245],
      say:
        'The deposit is committed, and Ann has her confirmation. Each server has the entry in ' +
        'its log, and has applied it to its balance.',
      highlight: [{ message: 'Pay' }, { message: 'Pay.reply' }],
      shows: [{ node: S3, fields: { balance: 50 }, byMs: 245 }],
    },
    {
      name: 'log-in-memory',
      act: 'Keep the logs only in memory',
      change: { ...powerFailure, bug: 'R4' },
      setup:
        'Three copies may seem safe enough without a disk. But now the power fails, and all ' +
        'three servers restart.',
      panels: [DISK],
      windowMs: [290, 630],
      say:
        'Every copy is gone, and S2 is elected with an empty log. A server must write an entry ' +
        'to its disk before it tells the leader that it has stored it.',
      highlight: [
        { node: S2, note: 'empty log' },
        { panel: DISK, ids: ['disk: log'], note: 'the entry was never saved' },
      ],
      reason: 'S2 is the leader of term 2, but its log lacks',
      violation: "Ann's confirmed deposit of $50 no longer exists on any server.",
    },
    {
      name: 'log-on-disk',
      act: 'Save the logs, and cut the power again',
      change: powerFailure,
      setup: 'Raft saves three things: the log, the current term, and the vote in that term.',
      ask: {
        question: 'What does a server have right after its restart?',
        options: ['The entry, and $0', 'The entry, and $50', 'No entry, but $50'],
        answer: 'The entry, and $0',
        whyNot: {
          'The entry, and $50':
            'commitIndex is not saved, so the server cannot know yet that it may apply the entry.',
          'No entry, but $50': 'It is the log that is on disk. The balance was only in memory.',
        },
      },
      panels: [DISK],
      windowMs: [290, 450],
      askAtMs: 301,
      say:
        'The logs are back, but commitIndex and the balance start from zero. Neither needs to ' +
        'be saved, because both can be worked out again.',
      highlight: [{ panel: DISK, ids: ['memory: log', 'disk: log'], note: 'read from disk' }],
    },
    {
      name: 'replay',
      act: 'Elect a leader, and deposit $20',
      change: powerFailure,
      panels: [DISK],
      windowMs: [590, 840],
      say:
        'S2 commits the new entry, and with it the one before. Every server applies its log ' +
        'from the start, and arrives at $70. Why must the term and the vote be saved as well?',
      highlight: [
        { message: 'Pay' },
        { message: 'Pay.reply' },
        { panel: DISK, ids: ['memory: balance'], note: 'rebuilt from the log' },
      ],
      shows: [{ node: S3, fields: { balance: 70 }, byMs: 840 }],
    },
    {
      name: 'cut',
      formerNumber: 1,
      act: 'Cut the link between S1 and S3',
      change: election([]),
      setup: 'Start again with three new servers. S1 will time out first, but cannot reach S3.',
      panels: [DISK, 'Election'],
      windowMs: [420, 480],
      say:
        'S1 has its own vote and the vote of S2, which is a majority, so S1 leads term 1. S3 ' +
        'knows nothing of this, and its timer keeps running.',
      highlight: [
        { message: 'RequestVote.reply', from: S2 },
        { node: S3, note: 'missed the election' },
      ],
      shows: [{ node: S1, fields: { role: 'leader' }, byMs: 480 }],
    },
    {
      name: 'vote-in-memory',
      formerNumber: 3,
      act: 'Keep the vote only in memory',
      change: { ...election(rebootS2), bug: 'R2' },
      setup:
        'This Raft does not save votes. S2 crashes and restarts. Then S3 times out, and asks S2 ' +
        'for its vote, also in term 1.',
      ask: {
        question: 'Who leads term 1 afterwards?',
        options: ['Only S1', 'Only S3', 'Both S1 and S3'],
        answer: 'Both S1 and S3',
        whyNot: {
          'Only S1': 'S2 has no record of its vote, so it has no reason to deny S3.',
          'Only S3': 'Only a higher term deposes a leader, and S3 is in the same term.',
        },
      },
      panels: [DISK, 'Election'],
      windowMs: [490, 600],
      askAtMs: 501,
      say:
        'S2 votes a second time, so S1 and S3 each have a majority. They could now commit ' +
        'different payments with the same index and term.',
      highlight: [
        { node: S2, note: 'voted twice' },
        { panel: DISK, ids: ['disk: vote'], note: 'no vote was saved' },
        { message: 'RequestVote.reply', from: S2 },
      ],
      reason: 'two leaders in term 1: S1 and S3',
      violation: 'S1 and S3 are both leaders of term 1.',
    },
    {
      name: 'vote-on-disk',
      formerNumber: 2,
      act: 'Save the vote before replying',
      change: election(rebootS2),
      setup: 'The crash is the same, but S2 wrote its term and its vote to disk before it replied.',
      panels: [DISK, 'Election'],
      windowMs: [490, 600],
      say:
        'S2 reads "term 1, voted for S1" from its disk, and denies S3. The rule for votes is ' +
        'the rule for entries: save a promise before you make it.',
      highlight: [
        { message: 'RequestVote.reply', from: S2, note: 'no, I voted for S1' },
        { node: S2, note: 'restarted' },
        { panel: DISK, ids: ['disk: vote'] },
      ],
      shows: [{ node: S3, fields: { role: 'candidate', term: 1 }, byMs: 600 }],
    },
  ],
  challenge: {
    title: 'Elect two leaders',
    text:
      'This Raft does not save its vote, and now it has five servers. Make it elect two ' +
      'leaders in one term.',
    run: { ...run, params: { servers: 5, operations: 0 } },
    bug: 'R2',
    goal: { check: RAFT_CHECKS.electionSafety },
    maxMoves: 4,
    startMs: 300,
    hints: [
      'Two majorities of five share at least one server. That server must vote twice.',
      'Before the first election, split four servers into two pairs, and let the fifth server ' +
        'reach both pairs.',
      'Crash and restart the server that reaches both pairs after it has voted for one pair, ' +
        'and before the other pair starts an election.',
    ],
    milestones: [
      {
        text: 'Two servers ask for votes in the same term',
        isReached: (state) => hasRepeat(termsAs('candidate', state)),
      },
      {
        text: 'One server votes for both of them',
        isReached: ({ messages }) =>
          hasRepeat(
            messages.flatMap(({ type, from, content }) => {
              const reply =
                type === 'RequestVote.reply' ? (content as RequestVoteReply) : undefined;
              return reply?.voteGranted === true ? `${from} ${reply.term}` : [];
            }),
          ),
      },
      {
        text: 'Both get a majority',
        isReached: (state) => hasRepeat(termsAs('leader', state)),
      },
    ],
    diff: {
      file: 'raft/core/step.ts',
      correct: 'vote: isVoteChanged\n  ? { currentTerm, votedFor }\n  : undefined,',
      buggy: 'vote: isVoteChanged\n  ? { currentTerm }\n  : undefined,',
    },
    solution: [
      {
        do: 'partition',
        sides: [
          ['s0', 's4'],
          ['s2', 's3'],
        ],
        atMs: 300,
      },
      ...reboot,
    ],
    debrief:
      'Any two majorities share a server, and Raft relies on that server to remember its vote. ' +
      'If it forgets the vote, two candidates can win the same term.',
  },
};
