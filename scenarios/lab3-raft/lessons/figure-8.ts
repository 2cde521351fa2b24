import type {
  Challenge,
  ClusterState,
  Lesson,
  Move,
  RunSpec,
} from '../../../framework/authoring/index.ts';
import { ANN, BOB, crash, CY, heal, names, partition, pay, restart, scripted } from './script.ts';
import { S1, S2, S3, S4, S5, timeOut, type Script } from './script.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/** Parts (a) to (c) of the figure, followed by the given timeouts and moves. */
function afterPartC(timeouts: Script['timeouts'], ...moves: readonly Move[]): RunSpec {
  return scripted({
    // S1 needs two timeouts for part (c), because S3 has already voted for S5 in term 3.
    timeouts: [[S2, 10], [S1, 1040], [S5, 1660], [S1, 1900], [S1, 2070], ...timeouts],
    payments: [[pay(50, S2, 135), pay(20, S1, 1180)], [pay(30, S5, 1715)], [pay(40, S1, 2150)]],
    moves: [
      partition([S1, S2], [S3, S4, S5], 1150),
      ...[crash(S1, 1240), heal(1240), partition([S5], [S1, S2, S3, S4], 1705)],
      ...[crash(S5, 1750), restart(S1, 1750), partition([S1], [S4], 1750)],
      partition([S1], [S2, S3, S4, S5], 2140),
      ...moves,
    ],
  });
}

/** S5 loses term 4, in which S2 and S3 have voted for S1, and then tries term 5. */
const timeoutsOfS5: Script['timeouts'] = [
  [S5, 2450],
  [S5, 2620],
];

const c = afterPartC([]);
const d = afterPartC(
  timeoutsOfS5,
  crash(S1, 2190),
  restart(S5, 2190),
  heal(2190),
  restart(S1, 2600),
);
const e = afterPartC(
  timeoutsOfS5,
  ...[partition([S1], [S4, S5], 2186), crash(S1, 2350), restart(S5, 2350), heal(2350)],
);

/** Returns true if S5 was ever in a state that `matches` after part (c). */
function wasS5({ servers }: ClusterState, matches: (role: unknown, term: number) => boolean) {
  const { updates } = servers.find(({ id }) => id === S5)!;
  return updates.some(({ atMs, fields }) => {
    return atMs > 2180 && atMs < CHALLENGE_MS && matches(fields['role'], Number(fields['term']));
  });
}

const CHALLENGE_MS = 8000;

const challenge: Challenge = {
  title: 'Lose a committed entry',
  text:
    'This Raft commits entries of earlier terms by counting copies, so S1 has just committed ' +
    "Ann's deposit at index 2. Get a server that lacks that deposit elected. At " +
    `${CHALLENGE_MS} ms, the network heals and all crashed servers restart.`,
  run: { ...c, params: { ...c.params, chaosMs: CHALLENGE_MS } },
  bug: 'R13',
  goal: { check: RAFT_CHECKS.leaderCompleteness },
  maxMoves: 6,
  startMs: 2180,
  hints: [
    'Voters compare the terms of the last entries. Whose last entry beats term 2?',
    'Restart S5, and make it time out before another timer expires.',
    'S2 and S3 have already voted in term 4. Make S5 time out a second time.',
  ],
  milestones: [
    { text: 'S5 is running again', isReached: (state) => wasS5(state, () => true) },
    {
      text: 'S5 asks for votes in a term after term 4',
      isReached: (state) => wasS5(state, (role, term) => role === 'candidate' && term > 4),
    },
    {
      text: 'S5 is elected before another leader repairs its log',
      isReached: (state) =>
        wasS5(state, (role) => role === 'leader') && state.node(S5).log('log')[1]?.group === 3,
    },
  ],
  diff: {
    file: 'raft/core/rules.ts',
    correct: 'return log.term(n) === currentTerm\n  ? n : commitIndex;',
    buggy: 'return n;',
  },
  solution: [
    ...[crash(S1, 2190), restart(S5, 2190), heal(2190)],
    ...timeoutsOfS5.map(([server, atMs]) => timeOut(server, atMs)),
  ],
  debrief:
    "S1 committed Ann's deposit, and yet S5 became the leader without it. An entry from an " +
    "earlier term is safe only once a majority also stores an entry of the leader's own term.",
};

