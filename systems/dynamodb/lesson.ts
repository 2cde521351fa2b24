import type { Challenge, Lesson } from '../../harness/index.ts';
import { TRANSFER } from './scenarios.ts';

const challenge: Challenge = {
  title: 'Make an audit see half of a transfer',
  text:
    'This coordinator returns the first round of a read transaction without comparing it with ' +
    'the second. c0 reads k1 and k2 together. Make it see a total that never existed.',
  run: { scenario: 'dynamodb/quiet', seed: '1' },
  bug: 'DD4',
  goal: { reason: 'audit' },
  maxMoves: 3,
  hints: [
    'The two partitions need not be read at the same time.',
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
    'The audit read k1 before the transfer and k2 after it. The second round would have found a ' +
    'new lsn for k1, and the client would have tried again.',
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
        options: ['It writes the new balance', 'It only marks k1 as pending'],
        answer: 'It only marks k1 as pending',
      },
      windowMs: [0, 2.2],
      say:
        'Both partitions mark their item and vote yes. They write only after the ledger has the ' +
        "decision. Each item then keeps the transaction's timestamp, and nothing else about it.",
      highlight: [{ message: 'prepare' }, { panel: 'Items', ids: ['k1', 'k2'] }],
    },
    {
      act: 'Deliver the prepare to p1 again, a second later',
      ask: {
        question: 'p1 has forgotten the transfer, and k1 is not pending. How does p1 vote?',
        options: ['Yes', 'No'],
        answer: 'No',
      },
      windowMs: [998, 1004],
      say:
        'A prepare needs a timestamp above that of the item. k1 already has exactly this ' +
        'timestamp, so p1 replies "too late". The repeated commit then finds nothing to apply.',
      highlight: [
        { node: 'p1', note: 'got the old prepare' },
        { message: 'prepare.reply', from: 'p1', note: 'no, too late' },
        { panel: 'Items', ids: ['k1'], note: 'k1 already has the timestamp of this prepare' },
      ],
    },
    {
      act: 'Do not compare timestamps',
      change: { specimen: 'DD1' },
      ask: {
        question:
          'k1 went from 100 to 99. Both copies, prepare and commit, now arrive. What is k1?',
        options: ['99', '98'],
        answer: '98',
      },
      windowMs: [998, 1511],
      say:
        'p1 takes the copies for a new transfer, and withdraws the money from k1 a second ' +
        'time. The next audit reads 100, 98 and 101, so the total has fallen from 300 to 299.',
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
