import { CORRECT, type Lesson, multipleChoice } from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import {
  crashCoordinator,
  dropCommit,
  preparedMs,
  restartW0,
  run,
  sendTransfer,
} from './lesson-runs.ts';

export const preparedMustWait: Lesson = {
  name: 'prepared-must-wait',
  title: 'A transfer between two banks: all or nothing',
  source: 'Saltzer and Kaashoek §9.6.3',
  text:
    'Ann moves $1 from her savings at one bank to her wallet at another. Either bank may crash ' +
    'at any moment. If only one of them applies its half, money appears or disappears. Both must ' +
    'commit, or both must abort.',
  run,
  names: {
    c0: 'Zoe',
    c1: 'Ann',
    c2: 'Bob',
    c3: 'Cleo',
    k0: 'savings',
    k1: 'wallet',
    tc0: 'coord',
    w1: 'South',
    w0: 'North',
    'tc0.1.0': "Zoe's read",
    'tc0.1.1': "Ann's transfer",
    'tc0.1.2': "Ann's retry",
  },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the banks',
      cast: [
        {
          nodes: ['w1', 'w0'],
          text: 'Workers. South stores the savings, and North stores the wallet.',
        },
        { nodes: ['tc0'], text: 'The coordinator. It runs the transfer and decides its outcome.' },
        {
          nodes: ['c1', 'c0'],
          text: "Clients. Ann sends the transfer. Zoe's earlier request has finished.",
        },
      ],
      change: { moves: [sendTransfer] },
      panels: ['Accounts'],
      windowMs: [99, 102.5],
      say:
        'Each worker locks its account and notes the change, but does not apply it yet. So far, ' +
        'either worker can still back out.',
      highlight: [
        { message: 'transact', note: 'move $1' },
        { message: 'do' },
        { panel: 'Accounts', ids: ['k0', 'k1'] },
      ],
    },
    {
      name: 'commit',
      formerNumber: 1,
      act: 'Vote, then decide',
      setup:
        'In phase 1, the coordinator asks each worker whether it can commit. A worker that votes ' +
        'yes is called prepared. In phase 2, the coordinator stores its decision on disk, and ' +
        'announces it.',
      change: { moves: [sendTransfer] },
      panels: ['Votes', 'Accounts'],
      ask: multipleChoice('From which moment can the transfer no longer abort?', {
        'When the last worker has voted yes':
          'If the coordinator crashes now, it finds no decision when it restarts, and aborts.',
        'When the decision is on disk': CORRECT,
        'When both workers have applied it':
          'One worker applies it before the other, so the outcome must be fixed earlier.',
      }),
      windowMs: [99, 106],
      say:
        'One disk write at one node decides for all of them. It is called the commit point. The ' +
        'coordinator can then reply to Ann at once, and repeats the decision until both workers ' +
        'have it.',
      highlight: [
        { node: 'tc0', note: 'commit point' },
        { message: 'prepare.reply' },
        { message: 'commit' },
        { message: 'transact.reply' },
        { panel: 'Votes' },
      ],
      shows: [{ node: 'w0', fields: { transaction: 'tc0.1.1', state: 'COMMITTED' }, byMs: 106 }],
    },
    {
      name: 'restart-before-vote',
      act: 'Restart North before it votes',
      setup:
        'North restarts, and forgets the transfer and its lock. South is ready, and votes yes.',
      change: { moves: [sendTransfer, ...restartW0(102.2)] },
      panels: ['Votes', 'Accounts'],
      ask: multipleChoice('What happens to the savings at South?', {
        'They keep their $100': CORRECT,
        'They drop to $99':
          'A yes is only an offer. South changes nothing until it hears the decision.',
        'They stay locked forever': 'The coordinator is running, and tells South the outcome.',
      }),
      windowMs: [99, 104.6],
      askAtMs: 102.45,
      say:
        'North votes no, so the coordinator aborts the transfer at both workers, and tries again ' +
        'later. Without the vote, South would have paid a dollar that North never received.',
      highlight: [
        { message: 'prepare.reply' },
        { message: 'abort' },
        { panel: 'Accounts', ids: ['k0'] },
      ],
    },
    {
      name: 'vote-from-memory',
      act: 'Restart North just after it votes',
      setup:
        'Try a cheaper design, in which a worker votes yes without waiting for its disk. North ' +
        'votes, and restarts before the decision arrives.',
      change: {
        bug: 'TP1',
        world: { disk: 'lossy' },
        moves: [sendTransfer, ...restartW0(103.2)],
      },
      panels: ['Votes', 'Accounts'],
      windowMs: [99, 112],
      say:
        'The coordinator committed, because it had both votes. North has forgotten what it ' +
        'promised.',
      highlight: [
        { node: 'w0', note: 'forgot the transfer' },
        { message: 'commit' },
        { panel: 'Accounts', ids: ['k0', 'k1'] },
      ],
      reason: 'audit(k0, k1) returns {values:[99 100]}',
      violation: 'The dollar left the savings, and never reached the wallet.',
    },
    {
      name: 'vote-from-disk',
      act: 'Write to disk before voting',
      setup:
        'A real worker forces its changes to disk, and only then votes yes. North restarts at ' +
        'the same moment as before.',
      change: { moves: [sendTransfer, ...restartW0(103.2)] },
      panels: ['Votes', 'Accounts'],
      windowMs: [99, 112],
      say:
        'North finds the prepared transfer on its disk, locks the wallet again, and applies the ' +
        'decision. A yes is a promise that survives a crash.',
      highlight: [
        { node: 'w0', note: 'remembered the transfer' },
        { message: 'commit' },
        { panel: 'Accounts', ids: ['k0', 'k1'] },
      ],
      shows: [{ node: 'w0', fields: { transaction: 'tc0.1.1', state: 'COMMITTED' }, byMs: 112 }],
    },
    {
      name: 'coordinator-crashes',
      formerNumber: 2,
      act: 'Lose one decision, and crash the coordinator',
      setup:
        'Both workers are prepared, with their changes on disk. The decision does not reach ' +
        'North, and the coordinator crashes.',
      change: { moves: [sendTransfer, dropCommit, crashCoordinator] },
      panels: ['Transactions', 'Accounts'],
      ask: multipleChoice('What can North safely do?', {
        'Commit, because it voted yes':
          'North does not know the vote of South, which may have been no.',
        'Abort after a timeout':
          'South may already have committed. The next step shows the result.',
        'Keep its lock and keep asking': CORRECT,
      }),
      windowMs: [99, 320],
      askAtMs: 111,
      say:
        'South has committed, but North would have seen exactly the same messages if South had ' +
        'voted no. North is blocked: it asks every 100 ms, and the wallet stays locked.',
      highlight: [
        { message: 'commit' },
        { message: 'outcome' },
        { node: 'w0', note: 'holds its lock' },
        { panel: 'Accounts', ids: ['k1'], note: 'locked until the coordinator restarts' },
      ],
      shows: [{ node: 'w0', fields: { state: 'BLOCKED' }, byMs: 320 }],
    },
    {
      name: 'give-up',
      formerNumber: 3,
      act: 'Let North give up after five seconds',
      setup: 'To free the wallet, North now aborts if it hears nothing for five seconds.',
      change: { moves: [sendTransfer, dropCommit, crashCoordinator], bug: 'TP3' },
      panels: ['Transactions', 'Accounts'],
      windowMs: [4900, 5110],
      say:
        'No timeout is long enough to be safe. By voting yes, a worker gives up its right to ' +
        'decide.',
      highlight: [
        { node: 'w0', note: 'never credited' },
        { node: 'w1', note: 'debited' },
        { panel: 'Accounts', ids: ['k0', 'k1'], note: 'the total fell from $200 to $199' },
      ],
      reason: 'ABORTED at w0, and COMMITTED at tc0',
      violation: 'South committed the transfer and North aborted it, so a dollar has disappeared.',
    },
    {
      name: 'downtime',
      act: 'Restart the coordinator',
      setup:
        'North waits correctly again. The coordinator restarts, finds its decision on disk, and ' +
        'repeats it.',
      panels: ['Transactions', 'Accounts'],
      slider: {
        label: 'Coordinator is down for',
        stops: [250, 500, 1000, 2000].map((downMs) => ({
          label: `${downMs} ms`,
          change: {
            moves: [
              sendTransfer,
              dropCommit,
              crashCoordinator,
              { do: 'restart', node: 'tc0', atMs: 110 + downMs },
            ],
          },
          windowMs: [99, 250 + downMs],
        })),
        measure: { label: 'Time for which North stays prepared', unit: 'ms', read: preparedMs },
      },
      say:
        'The transfer always completes, but the wallet is unusable for as long as the ' +
        'coordinator is down. Two-phase commit gives atomicity, and not availability. Spanner ' +
        'therefore replicates its coordinators.',
      highlight: [{ panel: 'Accounts', ids: ['k1'] }],
    },
  ],
  challenge,
};
