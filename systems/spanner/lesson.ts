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
    "A replica's safe time promises that no version with a smaller timestamp will appear. In " +
    'this Spanner, it ignores prepared transactions. Make a replica break its promise.',
  run,
  bug: 'SP3',
  goal: { check: 'nothing changes up to the safe time (§4.1.3)' },
  maxMoves: 4,
  startMs: 500,
  hints: [
    'g1 is a participant of a transfer. Keep it waiting for the outcome, and advance its safe ' +
      'time.',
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
    'g1 served the read without the transfer, and later stored the transfer at an earlier ' +
    'timestamp. The correct safe time stays below every prepare timestamp, so the read waits.',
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
        question: 'g0-0 coordinates a transfer. Which time does it choose as the timestamp s?',
        options: ['The start of its interval', 'The middle', 'The end of its interval'],
        answer: 'The end of its interval',
      },
      windowMs: [499, 504],
      say:
        'Only TT.now().latest is certain not to be in the past. So s lies ahead of the true ' +
        'time, and after the timestamp of every transaction that has already finished.',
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
      act: 'Wait until the timestamp has passed',
      change: { moves: [sendTransfer] },
      ask: {
        question: 'The commit record is stored. When may g0-0 reply to the client?',
        options: ['At once', 'When its whole interval is after s'],
        answer: 'When its whole interval is after s',
      },
      windowMs: [504, 533],
      say:
        'The commit wait lasts as long as the interval is wide. After it, s is in the past, so ' +
        'the end of every interval is after s. Better clocks shorten the wait, and change ' +
        'nothing else.',
      highlight: [
        {
          panel: 'TrueTime',
          ids: ['TT.now() at g0-0', 'Commit wait'],
          note: 'the whole interval of g0-0 has passed s',
        },
        { message: 'commit.reply', from: 'g0-0', note: 'committed at s' },
      ],
    },
    {
      act: 'Reply without waiting',
      change: { moves: [sendTransfer, readK1(505)], specimen: 'SP1' },
      ask: {
        question:
          'This time g0-0 replies to the transfer at once. Then c2, whose clock is slow, reads ' +
          'k1. What does it see?',
        options: ['The new balance', 'The old balance'],
        answer: 'The old balance',
      },
      windowMs: [499, 507],
      say:
        'The transfer raised k1 from 157 to 158, with timestamp s. c2 starts afterwards, but ' +
        'reads at the end of its own interval, t, which is still before s. So it misses a ' +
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
