import {
  completedOperations,
  CORRECT,
  type Lesson,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { lateOutcome, readK1, run, sendTransfer } from './lesson-runs.ts';

export const commitWait: Lesson = {
  name: 'commit-wait',
  title: 'Ordering transactions with imperfect clocks',
  source: 'Spanner §3, §4.1',
  text:
    "A bank's accounts are spread over data centres. Reads should take no locks, so each write " +
    'gets a timestamp, and a read asks for the balances as of a time. But no two clocks agree ' +
    'exactly. A read that starts after a transfer has finished must still see that transfer.',
  run,
  names: {
    c0: 'Zoe',
    c1: 'Ann',
    c2: 'Bob',
    c3: 'Cleo',
    k0: 'savings',
    k1: 'wallet',
    'c1.0.0': "Ann's transfer",
    'g0-0': 'West',
    'g1-0': 'East',
  },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the data centres',
      cast: [
        {
          nodes: ['g0-0', 'g1-0'],
          text:
            'Leaders of two groups. West stores the savings, and East the wallet. A real group ' +
            'has several replicas, which are left out here.',
        },
        {
          nodes: ['c1', 'c0'],
          text: "Clients. Ann moves $1 into the wallet. Zoe's earlier transfer left $157 there.",
        },
      ],
      change: { moves: [sendTransfer] },
      panels: ['Versions', 'Requests'],
      windowMs: [499, 533],
      say:
        'The transfer locks both accounts and uses two-phase commit: East votes, and West ' +
        'decides. West also picks a commit timestamp s. Both store the new balance with s, and ' +
        'keep the old one.',
      highlight: [
        { message: 'commit', note: 'commit' },
        { message: 'vote', note: 'yes' },
        { message: 'commit.reply', from: 'g0-0', note: 'committed at s' },
      ],
    },
    {
      name: 'read',
      act: 'Read without locks',
      setup: 'A little later, Bob reads the wallet. He takes a timestamp t from his own clock.',
      change: { moves: [sendTransfer, readK1(600)] },
      panels: ['Versions', 'Requests'],
      windowMs: [599, 606],
      say:
        'East returns the newest balance with a timestamp of at most t. No writer has to wait ' +
        'for Bob. The result is right only if t is greater than s, although the two come from ' +
        'different clocks.',
      highlight: [
        { message: 'snapshot', from: 'c2' },
        { message: 'snapshot.reply', to: 'c2' },
        { panel: 'Requests', ids: ['c2'] },
      ],
    },
    {
      name: 'timestamp',
      formerNumber: 1,
      act: 'Choose a commit timestamp',
      setup:
        "Spanner's clock, TrueTime, admits its error: TT.now() returns an interval that contains " +
        'the true time. Here it is about 28 ms wide. The timestamp s must not be earlier than ' +
        'the true time.',
      change: { moves: [sendTransfer] },
      panels: ['TrueTime'],
      ask: multipleChoice('Which time in its interval does West choose as s?', {
        'The start':
          'The start is in the past, so s could be lower than the timestamp of a transfer that ' +
          'has already finished.',
        'The middle': 'The true time may be anywhere in the interval, also after its middle.',
        'The end': CORRECT,
      }),
      windowMs: [499, 504],
      say:
        'Only the end of the interval is certain not to be in the past. Readers choose their ' +
        'timestamp t in the same way.',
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
      name: 'reply-at-once',
      formerNumber: 3,
      act: 'Reply as soon as the transfer is stored',
      setup:
        'West tells Ann at once that the wallet has gone from $157 to $158. Then Bob reads the ' +
        'wallet. His clock is slow, but within its interval.',
      change: { moves: [sendTransfer, readK1(505)], bug: 'SP1' },
      panels: ['TrueTime'],
      ask: multipleChoice('What does Bob get?', {
        'The old balance, $157': CORRECT,
        'The new balance, $158':
          'East has the new balance, but returns it only for timestamps from s on.',
        'An error about his clock':
          "Bob's interval contains the true time, so nothing is wrong with his clock.",
      }),
      windowMs: [499, 507],
      say:
        "s is still in the future, and Bob's whole interval lies before it. He starts later than " +
        'the transfer ended, but gets the earlier timestamp.',
      highlight: [
        {
          panel: 'TrueTime',
          ids: ['Commit timestamp', 'Read timestamp'],
          note: 'the read started later, but t is before s',
        },
        { message: 'commit.reply', from: 'g0-0', note: 'committed at s' },
        { message: 'snapshot', note: 'wallet at t?' },
        { message: 'snapshot.reply', to: 'c2', note: '$157, not $158' },
      ],
      reason: 'returned before [c2: read(k1)',
      violation:
        'Ann was told that her transfer is done. Bob read the wallet after that, and the dollar ' +
        'was missing.',
    },
    {
      name: 'wait',
      formerNumber: 2,
      act: 'Delay the reply',
      setup: 'Spanner makes West hold back the result for a while. This is called commit wait.',
      change: { moves: [sendTransfer] },
      panels: ['TrueTime'],
      ask: multipleChoice('When may West reply to Ann?', {
        'When the middle of its interval has passed s':
          'The true time may be before the middle, so s could still be in the future.',
        'When the start of its interval has passed s': CORRECT,
        "When every other node's clock has passed s":
          'West cannot ask every clock in the world. Its own interval is enough.',
      }),
      windowMs: [504, 533],
      say:
        'West waits for about the width of its interval. After that, s is certainly in the past. ' +
        'The wait needs no messages.',
      highlight: [
        {
          panel: 'TrueTime',
          ids: ['TT.now() at g0-0', 'Commit wait'],
          note: "West's whole interval is after s",
        },
        { message: 'commit.reply', from: 'g0-0', note: 'committed at s' },
      ],
    },
    {
      name: 'read-again',
      act: 'Let Bob read right after the reply',
      setup: 'Bob has the same slow clock as before.',
      change: { moves: [sendTransfer, readK1(532)] },
      panels: ['TrueTime'],
      windowMs: [529, 534],
      say:
        'The true time is after s, and the end of any correct interval is after the true time. ' +
        'So t is after s, and Bob sees the transfer. Timestamps follow real time, which the ' +
        'paper calls external consistency.',
      highlight: [
        { message: 'commit.reply', from: 'g0-0', note: 'committed at s' },
        { message: 'snapshot', from: 'c2', note: 'wallet at t?' },
        { message: 'snapshot.reply', to: 'c2' },
        { panel: 'TrueTime', ids: ['Commit timestamp', 'Read timestamp'], note: 't is after s' },
      ],
    },
    {
      name: 'late-outcome',
      act: 'Read while East awaits the outcome',
      setup:
        'East is prepared: it has saved the new balance and voted yes, but does not know the ' +
        "outcome. West's decision is delayed. Bob asks East for the wallet at a time after that " +
        'vote.',
      change: { moves: lateOutcome },
      panels: ['Versions', 'Requests'],
      ask: multipleChoice('What does East do?', {
        'It returns $157': 'Ann has already been told that the transfer is done.',
        'It returns $158': 'For all that East knows, the transfer may have aborted.',
        'It delays its reply': CORRECT,
      }),
      windowMs: [529, 590],
      askAtMs: 561,
      say:
        'A replica serves reads only up to its safe time, the time up to which its data can no ' +
        'longer change. A prepared transfer holds the safe time back.',
      highlight: [
        { message: 'vote.reply', note: 'commit, delayed' },
        { message: 'snapshot', from: 'c2', note: 'wallet at t?' },
        { panel: 'Versions', ids: ['k1'], note: 't is after the safe time' },
      ],
    },
    {
      name: 'uncertainty',
      act: 'Change the quality of the clocks',
      change: { moves: [sendTransfer] },
      panels: ['TrueTime'],
      slider: {
        label: 'Clock error',
        stops: [
          { label: 'none', change: { world: { clocks: 'perfect' } } },
          { label: 'up to 7 ms', change: { world: { clocks: 'truetime' } } },
          { label: 'up to 14 ms', change: { world: { clocks: 'ntp' } } },
        ],
        initial: 1,
        seeds: ['10', '11', '12', '13', '14', '15'],
        measure: {
          label: 'Duration of a transfer',
          unit: 'ms',
          read: (state) => {
            const { fromMs, untilMs } = completedOperations(state, 'transfer').at(-1)!;
            return untilMs! - fromMs;
          },
        },
      },
      windowMs: [499, 535],
      say:
        'Worse clocks make every write slower, but never wrong, as long as each interval ' +
        'contains the true time. Google uses GPS receivers and atomic clocks to keep the usual ' +
        'error within about 7 ms.',
    },
  ],
  challenge,
};
