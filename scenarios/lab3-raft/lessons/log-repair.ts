import type { Challenge, Lesson } from '../../../framework/authoring/index.ts';
import { ANN, crash, heal, names, partition, pay, restart, scripted } from './script.ts';
import { S1, S2, S3, S4, S5, timeOut } from './script.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

const run = scripted({
  timeouts: [
    [S1, 10],
    [S2, 1150],
    [S5, 2000],
    [S1, 2200],
    [S3, 2400],
  ],
  payments: [
    [pay(50, S1, 100), pay(20, S1, 350), pay(-10, S1, 510), pay(-30, S1, 1020), pay(40, S2, 1550)],
  ],
  moves: [
    // In term 1, S5 misses index 2, and indexes 3 and 4 reach no follower.
    crash(S5, 300),
    partition([S1], [S2, S3, S4, S5], 500),
    // S1 and S5 learn of term 2 from the vote requests of S2, but get none of its entries.
    restart(S5, 1145),
    heal(1145),
    partition([S1, S5], [S2, S3, S4], 1165),
    crash(S2, 1800),
    heal(1800),
  ],
});

const challenge: Challenge = {
  title: 'Elect a server that is behind',
  text:
    'These voters compare only the terms of the last entries, and ignore the lengths of the ' +
    'logs. Ann will make her second deposit at 1000 ms. Elect a leader that lacks it.',
  run: scripted({
    params: { chaosMs: 8000 },
    timeouts: [[S1, 10]],
    payments: [[pay(50, S1, 100), pay(20, S1, 1000)]],
  }),
  bug: 'R11',
  goal: { check: RAFT_CHECKS.leaderCompleteness },
  maxMoves: 5,
  startMs: 500,
  hints: [
    'A follower must miss the deposit, while a majority still commits it.',
    'A running leader would repair that follower within one heartbeat.',
    'Crash S5. After the deposit, crash S1, restart S5, and make S5 time out.',
  ],
  milestones: [
    {
      text: "Ann's second deposit is confirmed",
      isReached: ({ operations }) => operations[1]?.output !== undefined,
    },
    {
      text: 'A server that lacks it asks for votes',
      isReached: ({ servers }) =>
        servers.some(({ updates }) =>
          updates.some(
            ({ atMs, fields }) =>
              atMs > 1000 && fields['role'] === 'candidate' && fields['lastIndex'] === 1,
          ),
        ),
    },
  ],
  diff: {
    file: 'raft/core/rules.ts',
    correct:
      'if (lastLogTerm !== log.lastTerm)\n  return lastLogTerm > log.lastTerm;\n' +
      'return lastLogIndex >= log.lastIndex;',
    buggy: 'return lastLogTerm >= log.lastTerm;',
  },
  solution: [crash(S5, 500), crash(S1, 1200), restart(S5, 1300), timeOut(S5, 1400)],
  debrief:
    'All logs ended in term 1, so the voters saw no difference. Between equal terms, the ' +
    'shorter log can lack committed entries, and must lose.',
};

