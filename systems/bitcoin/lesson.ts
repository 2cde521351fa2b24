import type { Challenge, Lesson } from '../../harness/index.ts';

const challenge: Challenge = {
  title: 'Take your payment back',
  text:
    'You are the miner x0, with 30% of the power. This merchant accepts a payment that is not ' +
    'yet in any block. Pay, and then undo the payment.',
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
    'Your attacks are in the "Send request" menu. Start with the one that mines in secret.',
    'Watch the block tree, and publish while your branch is the longest.',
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
    'One lucky block was enough. Had the merchant waited for z confirmations, you would have ' +
    'had to outrun z honest blocks. With a minority of the power, that chance falls ' +
    'exponentially with z.',
};

export const longestChain: Lesson = {
  name: 'longest-chain',
  title: 'A payment is only as safe as the work on top of it',
  source: 'Bitcoin §4, §5, §11',
  text:
    'Miners follow the chain with the most work, whoever made it. Here, a merchant waits for ' +
    'three confirmations, and the attacker x0 has 70% of the mining power.',
  run: { scenario: 'bitcoin/majority-attack', seed: '1' },
  steps: [
    {
      act: 'Pay the merchant',
      ask: {
        question:
          'x0 mines a secret branch that returns the coin to the payer. Does the merchant accept?',
        options: ['Yes, after three honest blocks', 'No, it sees the conflict'],
        answer: 'Yes, after three honest blocks',
      },
      windowMs: [0, 945],
      say:
        'The client c0 plays both the payer and the merchant. No honest node has seen the ' +
        "secret branch, so m0 reports three confirmations: the payment's block and two more. " +
        'The merchant accepts.',
      reason: 'not in the best chain',
      highlight: [
        { message: 'isConfirmed.reply', note: '3 confirmations' },
        { node: 'c0', note: 'merchant accepts' },
        { node: 'x0', note: 'hides the red branch' },
        { panel: 'Block tree', note: 'the honest miners know only the green branch' },
      ],
    },
    {
      act: 'Publish the secret branch',
      ask: {
        question: 'The secret branch is valid and has more work. What do the honest miners do?',
        options: ['They keep the chain that they saw first', 'They switch to it'],
        answer: 'They switch to it',
      },
      windowMs: [945, 2160],
      say:
        'They cannot tell an attack from a healed partition. The payment now conflicts with the ' +
        'best chain and is lost. Bitcoin assumes that honest miners have most of the power.',
      reason: 'not in the best chain',
      highlight: [
        { message: 'block', from: 'x0', note: 'secret blocks' },
        { panel: 'Block tree', note: 'the longer branch wins, and the payment is undone' },
      ],
    },
  ],
  challenge,
};
