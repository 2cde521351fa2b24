import { type Challenge, type Lesson, type Move, transfer } from '../../harness/index.ts';

/**
 * In the lesson's run, key `k1` is in region r0 (on machines s0 and s1), and `k0` is in region r1
 * (on s2 and s3). Application `cN` runs on machine `sN`.
 */
const run: Lesson['run'] = {
  scenario: 'farm/quiet',
  seed: '1',
  params: { machines: 4, regions: 2, backups: 1, clients: 1, operations: 1, keys: 2, chaosMs: 700 },
};

const sendTransfer = (atMs: number): Move => ({
  do: 'request',
  intent: { ...transfer('k0', 'k1'), thinkMs: 0 },
  atMs,
});
const readK0: Move = {
  do: 'request',
  intent: { op: 'read', steps: [{ key: 'k0' }], thinkMs: 0 },
  atMs: 500,
};
const cutOffS2: Move = {
  do: 'partition',
  sides: [['s2'], ['manager', 's0', 's1', 's3']],
  atMs: 100,
};

const challenge: Challenge = {
  title: 'Read half of a transfer',
  text:
    'This coordinator does not validate its reads. Make a transaction read one account before a ' +
    'transfer, and the other account after it.',
  run,
  bug: 'FA9',
  goal: { check: 'strictly serializable' },
  maxMoves: 4,
  startMs: 100,
  hints: [
    'A transaction reads its objects one after the other, and locks none of them.',
    'Read both accounts, and cut its machine s1 off from s0 while a transfer runs. Then heal.',
  ],
  diff: {
    file: 'systems/farm/coordinator.ts',
    correct: 'this.validate(attempt, () => this.commitBackups(attempt));',
    buggy: 'this.commitBackups(attempt);',
  },
  solution: [
    { do: 'partition', sides: [['s1'], ['s0']], atMs: 100 },
    {
      do: 'request',
      intent: { op: 'audit', steps: [{ key: 'k0' }, { key: 'k1' }], thinkMs: 0 },
      atMs: 110,
    },
    sendTransfer(150),
    { do: 'heal', atMs: 200 },
  ],
  debrief:
    'The audit read k0 before the transfer and k1 after it, so its total is wrong. Validation ' +
    'would have found the new version of k0, and restarted the audit.',
};

export const oneSided: Lesson = {
  name: 'one-sided',
  title: 'Reading memory without asking its owner',
  source: 'FaRM §4, §5.2',
  text:
    "A network card (NIC) can read and write another machine's memory without involving its CPU. " +
    'That makes commits fast, but no code on the other machine can reject a stale request.',
  run,
  steps: [
    {
      act: 'Commit a transfer',
      change: { moves: [sendTransfer(100)] },
      ask: {
        question: "For which record must the coordinator s1 wait for another machine's CPU?",
        options: ['LOCK', 'COMMIT-BACKUP', 'COMMIT-PRIMARY'],
        answer: 'LOCK',
      },
      windowMs: [99, 110],
      say:
        'A primary must compare the versions and set the locks, which needs its CPU. For all ' +
        "other records, the acknowledgement of the receiver's network card is enough.",
      highlight: [
        { message: 'LOCK' },
        { node: 's1', note: 'coordinator' },
        { panel: 'Latest commit', ids: ['LOCK'], note: 'the only record that needs a remote CPU' },
      ],
    },
    {
      act: 'Cut off s2, the primary of k0',
      change: { moves: [cutOffS2] },
      ask: {
        question: 'The manager no longer hears from s2. When does s3 become the primary of r1?',
        options: ['As soon as s2 is late', 'After the lease of s2 has expired'],
        answer: 'After the lease of s2 has expired',
      },
      windowMs: [101, 330],
      say:
        'Applications on s2 can still read its memory. The manager therefore waits for the ' +
        'lease to expire, because s2 stops replying to them then. The others continue in ' +
        'configuration 2.',
      highlight: [
        { node: 's2', note: 'lease expired' },
        { node: 's3', note: 'new primary' },
        { panel: 'Regions', ids: ['r1'], note: 's2 is no longer a replica of r1' },
      ],
      shows: [{ node: 's3', fields: { configuration: 2, is: 'member' }, byMs: 330 }],
    },
    {
      act: 'Reply without a lease',
      change: { moves: [cutOffS2, sendTransfer(400), readK0], specimen: 'FA7' },
      ask: {
        question: 'c1 changes k0 at s3. Then c2 reads k0 on s2. Does validation notice the change?',
        options: ['Yes, the version has changed', 'No, it reads the same stale memory'],
        answer: 'No, it reads the same stale memory',
      },
      windowMs: [399, 510],
      say:
        'The transfer lowered k0 from 100 to 99 at s3. The memory of s2 is consistent but ' +
        'stale, including its versions and locks, so c2 still reads 100 after the transfer ' +
        'has finished. Only the lease prevents that.',
      highlight: [
        { node: 's2', note: 'stale memory' },
        { node: 's3', note: 'k0 = 99' },
        { message: 'transact.reply', to: 'c1', note: 'transfer done' },
        { message: 'transact.reply', to: 'c2', note: '100, not 99' },
      ],
      reason: 'stale read',
    },
  ],
  challenge,
};
