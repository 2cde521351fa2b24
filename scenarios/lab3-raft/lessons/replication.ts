import type { Lesson, RunSpec } from '../../../framework/authoring/index.ts';
import { ANN, BOB, crash, heal, names, partition, pay, scripted } from './script.ts';
import { S1, S2, S3, S4, S5 } from './script.ts';

const deposit = pay(50, S1, 135);

const twoDown: RunSpec = scripted({
  timeouts: [[S1, 10]],
  payments: [[deposit]],
  moves: [crash(S4, 100), crash(S5, 100)],
});

/** S1 and S3 lead the two sides of a partition, and each gets a withdrawal. */
const split: RunSpec = scripted({
  timeouts: [
    [S1, 10],
    [S3, 500],
  ],
  payments: [[deposit, pay(-50, S1, 650)], [pay(-40, S3, 550)]],
  moves: [partition([S1, S2, ANN], [S3, S4, S5, BOB], 400), heal(900)],
});

/** "A log entry is committed once the leader that created the entry has replicated it" (§5.3). */
export const replication: Lesson = {
  name: 'replication',
  title: 'Raft 2: Replicating and committing',
  source: 'Raft §5.3',
  text:
    'Ann and Bob share a bank account, which five servers store. Once the bank has confirmed a ' +
    'payment, no crash or network failure may undo it. So when may the leader confirm?',
  run: scripted({ timeouts: [[S1, 10]], payments: [[deposit]] }),
  names,
  steps: [
    {
      name: 'append',
      act: 'Send a deposit to the leader',
      cast: [
        { nodes: [S1], text: 'The elected leader of term 1.' },
        { nodes: [S2, S3, S4, S5], text: 'Followers. Each has a log and a copy of the balance.' },
        { nodes: [ANN], text: 'A customer.' },
      ],
      panels: ['Logs', 'Balances'],
      windowMs: [134, 160],
      say:
        "S1 appends an entry to its log: the payment and S1's term, at the next free index. It " +
        'sends the entry in an AppendEntries request. No balance has changed yet.',
      highlight: [
        { message: 'Pay' },
        { message: 'AppendEntries', note: '+50' },
        { panel: 'Logs', indexes: [1], note: 'stored, but not yet committed' },
      ],
      shows: [{ node: S5, fields: { lastIndex: 1, balance: 0 }, byMs: 160 }],
    },
    {
      name: 'two-down',
      act: 'Repeat it with two servers down',
      change: twoDown,
      setup:
        'To commit an entry is to declare it permanent. Only then does a server apply the ' +
        'payment to its balance. This time, S4 and S5 have crashed.',
      ask: {
        question: 'When does S1 commit the deposit?',
        options: ['As soon as S1 stores it', 'When S2 and S3 store it', 'When S4 and S5 are back'],
        answer: 'When S2 and S3 store it',
        whyNot: {
          'As soon as S1 stores it': 'If S1 then crashed, the next leader would not have it.',
          'When S4 and S5 are back': 'If S1 waited for all, a single crash would close the bank.',
        },
      },
      panels: ['Logs', 'Balances'],
      windowMs: [134, 190],
      say:
        'S1, S2 and S3 are a majority of five. S1 raises its commitIndex to 1, applies the ' +
        'deposit and replies to Ann. A cluster of five keeps working without any two.',
      highlight: [
        { message: 'AppendEntries.reply', note: 'stored' },
        { message: 'Pay.reply' },
        { panel: 'Logs', ids: [S1, S2, S3], indexes: [1], note: 'on 3 of 5 servers' },
      ],
      shows: [{ node: S1, fields: { commitIndex: 1, balance: 50 }, byMs: 190 }],
    },
    {
      name: 'followers',
      act: 'Watch the followers',
      change: twoDown,
      setup: 'S2 and S3 store the deposit, but their balances are still $0.',
      ask: {
        question: 'How do they learn that they may apply it?',
        options: ['From the next heartbeat', 'By asking each other', 'By waiting for a timeout'],
        answer: 'From the next heartbeat',
        whyNot: {
          'By asking each other': 'Followers send no requests. Only the leader counts copies.',
          'By waiting for a timeout': 'Time proves nothing: the entry might still lack a majority.',
        },
      },
      panels: ['Logs', 'Balances'],
      windowMs: [190, 245],
      say:
        "Every AppendEntries request, even a heartbeat, carries the leader's commitIndex. The " +
        'followers apply their logs up to that index. Ann did not have to wait for this.',
      highlight: [
        { message: 'AppendEntries', to: S2, note: 'commitIndex 1' },
        { message: 'AppendEntries', to: S3, note: 'commitIndex 1' },
        { panel: 'Balances', ids: ['balance'] },
      ],
      shows: [{ node: S3, fields: { balance: 50 }, byMs: 245 }],
    },
    {
      name: 'two-withdrawals',
      act: 'Withdraw twice at the same time',
      change: scripted({
        timeouts: [[S1, 10]],
        payments: [[deposit, pay(-50, S1, 343)], [pay(-40, S1, 340)]],
      }),
      setup:
        'The balance is $50. Ann withdraws $50 while Bob withdraws $40. A withdrawal that ' +
        'exceeds the balance has no effect, so the order decides who gets money.',
      panels: ['Logs', 'Balances'],
      windowMs: [335, 445],
      say:
        "Bob's request reaches S1 first, and gets index 2. Every server applies its log in index " +
        "order, so all five pay Bob, decline Ann's withdrawal, and end with $10.",
      highlight: [
        { message: 'Pay' },
        { panel: 'Logs', indexes: [2, 3], note: 'the same order everywhere' },
      ],
      shows: [{ node: S5, fields: { lastApplied: 3, balance: 10 }, byMs: 445 }],
    },
    {
      name: 'two-copies',
      act: 'Settle for two copies',
      change: { ...split, bug: 'R51' },
      setup:
        'Why wait for three servers? In this Raft, two are enough. The network now splits, and ' +
        'S3 is elected on the larger side, unknown to S1. Bob withdraws $40 at S3, and Ann ' +
        'withdraws $50 at S1.',
      ask: {
        question: 'Which withdrawal is committed?',
        options: ["Only Ann's", "Only Bob's", 'Both'],
        answer: 'Both',
        whyNot: {
          "Only Ann's": 'S3 has three servers on its side, which is more than it needs.',
          "Only Bob's": 'S1 has not heard of term 2, and S2 gives it a second copy.',
        },
      },
      panels: ['Logs', 'Balances'],
      windowMs: [390, 700],
      askAtMs: 401,
      say:
        'Each side commits its own entry at index 2. Two groups of servers that have no member ' +
        "in common cannot know of each other's decisions.",
      highlight: [
        { message: 'Pay' },
        { panel: 'Logs', ids: [S1, S3], indexes: [2], note: 'two different committed entries' },
      ],
      reason: 'index 2',
      violation: 'The bank has committed to paying out $90 from an account that held $50.',
    },
    {
      name: 'majority',
      act: 'Require three copies again',
      change: split,
      setup: 'The partition and the withdrawals are the same. S1 still acts as the leader.',
      ask: {
        question: 'What does S1 tell Ann?',
        options: ['That she has her $50', 'Nothing', 'That S3 is the leader'],
        answer: 'Nothing',
        whyNot: {
          'That she has her $50': 'S1 can make only two copies, so it cannot commit the entry.',
          'That S3 is the leader': 'No message of term 2 has crossed the partition.',
        },
      },
      panels: ['Logs', 'Balances'],
      windowMs: [390, 720],
      askAtMs: 401,
      say:
        "S1 stores Ann's entry, but cannot commit it. Any two majorities share a server, so at " +
        'most one side of a partition can commit. The other side must wait.',
      highlight: [
        { message: 'Pay' },
        { message: 'Pay.reply', to: BOB },
        { panel: 'Logs', ids: [S1, S2], indexes: [2], note: 'on 2 of 5 servers, not committed' },
      ],
      shows: [{ node: S2, fields: { lastIndex: 2, commitIndex: 1 }, byMs: 720 }],
    },
    {
      name: 'heal',
      act: 'Heal the network',
      change: split,
      setup: "S1 and S2 have Ann's uncommitted entry at index 2, and the others have Bob's.",
      ask: {
        question: "What becomes of Ann's entry?",
        options: ['It is deleted', 'It moves to index 3', "It replaces Bob's"],
        answer: 'It is deleted',
        whyNot: {
          'It moves to index 3': 'Entries never move, and never travel from follower to leader.',
          "It replaces Bob's": "Bob's entry is committed, and his leader has the higher term.",
        },
      },
      panels: ['Logs', 'Balances'],
      windowMs: [890, 990],
      say:
        "S1 sees term 2 and steps down. S3 overwrites index 2 on S1 and S2. Ann's withdrawal " +
        'was never confirmed, so no promise is broken, and she can try again.',
      highlight: [
        { message: 'AppendEntries', from: S3, to: S1, note: 'index 2: T2 -40' },
        { message: 'AppendEntries', from: S3, to: S2, note: 'index 2: T2 -40' },
        { panel: 'Logs', ids: [S1, S2], indexes: [2], note: "replaced by Bob's entry" },
      ],
      shows: [{ node: S1, fields: { role: 'follower', balance: 10 }, byMs: 990 }],
    },
  ],
};
