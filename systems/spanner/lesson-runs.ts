/** The runs, moves and helpers of the lesson and its challenge. */
import {
  balanceRequest,
  type Lesson,
  type Move,
  transferRequest,
} from '../../framework/authoring/index.ts';

/**
 * The lesson's run has two groups of one replica each. With this seed, the clock of group g0 is
 * ahead of the true time, and the clock of client c2 is behind it.
 */
export const run: Lesson['run'] = {
  scenario: 'spanner/quiet',
  seed: '10',
  params: { groups: 2, replicas: 1, clients: 1, keys: 2, operations: 1, warmUpMs: 0 },
};

export const sendTransfer: Move = transferRequest(500);
export const readK1 = (atMs: number): Move => balanceRequest(atMs, 'k1');

/** The outcome of the transfer reaches g1 late, and a client reads k1 in the meantime. */
export const lateOutcome: readonly Move[] = [
  sendTransfer,
  { do: 'delay', from: 'g0-0', to: 'g1-0', type: 'vote.reply', n: 1 },
  readK1(560),
];
