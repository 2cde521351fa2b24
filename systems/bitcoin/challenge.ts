import type { Challenge } from '../../framework/authoring/index.ts';
import { bestChain, hasRefund } from './view.ts';

export const challenge: Challenge = {
  title: 'Pay a shop, and then take the payment back',
  text:
    'You are the miner Mallory, with 30% of the mining power. The shop has a bug: it accepts a ' +
    'payment that is not yet in any block. Pay the shop, and then undo the payment.',
  run: {
    scenario: 'bitcoin/quiet',
    seed: '2',
    params: { chaosMs: 2000, power: 70, attackerPower: 30, confirmations: 1 },
  },
  bug: 'BC7',
  goal: { check: 'an accepted payment is not undone' },
  maxMoves: 2,
  startMs: 100,
  hints: [
    'Your attacks are in the "Send request" menu. Start with "pay, and mine a refund in secret".',
    'Watch the block tree, and publish your secret branch while it is the longest branch.',
  ],
  names: { c0: 'Ann', c1: 'Eve', m0: 'Shop', x0: 'Mallory' },
  milestones: [
    {
      text: 'The shop accepts a payment whose coin you also spend in secret',
      isReached: ({ operations }) =>
        operations.some(
          ({ input, output }) =>
            (input as { op: string }).op === 'double-spend' && output === 'accepted',
        ),
    },
    {
      text: 'You publish your branch',
      isReached: ({ messages }) => messages.some(({ type }) => type === 'publish'),
    },
    {
      text: "Your branch is the longest, so the shop's chain gets the refund",
      isReached: (state) => bestChain(state).some(hasRefund),
    },
  ],
  diff: {
    file: 'systems/bitcoin/ledger.ts',
    correct: 'isConfirmed: (confirmations, z) => confirmations >= z,',
    buggy: 'isConfirmed: (confirmations, z) => confirmations + 1 >= z,',
  },
  solution: [
    { do: 'request', intent: { op: 'double-spend' }, atMs: 100 },
    { do: 'request', intent: { op: 'publish' }, atMs: 400 },
  ],
  debrief:
    'You needed to mine only one block before the honest miners did. If the shop had waited for ' +
    'z confirmations, your branch would have had to overtake z honest blocks. With a minority of ' +
    'the mining power, the chance of that falls exponentially with z.',
};