/** Figure 8 of the Raft paper, with the paper's server names and terms. */
export const figure8: Lesson = {
  name: 'figure-8',
  title: 'Raft 4: Figure 8, entries from earlier terms',
  source: 'Raft §5.4.2, Figure 8',
  text:
    'A bank keeps its payments in a Raft log on five servers. A leader commits a new entry, ' +
    'making it permanent, once a majority stores it. Does the same rule work for an entry that ' +
    "is left over from an earlier term? The paper's Figure 8 gives the answer.",
  run: c,
  names,
  steps: [
    {
      name: 'start',
      act: 'Read the logs',
      cast: [
        { nodes: [S1, S2, S3, S4, S5], text: 'Servers. S2 is the leader of term 1.' },
        { nodes: [ANN, BOB, CY], text: 'Customers. Each will make a deposit.' },
      ],
      panels: ['Logs'],
      windowMs: [134, 245],
      say:
        'An entry has two numbers. Its index is its position in the log, the column. Its term, ' +
        'such as T1, tells which leader created it, and never changes.',
      highlight: [
        { message: 'Pay' },
        { message: 'Pay.reply' },
        { panel: 'Logs', indexes: [1], note: 'index 1, term 1' },
      ],
      shows: [{ node: S5, fields: { commitIndex: 1 }, byMs: 245 }],
    },
    {
      name: 'a',
      formerNumber: 1,
      act: '(a) Ann deposits $20',
      setup: 'S1 has been elected for term 2, but a partition lets it reach only S2.',
      panels: ['Logs'],
      windowMs: [1175, 1230],
      say:
        "Ann's deposit gets index 2 and term 2. Two of five servers are not a majority, so it is " +
        'not committed, and Ann gets no reply.',
      highlight: [
        { message: 'Pay' },
        { message: 'AppendEntries', to: S2, note: 'index 2: T2 +20' },
        { panel: 'Logs', ids: [S1, S2], indexes: [2], note: 'on 2 of 5 servers' },
      ],
      shows: [{ node: S2, fields: { term: 2, lastIndex: 2 }, byMs: 1230 }],
    },
    {
      name: 'b',
      formerNumber: 2,
      act: '(b) Crash S1, and let S5 time out',
      setup:
        'A server votes only for a candidate whose log is not behind its own. It compares the ' +
        "terms of the last entries, and then the lengths. S5 lacks Ann's deposit.",
      ask: {
        question: 'Who votes for S5, besides S5 itself?',
        options: ['S3 and S4', 'S2, S3 and S4', 'No server'],
        answer: 'S3 and S4',
        whyNot: {
          'S2, S3 and S4': 'The log of S2 ends in term 2, so it is ahead of the log of S5.',
          'No server': "S3 and S4 have never seen Ann's deposit. Their logs equal that of S5.",
        },
      },
      panels: ['Logs', 'Election'],
      windowMs: [1235, 1740],
      askAtMs: 1241,
      say:
        "Three votes make S5 the leader of term 3. It puts Bob's deposit at index 2, and is cut " +
        'off before it can copy it. Two entries now compete for index 2.',
      highlight: [
        { message: 'Pay', from: BOB },
        { panel: 'Logs', ids: [S5], indexes: [2], note: 'also index 2, but term 3' },
      ],
      shows: [{ node: S5, fields: { role: 'leader', term: 3, lastIndex: 2 }, byMs: 1740 }],
    },
    {
      name: 'c',
      formerNumber: 3,
      act: '(c) Crash S5, and restart S1',
      setup:
        "S1 wins term 4, and copies Ann's old entry to S3. It is then cut off again, and " +
        "appends Cy's deposit at index 3.",
      ask: {
        question: 'Which of the two entries may S1 commit?',
        options: ["Only Ann's", 'Both', 'Neither'],
        answer: 'Neither',
        whyNot: {
          "Only Ann's":
            'It is on a majority, but for an entry of an earlier term that is not enough.',
          Both: "Cy's entry reaches no other server.",
        },
      },
      panels: ['Logs'],
      windowMs: [1745, 2180],
      askAtMs: 2170,
      say:
        "A majority now stores Ann's deposit. Yet S1 does not commit it, because the entry is " +
        'from term 2, and S1 leads term 4. The next steps show the reason for this caution.',
      highlight: [
        { node: S3, note: 'got index 2' },
        { message: 'Pay', from: CY },
        {
          panel: 'Logs',
          ids: [S1, S2, S3],
          indexes: [2],
          note: 'on 3 of 5 servers, not committed',
        },
      ],
      shows: [
        { node: S3, fields: { term: 4, lastIndex: 2 }, byMs: 2180 },
        { node: S1, fields: { role: 'leader', term: 4, lastIndex: 3, commitIndex: 0 }, byMs: 2180 },
      ],
    },
    {
      name: 'd',
      formerNumber: 4,
      act: '(d) Crash S1, restart S5, and time it out twice',
      change: d,
      setup:
        'The network heals. The first timeout of S5 fails, because S2 and S3 have voted in ' +
        'term 4. The second takes it to term 5. Meanwhile, S1 comes back.',
      ask: {
        question: 'Which entry ends up at index 2?',
        options: ["Ann's, on three servers", "Bob's, on one server", 'Neither of them'],
        answer: "Bob's, on one server",
        whyNot: {
          "Ann's, on three servers":
            'Voters do not count copies. They compare last terms, and term 3 beats term 2.',
          'Neither of them': 'A leader never deletes its own entries, even uncommitted ones.',
        },
      },
      panels: ['Logs', 'Election'],
      windowMs: [2185, 2710],
      askAtMs: 2191,
      say:
        'The log of S5 ends in term 3, so S2, S3 and S4 vote for it. S5 overwrites index 2 ' +
        'everywhere. An entry that was on a majority is gone, but it was never committed.',
      highlight: [
        { message: 'AppendEntries', from: S5, note: 'index 2: T3 +30' },
        { panel: 'Logs', indexes: [2], note: "Bob's entry from term 3 has replaced Ann's" },
      ],
      shows: [
        { node: S5, fields: { role: 'leader', term: 5 }, byMs: 2710 },
        { node: S1, fields: { term: 5, lastIndex: 2 }, byMs: 2710 },
      ],
    },
    {
      name: 'count-copies',
      act: 'Commit old entries by counting copies',
      change: { ...d, bug: 'R13' },
      setup:
        'Replay (c) and (d) with the obvious rule: a leader commits any entry that a majority ' +
        'stores, whatever its term.',
      panels: ['Logs', 'Election'],
      windowMs: [2060, 2650],
      say:
        "S1 commits Ann's deposit as soon as S3 stores it. That does not change the " +
        'election: S5 still wins, and is about to overwrite index 2.',
      highlight: [
        // The run ends before the vote of S4 arrives.
        ...[S2, S3].map((from) => ({ message: 'RequestVote.reply', from, to: S5 })),
        { panel: 'Logs', ids: [S1, S5], indexes: [2], note: 'committed on S1, missing on S5' },
      ],
      shows: [{ node: S1, fields: { commitIndex: 2, balance: 70 }, byMs: 2180 }],
      reason: 'S5 is the leader of term 5, but its log lacks',
      violation: "Ann's deposit of $20 was committed, but the new leader S5 does not have it.",
    },
    {
      name: 'e',
      formerNumber: 5,
      act: "(e) Let S1 copy Cy's entry first",
      change: e,
      setup:
        "Go back to (c), with the correct rule. This time, Cy's entry (index 3, term 4) reaches " +
        'S2 and S3 before S1 crashes. S5 restarts and asks for votes, as before.',
      ask: {
        question: 'Who votes for S5, besides S5 itself?',
        options: ['S2, S3 and S4', 'No server', 'Only S4'],
        answer: 'Only S4',
        whyNot: {
          'S2, S3 and S4': 'The logs of S2 and S3 now end in term 4, which beats term 3.',
          'No server': 'The log of S4 still ends in term 1.',
        },
      },
      panels: ['Logs', 'Election'],
      windowMs: [2185, 2705],
      askAtMs: 2351,
      say:
        "An entry of the leader's own term on a majority blocks every candidate that lacks it. " +
        'So that is the ' +
        "only kind that a leader commits by counting. All earlier entries, here Ann's, are " +
        'committed with it.',
      highlight: [
        { message: 'RequestVote.reply', to: S5 },
        { panel: 'Logs', ids: [S1, S2, S3], indexes: [2, 3], note: 'committed together' },
      ],
      shows: [
        { node: S1, fields: { commitIndex: 3 }, byMs: 2350 },
        { node: S5, fields: { role: 'candidate', term: 5 }, byMs: 2705 },
      ],
    },
  ],
  challenge,
};