/** The election restriction (§5.4.1), and how a leader makes the other logs match (§5.3). */
export const logRepair: Lesson = {
  name: 'log-repair',
  title: 'Raft 3: Repairing the logs',
  source: 'Raft §5.3, §5.4.1',
  text:
    "After crashes and partitions, the logs of a bank's servers differ. Some lack confirmed " +
    'payments, and others hold payments that were never confirmed. Raft must elect a leader ' +
    'that has every confirmed payment, and then make all logs equal to its log.',
  run,
  names,
  steps: [
    {
      name: 'logs',
      act: 'Compare the logs',
      cast: [
        { nodes: [S1], text: 'Led term 1. Its last two entries reached no other server.' },
        { nodes: [S2], text: 'Led term 2, committed a deposit of $40, and has just crashed.' },
        { nodes: [S3, S4], text: 'Followers that are up to date.' },
        { nodes: [S5], text: 'A follower that missed two entries.' },
        { nodes: [ANN], text: 'The customer.' },
      ],
      panels: ['Logs'],
      windowMs: [1790, 1850],
      say: 'The deposit at index 3 is committed, so it must survive the next election.',
      highlight: [
        { panel: 'Logs', ids: [S2, S3, S4], indexes: [3], note: 'committed, and confirmed to Ann' },
      ],
      shows: [
        { node: S1, fields: { term: 2, lastIndex: 4 }, byMs: 1850 },
        { node: S5, fields: { term: 2, lastIndex: 1 }, byMs: 1850 },
        { node: S3, fields: { commitIndex: 3 }, byMs: 1850 },
      ],
    },
    {
      name: 'short-log',
      act: 'Let S5 ask for votes',
      setup:
        "A vote request names the index and term of the candidate's last entry. The timer of " +
        'S5 expires first.',
      panels: ['Logs', 'Election'],
      windowMs: [1990, 2030],
      say:
        'A server denies its vote to a candidate whose log is behind its own. Every majority ' +
        'includes a server with the committed deposit, so S5 cannot win.',
      highlight: [{ message: 'RequestVote.reply', to: S5, note: 'no, you are behind' }],
      shows: [{ node: S5, fields: { role: 'candidate', term: 3 }, byMs: 2030 }],
    },
    {
      name: 'longest-log',
      act: 'Let the longer log win',
      // The run ends with the violation, before S3 would time out.
      change: {
        bug: 'R6',
        moves: run.moves!.filter((move) => 'atMs' in move && move.atMs < 2400),
      },
      setup:
        'What does "behind" mean? The obvious rule compares the lengths of the logs, and this ' +
        'Raft uses it. S1 times out next.',
      panels: ['Logs', 'Election'],
      windowMs: [2190, 2230],
      say:
        'S1 has the longest log, and wins. But its log is long only because of entries that ' +
        'were never committed. As the leader, it would overwrite index 3 everywhere.',
      highlight: [
        // The run ends before the vote of S5 arrives.
        ...[S3, S4].map((from) => ({ message: 'RequestVote.reply', from, to: S1 })),
        { panel: 'Logs', ids: [S1], indexes: [3], note: 'not the committed deposit' },
      ],
      reason: 'S1 is the leader of term 4, but its log lacks',
      violation: "The new leader S1 lacks Ann's confirmed deposit of $40.",
    },
    {
      name: 'last-term',
      act: 'Compare the last terms first',
      setup:
        "In Raft's rule, the log whose last entry has the higher term is ahead. Length decides " +
        'only between equal terms. S1 asks for votes again.',
      ask: {
        question: 'Which other servers vote for S1?',
        options: ['None', 'S3, S4 and S5', 'Only S5'],
        answer: 'Only S5',
        whyNot: {
          None: 'The logs of S1 and S5 both end in term 1, and that of S1 is longer.',
          'S3, S4 and S5': 'The logs of S3 and S4 are shorter, but they end in term 2.',
        },
      },
      panels: ['Logs', 'Election'],
      windowMs: [2190, 2230],
      say:
        'S3 and S4 deny their votes, because term 2 beats term 1. With this rule, only a server ' +
        'that has every committed entry can be elected.',
      highlight: [{ message: 'RequestVote.reply', to: S1 }],
      shows: [{ node: S1, fields: { role: 'candidate', term: 4 }, byMs: 2230 }],
    },
    {
      name: 'new-leader',
      act: 'Elect S3',
      setup:
        'A leader keeps two numbers per follower. nextIndex is the index from which it will ' +
        'send entries. matchIndex is the last index at which it knows that the two logs match.',
      ask: {
        question: 'Which nextIndex does the new leader S3 start with for S5?',
        options: ['1, the start of the log', '2, after the log of S5', '4, after its own log'],
        answer: '4, after its own log',
        whyNot: {
          '1, the start of the log':
            'That would work, but would resend every log after each election.',
          '2, after the log of S5': 'S3 does not know that log. A vote says only yes or no.',
        },
      },
      panels: ['Logs', 'Progress'],
      windowMs: [2390, 2425],
      say:
        'nextIndex is an optimistic guess: that every follower is up to date. matchIndex starts ' +
        'at 0, because it decides what is committed, and so must never be a guess.',
      highlight: [
        { message: 'RequestVote.reply', to: S3 },
        { panel: 'Progress', ids: ['nextIndex'] },
      ],
      shows: [{ node: S3, fields: { role: 'leader', term: 5 }, byMs: 2425 }],
    },
    {
      name: 'check',
      act: 'Test the guess',
      setup:
        'Each AppendEntries request names the entry before nextIndex, here "index 3, term 2". A ' +
        'follower accepts only if it has that entry, which proves that all earlier entries ' +
        'match too.',
      ask: {
        question: 'Which followers reject the first request of S3?',
        options: ['S1 and S5', 'Only S5', 'Only S1'],
        answer: 'S1 and S5',
        whyNot: {
          'Only S5': 'S1 has an entry at index 3, but it is from term 1.',
          'Only S1': 'S5 has no entry at index 3, and a log may not have gaps.',
        },
      },
      panels: ['Logs', 'Progress'],
      windowMs: [2415, 2445],
      say:
        'S4 accepts, so its matchIndex becomes 3. For S1 and S5, S3 lowers nextIndex and tries ' +
        'again. A rejection includes a hint, so that S3 can skip several indexes at once.',
      highlight: [
        { message: 'AppendEntries.reply', from: S1, note: 'no, mine is term 1' },
        { message: 'AppendEntries.reply', from: S4 },
        { message: 'AppendEntries.reply', from: S5, note: 'no, my log ends at 1' },
        { panel: 'Progress', ids: ['nextIndex'], note: 'lowered for S1 and S5' },
      ],
    },
    {
      name: 'resend',
      act: 'Send from the lower nextIndex',
      setup: 'The next requests pass the check. S1 gets a new entry for index 3.',
      ask: {
        question: 'What does S1 do with its own entries at indexes 3 and 4?',
        options: ['It keeps both', 'It deletes both', 'It deletes only index 3'],
        answer: 'It deletes both',
        whyNot: {
          'It keeps both': "In a conflict, the leader's entry always wins.",
          'It deletes only index 3':
            'Index 4 followed the deleted entry, so it cannot match either.',
        },
      },
      panels: ['Logs', 'Progress'],
      windowMs: [2436, 2470],
      say:
        'A follower deletes a conflicting entry and everything after it. All running servers now ' +
        "have the leader's log, and their replies raise matchIndex to 3.",
      highlight: [
        { message: 'AppendEntries', to: S1 },
        { message: 'AppendEntries', to: S5 },
        { panel: 'Progress', ids: ['matchIndex'], note: 'S2 has not replied yet' },
      ],
      shows: [
        { node: S1, fields: { lastIndex: 3, balance: 110 }, byMs: 2470 },
        { node: S5, fields: { lastIndex: 3, balance: 110 }, byMs: 2470 },
      ],
    },
    {
      name: 'unchecked',
      act: 'Skip the check for heartbeats',
      change: { bug: 'R8' },
      setup:
        'A heartbeat has no entries, so checking it may seem pointless. Go back to the first ' +
        'heartbeat of S3, and let the followers accept it unchecked.',
      panels: ['Logs'],
      windowMs: [2415, 2440],
      say:
        'The heartbeat also says "commitIndex 3". S1 applies that to its own log, which has ' +
        'not been repaired. An index identifies an entry only together with its term.',
      highlight: [
        { message: 'AppendEntries', to: S1, note: 'commitIndex 3' },
        { panel: 'Logs', ids: [S1, S3], indexes: [3], note: 'two different committed entries' },
      ],
      reason: 'index 3',
      violation: 'At index 3, S1 commits a withdrawal of $10, and the others a deposit of $40.',
    },
  ],
  challenge,
};
