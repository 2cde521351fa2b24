import {
  CORRECT,
  type Lesson,
  longestWaitMs,
  multipleChoice,
  transferRequest,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { crashDuringCommit, cutOffS2, readK0, run, slowAudit } from './lesson-runs.ts';

export const oneSided: Lesson = {
  name: 'one-sided',
  title: "Transactions that bypass the other machine's CPU",
  source: 'FaRM §4, §5.2',
  text:
    'A bank keeps its accounts in the memory of several machines. The network is so fast that ' +
    'handling messages in software is the bottleneck. With RDMA, a network card reads and writes ' +
    "another machine's memory without that machine's CPU. But then no code runs there that could " +
    'take a lock.',
  run,
  names: {
    c0: 'Zoe',
    c1: 'Ann',
    c2: 'Bob',
    c3: 'Cleo',
    k0: 'savings',
    k1: 'wallet',
    r0: 'wallet',
    r1: 'savings',
    'c1.0.0': "Ann's transaction",
    'c2.0.0': "Bob's transaction",
  },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the machines',
      cast: [
        {
          nodes: ['s0', 's1', 's2', 's3'],
          text:
            'Machines. Each account has a primary copy and a backup. Any machine can coordinate ' +
            'a transaction.',
        },
        { nodes: ['manager'], text: 'Decides which machines are members.' },
        {
          nodes: ['c1', 'c0'],
          text:
            'Applications. Ann runs on s1, and moves $1 from the savings to the wallet. Zoe ' +
            'has read the wallet earlier.',
        },
      ],
      change: { moves: [transferRequest(100)] },
      panels: ['Machines'],
      windowMs: [99, 102.4],
      say:
        's1 reads both balances straight from the memory of their primaries, with a version ' +
        'number for each. It takes no locks, and computes the new balances locally.',
      highlight: [
        { message: 'read', from: 's1' },
        { message: 'read.reply', to: 's1' },
        { panel: 'Machines', ids: ['s0', 's2'], note: 'the CPUs of the primaries are idle' },
      ],
    },
    {
      name: 'commit',
      formerNumber: 1,
      act: 'Commit the transfer',
      setup:
        's1 writes three kinds of record into the other machines. LOCK locks an account if its ' +
        'version is unchanged. COMMIT-BACKUP stores the new balance at the backups. ' +
        'COMMIT-PRIMARY makes it visible.',
      change: { moves: [transferRequest(100)] },
      panels: ['Machines', 'Latest commit'],
      ask: multipleChoice("For which record must s1 wait for the receiver's CPU?", {
        LOCK: CORRECT,
        'COMMIT-BACKUP':
          "The record only has to be in the backup's non-volatile memory, which the network card " +
          'confirms.',
        'COMMIT-PRIMARY':
          'The account stays locked until the primary processes the record, so s1 need not wait ' +
          'for that.',
      }),
      windowMs: [99, 110],
      say:
        'Only LOCK needs a decision by the receiver. For every other record, an acknowledgement ' +
        'from the network card is enough. TRUNCATE later frees the space of the records.',
      highlight: [
        { message: 'LOCK' },
        { message: 'COMMIT-BACKUP' },
        { message: 'COMMIT-PRIMARY' },
        { panel: 'Latest commit', ids: ['LOCK'] },
      ],
    },
    {
      name: 'race',
      act: 'Run two transfers at once',
      setup:
        'Ann, on s1, and Bob, on s2, both read the same versions of the two accounts, and both ' +
        'try to commit.',
      change: { moves: [transferRequest(100), transferRequest(101)] },
      panels: ['Machines', 'Requests'],
      ask: multipleChoice('What happens to the slower transfer?', {
        'It queues for the lock':
          'Its new balances come from old versions, so they would be wrong after the wait.',
        'It aborts and starts again': CORRECT,
        'It overwrites the faster one':
          'The primaries compare versions and locks before they accept anything.',
      }),
      windowMs: [99, 104.6],
      say:
        'FaRM is optimistic: it assumes that conflicts are rare, and checks for them only at the ' +
        'end. The loser starts again with fresh reads.',
      highlight: [
        { message: 'LOCK-REPLY', to: 's1', note: 'locked for Ann' },
        { message: 'LOCK-REPLY', from: 's0', to: 's2', note: 'no lock for Bob' },
      ],
    },
    {
      name: 'trust-reads',
      act: 'Read two accounts, and trust the result',
      setup:
        "Ann reads the savings. Her read of the wallet is held up by a broken link, and Bob's " +
        'transfer commits in the meantime. She writes nothing, so she locks nothing. The ' +
        'accounts hold $200 in total.',
      change: { moves: slowAudit, bug: 'FA9' },
      panels: ['Requests'],
      windowMs: [109, 260],
      say:
        'Ann has the savings from before the transfer, and the wallet from after it. No primary ' +
        'could warn her, because no primary knew that she had read anything.',
      highlight: [
        { message: 'read.reply', from: 's2', to: 's1' },
        { message: 'read.reply', from: 's0', to: 's1' },
        { panel: 'Requests', ids: ['c1'] },
      ],
      reason: 'read skew',
      violation: 'Ann saw a total of $201, which never existed.',
    },
    {
      name: 'validate',
      act: 'Validate the reads',
      setup:
        'Before it replies, s1 now reads the version of each account again, also without the ' +
        'remote CPU.',
      change: { moves: slowAudit },
      panels: ['Requests'],
      windowMs: [109, 260],
      say:
        'The version of the savings has changed, so s1 starts again, and gets balances that ' +
        'belong together. If no version has changed and nothing is locked, the reads are as good ' +
        'as locked ones.',
      highlight: [
        { message: 'read.reply', from: 's2', to: 's1' },
        { message: 'transact.reply', to: 'c1', note: '$99 and $101' },
        { panel: 'Requests', ids: ['c1'], note: 'the total is $200' },
      ],
    },
    {
      name: 'cut-off',
      formerNumber: 2,
      act: 'Cut off s2, the primary of the savings',
      setup:
        'Each machine holds a lease, a permission to serve that lasts 100 ms unless the manager ' +
        'renews it. The renewals of s2 stop arriving.',
      change: { moves: [cutOffS2] },
      panels: ['Regions'],
      ask: multipleChoice('When does the backup s3 become the primary?', {
        'When s2 misses one renewal':
          's2 may still be serving its own applications from its memory.',
        'When s2 agrees to step down': 's2 cannot be reached, and may have crashed.',
        'When the lease of s2 has expired': CORRECT,
      }),
      windowMs: [101, 330],
      say:
        'The manager then announces a new list of members, configuration 2. Every member stops ' +
        'using s2, because the network card of s2 would serve reads without checking any lease.',
      highlight: [
        { node: 's2', note: 'lease expired' },
        { node: 's3', note: 'new primary' },
        { panel: 'Regions', ids: ['r1'], note: 's2 is no longer the primary' },
      ],
      shows: [{ node: 's3', fields: { configuration: 2, is: 'member' }, byMs: 330 }],
    },
    {
      name: 'no-lease',
      formerNumber: 3,
      act: 'Let s2 ignore its lease',
      setup:
        'Ann lowers the savings to $99 at the new primary. Then Bob, who runs on s2, reads the ' +
        'savings.',
      change: { moves: [cutOffS2, transferRequest(400), readK0], bug: 'FA7' },
      panels: ['Machines', 'Requests'],
      ask: multipleChoice('Does validation protect Bob?', {
        'No, it sees the same old version': CORRECT,
        'Yes, it sees a newer version':
          'The newer version is on s3. s2 believes that it is still the primary, and checks its ' +
          'own memory.',
        'Yes, it sees a lock': 'The transfer locked the account at s3, and s2 never heard of it.',
      }),
      windowMs: [399, 510],
      say:
        'Validation detects conflicts between transactions, but not a replaced primary. Only the ' +
        'lease stops a removed machine from replying.',
      highlight: [
        { node: 's2', note: 'stale memory' },
        { node: 's3', note: 'has $99' },
        { message: 'transact.reply', to: 'c2', note: '$100, not $99' },
        { panel: 'Requests', ids: ['c2'] },
      ],
      reason: 'stale read',
      violation: "Ann's transfer had finished, but Bob then read the balance from before it.",
    },
    {
      name: 'coordinator-crash',
      act: 'Crash the coordinator during a commit',
      setup:
        "Ann's transfer has locked both accounts, and s1 has sent COMMIT-BACKUP to s3. " +
        'Then s1 crashes, before it has written any COMMIT-PRIMARY record.',
      change: { moves: crashDuringCommit },
      panels: ['Machines', 'Regions'],
      ask: multipleChoice('What happens to the transfer?', {
        'The accounts stay locked until s1 returns':
          'That is classic two-phase commit. In FaRM, the stored records decide.',
        'It is aborted': 'COMMIT-BACKUP proves that all locks and validations have succeeded.',
        'The other machines commit it': CORRECT,
      }),
      windowMs: [99, 400],
      say:
        'Once s1 has been removed, the primary of each account votes with the records that its ' +
        'replicas hold. One vote shows COMMIT-BACKUP, and the other at least LOCK, so the ' +
        'transfer commits. With only LOCK records, it would abort.',
      highlight: [
        { node: 's1', note: 'the coordinator' },
        { node: 's0', note: 'has $101' },
        { node: 's2', note: 'has $99' },
      ],
    },
    {
      name: 'lease-length',
      act: 'Change the length of the lease',
      setup: 's2 crashes, and Ann sends her transfer just afterwards.',
      change: {
        params: { ...run.params, chaosMs: 2000 },
        moves: [{ do: 'crash', node: 's2', atMs: 400 }, transferRequest(410)],
      },
      panels: ['Regions', 'Requests'],
      slider: {
        label: 'Lease',
        stops: [20, 50, 100, 200, 400].map((leaseMs) => ({
          label: `${leaseMs} ms`,
          change: { params: { leaseMs } },
          windowMs: [399, 500 + 2.5 * leaseMs],
        })),
        initial: 2,
        measure: {
          label: "Ann's wait",
          unit: 'ms',
          read: (state) => longestWaitMs(state, 'transfer'),
        },
      },
      say:
        'The backup already has the data in memory, so the outage consists mostly of noticing ' +
        'the failure and agreeing on the new members. That is why FaRM uses very short leases.',
    },
  ],
  challenge,
};
