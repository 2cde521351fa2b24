import type { Challenge, Lesson } from '../../harness/index.ts';
import { TRANSFER } from './scenarios.ts';

const challenge: Challenge = {
  title: 'Make an audit see half of a transfer',
  text:
    'This buggy coordinator returns the results of the first round of a read transaction ' +
    'without comparing them with the second round. Client c0 audits the accounts k1 and k2 in ' +
    'one read transaction. Make c0 see a total balance that never existed.',
  run: { scenario: 'dynamodb/quiet', seed: '1' },
  bug: 'DD4',
  goal: { reason: 'audit' },
  maxMoves: 3,
  hints: [
    "The coordinator's gets may reach the two partitions at different times.",
    "Delay the coordinator's get to p2, and send a transfer in the meantime.",
  ],
  diff: {
    file: 'systems/dynamodb/coordinator.ts',
    correct: 'first.every(({ lsn }, i) => lsn === second[i]!.lsn),',
    buggy: 'true,',
  },
  solution: [
    { do: 'delay', from: 'co0', to: 'p2', type: 'get', n: 0 },
    { do: 'request', intent: { ...TRANSFER, thinkMs: 0 }, atMs: 10 },
  ],
  debrief:
    'The audit read k1 before the transfer and k2 after it. A correct coordinator would have ' +
    'seen in the second round that the log sequence number of k1 had changed, and the client ' +
    'would have retried.',
};

export const oldRequest: Lesson = {
  name: 'old-request',
  title: 'A request that arrives again much later',
  source: 'DynamoDB 2023, §3.2, §3.3',
  text:
    'The network may deliver a second copy of a request long after its transaction has ended. A ' +
    'partition keeps no list of old transactions, so it needs another way to recognize the copy.',
  run: { scenario: 'dynamodb/old-request', seed: '1' },
  steps: [
    {
      act: 'Watch a transfer',
      change: { edits: { gone: ['again'] } },
      ask: {
        question: 'c0 moves money from k1 to k2. What does p1 do when it receives the prepare?',
        options: ['p1 writes the new balance of k1', 'p1 only marks k1 as pending'],
        answer: 'p1 only marks k1 as pending',
      },
      windowMs: [0, 2.2],
      say:
        'Both partitions mark their item as pending and vote yes. They write the new balances ' +
        'only after the ledger has recorded the decision. Afterwards, the only trace of the ' +
        'transaction at a partition is the timestamp stored with the item.',
      highlight: [{ message: 'prepare' }, { panel: 'Items', ids: ['k1', 'k2'] }],
    },
    {
      act: 'Deliver the prepare to p1 again, a second later',
      ask: {
        question:
          'The duplicate prepare reaches p1. p1 has no record of the transfer, and k1 is not ' +
          'pending. How does p1 vote?',
        options: ['Yes', 'No'],
        answer: 'No',
      },
      windowMs: [998, 1004],
      say:
        "A partition accepts a prepare only if its timestamp is higher than the item's. k1 " +
        'already has the timestamp of this transaction, so p1 replies "too late". The ' +
        'duplicate commit then has no effect, because nothing is pending.',
      highlight: [
        { node: 'p1', note: 'received the duplicate prepare' },
        { message: 'prepare.reply', from: 'p1', note: 'no, too late' },
        { panel: 'Items', ids: ['k1'], note: 'k1 already has the timestamp of this prepare' },
      ],
    },
    {
      act: 'Make the partitions ignore timestamps',
      change: { specimen: 'DD1' },
      ask: {
        question:
          'The transfer reduced the balance of k1 from 100 to 99. Duplicates of its prepare ' +
          'and commit now reach p1. What is the balance of k1 afterwards?',
        options: ['99', '98'],
        answer: '98',
      },
      windowMs: [998, 1511],
      say:
        'p1 treats the duplicates as a new transfer, and withdraws the money from k1 a second ' +
        'time. The next audit reads the balances 100, 98 and 101, so the total has fallen from ' +
        '300 to 299.',
      highlight: [
        { panel: 'Items', ids: ['k1'], note: 'withdrawn twice' },
        { node: 'p1' },
        { message: 'commit.reply', from: 'p1', note: 'committed again' },
        { message: 'read items.reply', note: 'audit: total 299' },
      ],
      reason: 'audit',
    },
  ],
  challenge,
};
