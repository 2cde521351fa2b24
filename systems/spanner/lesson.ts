import { type Challenge, type Lesson, type Move, transfer } from '../../harness/index.ts';

/**
 * The lesson's run has two groups of one replica each. With this seed, the clock of group g0 is
 * ahead of the true time, and the clock of client c2 is behind it.
 */
const run: Lesson['run'] = {
  scenario: 'spanner/quiet',
  seed: '10',
  params: { groups: 2, replicas: 1, clients: 1, keys: 2, operations: 1, warmUpMs: 0 },
};

const sendTransfer: Move = {
  do: 'request',
  intent: { ...transfer('k0', 'k1'), thinkMs: 0 },
  atMs: 500,
};

const readK1 = (atMs: number): Move => ({
  do: 'request',
  intent: { op: 'read', steps: [{ key: 'k1' }], thinkMs: 0 },
  atMs,
});

const challenge: Challenge = {
  title: 'Write below the safe time',
  text:
    'A replica must never store a version with a timestamp at or below its safe time. This ' +
    'implementation has a bug: the safe time ignores prepared transactions. Make a replica ' +
    'store such a version.',
  run,
  bug: 'SP3',
  goal: { check: 'nothing changes up to the safe time (§4.1.3)' },
  maxMoves: 4,
  startMs: 500,
  hints: [
    'Group g1 is a participant in a transfer from k0 to k1. Keep g1 waiting for the outcome of ' +
      'the transfer, and meanwhile make its safe time advance.',
    'Send a transfer, and delay the reply to the vote of g1. Then read k1 while g1 is prepared.',
  ],
  diff: {
    file: 'systems/spanner/rules.ts',
    correct: 'Math.min(lastApplied, ...prepared.map(({ ts }) => ts - 1)),',
    buggy: 'lastApplied,',
  },
  solution: [
    sendTransfer,
    { do: 'delay', from: 'g0-0', to: 'g1-0', type: 'vote.reply', n: 1 },
    readK1(560),
  ],
  debrief:
    'Group g1 served a read that did not include the prepared transfer. It later stored the ' +
    "transfer with a timestamp below the read's. A correct safe time stays below every prepare " +
    "timestamp, which makes the read wait for the transfer's outcome.",
};

export const commitWait: Lesson = {
  name: 'commit-wait',
  title: 'Why does a commit wait?',
  source: 'Spanner §3, §4.1.2',
  text:
    'No node knows the true time. TT.now() returns an interval that contains it, and here each ' +
    'interval is about 28 ms wide. Spanner still orders all transactions by timestamps.',
  run,
  steps: [
    {
      act: 'Choose a commit timestamp',
      change: { moves: [sendTransfer] },
      ask: {
        question:
          'g0-0 coordinates a transfer. Which time does it choose as the commit timestamp s?',
        options: [
          'The start of its TT.now() interval',
          'The middle of its TT.now() interval',
          'The end of its TT.now() interval',
        ],
        answer: 'The end of its TT.now() interval',
      },
      windowMs: [499, 504],
      say:
        'Only TT.now().latest is certain not to be in the past. The commit timestamp s is ' +
        'therefore ahead of the true time, and greater than the timestamp of every finished ' +
        'transaction.',
      highlight: [
        { message: 'commit', to: 'g0-0', note: 'commit' },
        { node: 'g0-0', note: 'chooses s' },
        {
          panel: 'TrueTime',
          ids: ['TT.now() at g0-0', 'Commit timestamp'],
          note: 's is in the future',
        },
      ],
    },
    {
      act: 'Wait until the commit timestamp has passed',
      change: { moves: [sendTransfer] },
      ask: {
        question: 'The commit record is stored. When may g0-0 reply to the client?',
        options: ['At once', 'When its whole TT.now() interval is after the commit timestamp'],
        answer: 'When its whole TT.now() interval is after the commit timestamp',
      },
      windowMs: [504, 533],
      say:
        'The commit wait lasts as long as the TT.now() interval is wide. Afterwards, the commit ' +
        'timestamp s is in the past, so TT.now().latest exceeds s on every node. Better clocks ' +
        'only shorten the wait.',
      highlight: [
        {
          panel: 'TrueTime',
          ids: ['TT.now() at g0-0', 'Commit wait'],
          note: 'TT.now() at g0-0 is entirely after s',
        },
        { message: 'commit.reply', from: 'g0-0', note: 'committed at s' },
      ],
    },
    {
      act: 'Reply without waiting',
      change: { moves: [sendTransfer, readK1(505)], specimen: 'SP1' },
      ask: {
        question:
          'This time g0-0 skips the commit wait of a transfer to k1. Then client c2, whose clock ' +
          'is slow, reads k1. What does c2 see?',
        options: ['The new balance', 'The old balance'],
        answer: 'The old balance',
      },
      windowMs: [499, 507],
      say:
        'The transfer raised k1 from 157 to 158 at timestamp s. Client c2 starts afterwards, but ' +
        'reads at t = TT.now().latest, which on its clock is still before s. The read misses a ' +
        'finished transfer, which violates external consistency.',
      highlight: [
        {
          panel: 'TrueTime',
          ids: ['Commit timestamp', 'Read timestamp'],
          note: 'the read started later, but t is before s',
        },
        { message: 'commit.reply', from: 'g0-0', note: 'committed at s' },
        { message: 'snapshot', note: 'k1 at t?' },
        { message: 'snapshot.reply', to: 'c2', note: '157, not 158' },
      ],
      reason: 'returned before [c2: read(k1)',
    },
  ],
  challenge,
};
