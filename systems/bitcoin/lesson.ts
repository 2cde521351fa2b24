import {
  CORRECT,
  type Lesson,
  type RunSpec,
  type Slider,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { bestChain, hasRefund } from './view.ts';

const BLOCKS = 'Block tree';
const TRANSACTIONS = 'Transactions';

/** Returns the edits with which the wallet c0 makes one payment of the kind `op`. */
const paying = (op: string): RunSpec['edits'] => ({
  clients: [{ id: 'c0', settings: {}, intents: [{ op }] }],
});

/** The wallet sends one coin both to the merchant and back to itself, and the refund is mined. */
const conflict = { seed: '3', edits: paying('conflict') };
const withEve = { c0: 'Eve', x0: 'Mallory' };

const attackerShare: Slider = {
  label: "Mallory's share of the mining power",
  stops: [10, 20, 30, 45].map((q) => ({ label: `${q}%`, change: { params: { q } } })),
  initial: 2,
  seeds: Array.from({ length: 16 }, (_, i) => String(i + 1)),
  measure: {
    label: 'Attacks that undo the payment',
    unit: '%',
    read: (state) => (bestChain(state).some(hasRefund) ? 100 : 0),
  },
};

export const longestChain: Lesson = {
  name: 'longest-chain',
  title: 'Paying without a bank',
  source: 'Bitcoin §2 to §5, §9, §11',
  text:
    'A digital coin is only data, so its owner could pay it to two people. A bank prevents that ' +
    'by deciding which payment came first. Bitcoin has no bank, only strangers, who could each ' +
    'pose as thousands of voters. It lets them agree on an order by making every vote cost ' +
    'computing work.',
  run: { scenario: 'bitcoin/quiet', seed: '1', params: { chaosMs: 1000 } },
  names: { c0: 'Ann', m0: 'Shop', x0: 'm3' },
  steps: [
    {
      name: 'cast',
      act: 'Send a payment',
      panels: [TRANSACTIONS],
      cast: [
        { nodes: ['m1', 'm2', 'x0'], text: 'Miners. Each keeps the whole history of payments.' },
        { nodes: ['m0'], text: "The shop's own miner, which tells it when it has been paid." },
        { nodes: ['c0'], text: 'A customer, who owns a coin worth 10.' },
      ],
      windowMs: [0, 3],
      say:
        'Ann signs a transaction that pays 9 to the shop, and leaves 1 as a fee. It spreads to ' +
        'all miners. Her signature proves that she agreed, but not that she spent the coin only ' +
        'once.',
      highlight: [{ message: 'submit' }, { message: 'transaction', from: 'm0' }],
    },
    {
      name: 'at-once',
      act: 'Accept a payment as soon as it arrives',
      names: { c0: 'Eve' },
      panels: [TRANSACTIONS],
      change: { ...conflict, bug: 'BC7', params: { chaosMs: 1000, confirmations: 1 } },
      setup:
        'Suppose that the shop hands over the goods once it sees a valid signature. Eve pays the ' +
        'shop. At the same moment, she sends another miner a refund: the same coin, paid to ' +
        'herself.',
      windowMs: [0, 340],
      say:
        'Both transactions are properly signed, and different miners hear a different one first. ' +
        'Only one can count. The miners settle on the refund, but the goods are gone.',
      highlight: [
        { message: 'submit' },
        { panel: TRANSACTIONS, ids: ['payment', 'refund'], note: 'one coin, spent twice' },
      ],
      reason: 'not in the best chain',
      violation: 'The shop accepted a payment that never became part of the history.',
    },
    {
      name: 'block',
      act: 'Wait for a block instead',
      names: { c0: 'Eve' },
      change: conflict,
      setup:
        'Eve tries again. Each miner collects transactions into a block, which names the ' +
        'previous block. A block is valid only with a proof of work: a lucky number that takes a ' +
        'huge number of guesses to find.',
      ask: multipleChoice("Which of Eve's transactions counts?", {
        'The one that she sent first':
          'Miners have no common clock, and Eve could lie about the time.',
        'The one that most miners heard first':
          'Counting miners is useless, because Eve could pose as thousands.',
        'The one that the luckiest miner heard first': CORRECT,
      }),
      windowMs: [0, 340],
      say:
        'm1 finds the first block, which has the refund. The others check it, drop the ' +
        'conflicting payment, and mine on top of it. The shop has waited, so it loses nothing.',
      highlight: [
        { message: 'block', from: 'm1', note: 'block with refund' },
        { panel: TRANSACTIONS, ids: ['payment'] },
      ],
    },
    {
      name: 'change',
      act: 'Spend coins that were received',
      change: { scenario: 'bitcoin/respend', params: {} },
      panels: [TRANSACTIONS],
      setup:
        'A transaction uses up whole coins, and creates new ones. Ann splits her coin into 4 for ' +
        'a friend and 5 for herself. Then the two buy something for 6, with both new coins.',
      ask: multipleChoice('The two coins are worth 9, and the fee is 1. Where do the other 2 go?', {
        "They stay in the friend's coin": 'A coin is spent whole, or not at all.',
        'Into a new coin, as change': CORRECT,
        "Into Ann's account": 'Bitcoin has no accounts, only coins that are not spent yet.',
      }),
      windowMs: [0, 410],
      say:
        'The payment names two coins of the split, so both owners sign it. It creates one coin ' +
        'for the shop, and one as change. The shop accepts when the payment is three blocks deep.',
      highlight: [
        { message: 'submit', from: 'c0', note: 'two coins in, two out' },
        { panel: TRANSACTIONS, ids: ['payment'] },
      ],
    },
    {
      name: 'two-branches',
      act: 'Split the network for a while',
      panels: [BLOCKS],
      change: {
        moves: [
          { do: 'partition', sides: [['m0'], ['m1', 'm2', 'x0']], atMs: 100 },
          { do: 'heal', atMs: 760 },
        ],
      },
      setup:
        "Why wait for three blocks? Cut the shop's miner off. It mines its own blocks, while the " +
        'others build a different branch. Then the network heals.',
      ask: multipleChoice('Which branch do the miners continue?', {
        'The one with the most work': CORRECT,
        'The one that was started first':
          'They cannot verify when a block was made, but they can verify its work.',
        'Both, by merging them': 'The branches may spend the same coin differently.',
      }),
      windowMs: [99, 830],
      askAtMs: 759,
      say:
        'Every miner follows the chain with the most work, which is usually the longest. The ' +
        "shop's miner abandons its own blocks. So the newest blocks can be replaced, and each " +
        'block on top makes that less likely.',
      highlight: [
        { message: 'block', from: 'm1', to: 'm0', note: 'longer branch' },
        { panel: BLOCKS, note: 'the grey blocks are abandoned' },
      ],
    },
    {
      name: 'secret',
      formerNumber: 1,
      act: 'Pay, and mine a refund in secret',
      names: withEve,
      change: {
        params: { chaosMs: 1000, power: 30, attackerPower: 70 },
        edits: paying('double-spend'),
      },
      setup:
        "Eve's partner Mallory has 70% of all mining power. Eve pays the shop, while Mallory " +
        'mines a branch with a refund, and shows it to no one.',
      ask: multipleChoice('What does the shop do?', {
        'It sees that the coin is spent twice': 'No honest miner has seen the refund.',
        'It accepts after three blocks': CORRECT,
        "It waits for Mallory's blocks": 'It cannot know that they exist. Miners come and go.',
      }),
      windowMs: [0, 945],
      say:
        'The honest miners bury the payment three blocks deep, and the shop hands over the ' +
        "goods. Mallory's secret branch is already longer.",
      highlight: [
        { message: 'isConfirmed.reply', note: 'paid, here are the goods' },
        { node: 'x0', note: 'hides the red branch' },
        { panel: TRANSACTIONS, ids: ['payment'] },
      ],
    },
    {
      name: 'publish',
      formerNumber: 2,
      act: 'Publish the secret branch',
      names: withEve,
      panels: [BLOCKS],
      change: { scenario: 'bitcoin/majority-attack', params: {} },
      setup: "Mallory's branch is valid, and has more work than the honest one.",
      ask: multipleChoice('What do the honest miners do?', {
        'They keep the payment, which is final':
          "Nothing in Bitcoin is final. Three blocks are only the shop's own rule.",
        'They reject the branch as an attack':
          'It looks exactly like the branch of a network that was split.',
        "They switch to Mallory's branch": CORRECT,
      }),
      windowMs: [945, 2160],
      say:
        "The refund replaces the payment. Even so, Mallory cannot spend other people's coins, " +
        'because every miner checks the signatures. Bitcoin is safe only while honest miners ' +
        'have most of the power.',
      highlight: [
        { message: 'block', from: 'x0', note: 'secret blocks' },
        { panel: BLOCKS, note: "the payment's branch is abandoned" },
      ],
      reason: 'not in the best chain',
      violation: 'Eve has the goods, and has her coin back.',
    },
    {
      name: 'share',
      act: 'Give the attacker less power',
      names: withEve,
      panels: [BLOCKS],
      change: { scenario: 'bitcoin/attack', params: { z: 3 } },
      setup:
        'Mallory races one honest miner, and starts one secret block ahead. The shop waits for ' +
        'three blocks. With so few races, the bars are rough estimates.',
      slider: attackerShare,
      say:
        'A small attacker must be lucky several times in a row, and rarely is. Near half of the ' +
        'power, waiting hardly helps. For a valuable sale, a shop waits for more blocks.',
    },
  ],
  challenge,
};
