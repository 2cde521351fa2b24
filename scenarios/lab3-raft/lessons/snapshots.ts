import type { Lesson, Move, RunSpec } from '../../../framework/authoring/index.ts';
import { ANN, crash, names, pay, restart, S1, S2, S3, scripted, type Script } from './script.ts';

/** Five payments, 100 ms apart. The balance is $80 after the fourth, and $90 after the last. */
const payments = [50, 20, -30, 40, 10].map((amount, i) => pay(amount, S1, 135 + 100 * i));

function withSnapshots(moves: readonly Move[], more: Partial<Script> = {}): RunSpec {
  const params = { servers: 3, snapshotEvery: 4 };
  return scripted({ params, timeouts: [[S1, 10]], payments: [payments], moves, ...more });
}

const rebootS2 = [crash(S2, 900), restart(S2, 950)];
const absentS3 = withSnapshots([crash(S3, 200), restart(S3, 1000)]);

/** Log compaction (§7). */
export const snapshots: Lesson = {
  name: 'snapshots',
  title: 'Raft 6: Snapshots',
  source: 'Raft §7, Figures 12 and 13',
  text:
    "A bank's Raft log grows with every payment. After some years it would fill the disk, and " +
    'a restarted server would need hours to apply it again. How can a server forget old entries?',
  run: withSnapshots([]),
  names,
  steps: [
    {
      name: 'payments',
      act: 'Make five payments',
      change: withSnapshots([], { params: { servers: 3 } }),
      cast: [
        { nodes: [S1, S2, S3], text: 'Servers, each with a log on disk. S1 is the leader.' },
        { nodes: [ANN], text: 'A customer.' },
      ],
      panels: ['Logs', 'Balances'],
      windowMs: [130, 650],
      say:
        'Each server stores five entries. Their whole effect is one number, the balance, ' +
        'which the server keeps in memory.',
      highlight: [{ message: 'Pay' }, { message: 'Pay.reply' }],
      shows: [{ node: S3, fields: { lastIndex: 5, balance: 90 }, byMs: 650 }],
    },
    {
      name: 'delete',
      act: 'Delete the old entries',
      change: withSnapshots(rebootS2, {
        params: { servers: 3, snapshotEvery: 4, emptySnapshots: true, chaosMs: 1220 },
        timeouts: [
          [S1, 10],
          [S2, 1100],
        ],
        payments: [[...payments, pay(10, S2, 1150)]],
      }),
      setup:
        'These servers delete the first four entries, and leave only an empty placeholder. ' +
        'S2 then restarts and becomes the leader. Ann adds $10 to her $90.',
      panels: ['Logs', 'Balances'],
      windowMs: [890, 1230],
      say:
        'S2 lost its balance in the crash, and can apply only the entries that are left. ' +
        'Deleting entries is safe only if their effect is saved.',
      highlight: [
        { message: 'Pay' },
        { message: 'Pay.reply' },
        { panel: 'Balances', ids: ['balance'], note: 'S2 disagrees with the others' },
      ],
      reason: 'returns {balance:20}',
      violation: 'Ann should have $100, but the bank tells her that she has $20.',
    },
    {
      name: 'snapshot',
      act: 'Save the balance first',
      setup:
        "A snapshot is a copy of the service's state, with the index and term of the last entry " +
        'that it covers. Each server writes one to disk after four entries.',
      ask: {
        question: 'Which entries may a snapshot cover?',
        options: ['All that are in the log', 'Those that were applied', 'Those on every server'],
        answer: 'Those that were applied',
        whyNot: {
          'All that are in the log':
            'An uncommitted entry can still be overwritten, and a snapshot could not undo it.',
          'Those on every server':
            'Then one crashed server would make all other logs grow forever.',
        },
      },
      panels: ['Logs', 'Balances'],
      windowMs: [430, 650],
      say:
        'Each server saves "$80 at index 4, term 1", and deletes indexes 1 to 4. It needs no ' +
        'permission from the leader, because those entries are committed and will never change.',
      highlight: [{ panel: 'Logs', note: 'a snapshot of $80 (grey) replaces indexes 1 to 4' }],
    },
    {
      name: 'restart',
      act: 'Restart S2',
      change: withSnapshots(rebootS2),
      setup: 'The disk of S2 holds the snapshot of $80, and the deposit of $10 at index 5.',
      ask: {
        question: 'What is its balance before it hears from the leader?',
        options: ['$80', '$0', '$90'],
        answer: '$80',
        whyNot: {
          $0: 'A snapshot holds only committed entries, so S2 can load it at once.',
          $90: 'S2 does not know whether index 5 is committed until the leader says so.',
        },
      },
      panels: ['Logs', 'Balances'],
      windowMs: [890, 1000],
      askAtMs: 901,
      say:
        'S2 starts from the snapshot, with commitIndex 4. After the next heartbeat, it will have ' +
        'only one entry to apply instead of five.',
      highlight: [
        { node: S2, note: 'loaded its snapshot' },
        { panel: 'Balances', ids: ['balance'] },
      ],
    },
    {
      name: 'absent',
      act: 'Bring back a follower that is far behind',
      change: absentS3,
      setup:
        'S3 has been down since index 1. The next entry that it needs is at index 2, which the ' +
        'leader has deleted.',
      ask: {
        question: 'What does the leader send to S3?',
        options: ['Only index 5', 'A request to ask S2', 'Its own snapshot'],
        answer: 'Its own snapshot',
        whyNot: {
          'Only index 5': 'S3 would reject it, because it lacks the entry before it.',
          'A request to ask S2': 'S2 has deleted the same entries, and followers send no entries.',
        },
      },
      panels: ['Logs', 'Balances'],
      windowMs: [990, 1065],
      askAtMs: 1000.5,
      say:
        'S3 rejects a heartbeat, so S1 sends an InstallSnapshot request. S3 discards its log, ' +
        'and takes the balance from the snapshot without seeing the payments at indexes 2 to 4.',
      highlight: [{ message: 'InstallSnapshot', note: 'snapshot: $80 at index 4' }],
      shows: [{ node: S3, fields: { lastIndex: 4, balance: 80 }, byMs: 1065 }],
    },
    {
      name: 'catch-up',
      act: 'Continue after the snapshot',
      change: absentS3,
      panels: ['Logs', 'Balances'],
      windowMs: [1065, 1095],
      say:
        'The next request names "index 4, term 1" as the preceding entry. S3 can check that, ' +
        'because the snapshot records both numbers. It appends the rest, and has caught up.',
      highlight: [
        { message: 'AppendEntries', to: S3 },
        { panel: 'Logs', ids: [S3], indexes: [5] },
      ],
      shows: [{ node: S3, fields: { lastIndex: 5, balance: 90 }, byMs: 1095 }],
    },
  ],
};
