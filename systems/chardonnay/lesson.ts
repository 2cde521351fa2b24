import { type Challenge, type Lesson, type Move, transfer } from '../../harness/index.ts';

/**
 * The lesson's run has two ranges of one replica each. Range r0 stores key `k0`, and range r1
 * stores `k1`.
 */
const run: Lesson['run'] = {
  scenario: 'chardonnay/quiet',
  seed: '1',
  params: { clients: 1, operations: 1, keys: 2, warmUpMs: 0, chaosMs: 1000 },
};

const sendTransfer: Move = {
  do: 'request',
  intent: { ...transfer('k0', 'k1'), thinkMs: 0 },
  atMs: 200,
};
const delayDecision: Move = { do: 'delay', from: 'c1', to: 'r1-0', type: 'decision', n: 0 };
const readBoth: Move = {
  do: 'request',
  intent: { op: 'audit', steps: [{ key: 'k0' }, { key: 'k1' }], thinkMs: 0 },
  atMs: 225,
};

const challenge: Challenge = {
  title: 'Lose an update',
  text:
    'These ranges prepare a transaction without checking that it still holds its locks. Make two ' +
    'transfers commit although both have read the same balance.',
  run: { ...run, params: { ...run.params, giveUpMs: 50 } },
  bug: 'CD5',
  goal: { check: 'strictly serializable' },
  maxMoves: 4,
  startMs: 200,
  hints: [
    'A range releases the locks of a transaction that has not prepared within 50 ms.',
    'Send a transfer, and delay its prepare messages. Then send a second transfer.',
  ],
  diff: {
    file: 'systems/chardonnay/rules.ts',
    correct: 'mayPrepare: (hasLocks) => hasLocks,',
    buggy: 'mayPrepare: () => true,',
  },
  solution: [
    sendTransfer,
    { do: 'delay', from: 'c1', to: 'r0-0', type: 'prepare', n: 0 },
    { do: 'delay', from: 'c1', to: 'r1-0', type: 'prepare', n: 0 },
    { ...sendTransfer, atMs: 270 },
  ],
  debrief:
    'The first transfer lost its locks, and the second changed both balances. The first then ' +
    'overwrote them with values that it had computed earlier. A correct range votes no.',
};

export const wholeEpochs: Lesson = {
  name: 'whole-epochs',
  title: 'Which transactions can still write into a past epoch?',
  source: 'Chardonnay, OSDI 2023',
  text:
    'A counter starts a new epoch every 10 ms, and each transaction belongs to one epoch. ' +
    'Readers take no locks, and read as of the end of an epoch. No synchronised clock is ' +
    'needed.',
  run,
  steps: [
    {
      act: 'Send a transfer',
      change: { moves: [sendTransfer] },
      ask: {
        question: 'When does the client read the epoch of its transaction?',
        options: ['Before its first lock', 'While it holds all locks', 'After it has committed'],
        answer: 'While it holds all locks',
      },
      windowMs: [199, 209.8],
      say:
        'c1 first locks both accounts. Then it reads the epoch, 21, and prepares at both ' +
        'ranges with that number. Any transaction that gets one of these locks later reads ' +
        'the same epoch or a later one.',
      highlight: [
        { message: 'lock' },
        { message: 'ask.reply', from: 'epochs', to: 'c1' },
        { message: 'prepare' },
        {
          panel: 'Latest transaction',
          ids: ['r0-0', 'r1-0'],
          note: 'both ranges have it in epoch 21',
        },
      ],
      shows: [{ node: 'r1-0', fields: { state: 'COMMITTED' }, byMs: 215 }],
    },
    {
      act: 'Delay the decision to r1, and read both accounts',
      change: { moves: [sendTransfer, delayDecision, readBoth] },
      ask: {
        question:
          "The transfer's epoch is over, but k1 is still locked. How does r1 serve the read?",
        options: ['It returns the old balance', 'It waits for the decision'],
        answer: 'It waits for the decision',
      },
      windowMs: [208, 245],
      say:
        'The transfer belongs to the snapshot if it commits, so r1 must wait. r1 never waits ' +
        'for a transaction that locks k1 after the read has arrived, because that one has a ' +
        'later epoch.',
      highlight: [
        { node: 'r1-0', note: 'waits' },
        { panel: 'Latest snapshot', ids: ['r1-0'] },
        { message: 'decision', to: 'r1-0', note: 'commit, delayed' },
        { message: 'snapshot', to: 'r1-0' },
      ],
      shows: [{ node: 'r1-0', fields: { readers: 'waiting' }, byMs: 245 }],
    },
    {
      act: 'Let snapshots ignore locks',
      change: { moves: [sendTransfer, delayDecision, readBoth], specimen: 'CD2' },
      ask: {
        question: 'r1 now replies at once. What is the total of the two balances that c2 reads?',
        options: ['The correct total', 'One less', 'One more'],
        answer: 'One less',
      },
      windowMs: [224, 245],
      say:
        'r0 returns k0 after the transfer, and r1 returns k1 before it. The end of an epoch ' +
        'means that no transaction can join it, not that all of its writes have arrived.',
      highlight: [
        { message: 'snapshot.reply', from: 'r0-0', to: 'c2', note: 'k0 = 99' },
        { message: 'snapshot.reply', from: 'r1-0', to: 'c2', note: 'k1 = 100' },
        {
          panel: 'Latest snapshot',
          ids: ['r0-0', 'r1-0'],
          note: 'the total is 199 instead of 200',
        },
      ],
      reason: 'read skew',
    },
  ],
  challenge,
};
