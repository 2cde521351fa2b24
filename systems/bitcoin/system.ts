import { z } from 'zod';
import {
  fleet,
  type NodeContext,
  type Outage,
  type Pack,
  settableMs,
  type SystemEvent,
} from '../../framework/authoring/index.ts';
import { isTimedClient } from '../../framework/definitions/define/follow-faults.ts';
import { type Env, LaterReply } from '../../sim/index.ts';
import { attack, attackFigure } from './attack.ts';
import { bugs } from './bugs.ts';
import { ChainReplay } from './chain-replay.ts';
import { BitcoinObserver } from './checks.ts';
import {
  type BitcoinConfig,
  type BitcoinNode,
  type Block,
  crashPoints,
  type Transaction,
} from './contract.ts';
import { DishonestMiner } from './dishonest-miner.ts';
import { doubleSpend, race } from './figure.ts';
import { longestChain } from './lesson.ts';
import { withBoundedChain } from './long-runs.ts';
import { type BitcoinLayers, bitcoinLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { type ShownBlock, views } from './view.ts';
import { type BitcoinParams, homeOf, paymentWorkload, Wallet } from './workload.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

type Context = NodeContext<BitcoinParams, BitcoinLayers, BitcoinObserver, SystemEvent>;

/** Creates a node with `make`, and starts mining on it with the given mining power. */
function startMining(
  env: Env,
  { params, observer, t }: Context,
  power: number,
  make: (config: BitcoinConfig) => BitcoinNode,
): BitcoinNode {
  const { network } = observer;
  const node = make(
    network.configFor([...fleet('m', params.miners), 'x0'].filter((id) => id !== env.id)),
  );
  observer.nodes.set(env.id, node);
  const replay = new ChainReplay(network);
  network.mine(env, node, power, (block) => {
    if (env.id !== 'x0') observer.checkLedger(env.id, replay);
    t.reveal('blocks', '', (): ShownBlock => ({ ...block, id: network.idOfBlock(block) }));
  });
  return node;
}

function startHonestNode(env: Env, context: Context): void {
  const { params, layers, observer, index } = context;
  const power = index < params.idleMiners ? 0 : Math.ceil(params.power / params.miners);
  const node = startMining(env, context, power, (config) =>
    layers.makeBitcoinNode(env, config, layers.rules),
  );
  env.serve({
    submit(transaction: Transaction) {
      const reply = new LaterReply();
      node.submit(transaction, () => reply.answer(true));
      return reply;
    },
    isConfirmed({ id }: { id: string }) {
      const isConfirmed = node.isConfirmed(id, params.confirmations);
      if (isConfirmed) observer.checkAcceptance(env.id, id);
      return isConfirmed;
    },
  });
}

/** Returns the outages in which one honest miner is lost, and those in which only one is left. */
function outagesOf({ miners, clients }: BitcoinParams): Outage[] {
  const all = fleet('m', miners);
  const withWallets = (nodes: readonly string[]): Outage => ({
    nodes: [...nodes, ...fleet('c', clients).filter((_, i) => nodes.includes(homeOf(i, miners)))],
  });
  return all.flatMap((id) => [
    withWallets([id]),
    withWallets(['x0', ...all.filter((other) => other !== id)]),
  ]);
}

export const bitcoin: Pack = defineCourseSystem({
  name: 'bitcoin',
  file: 'systems/bitcoin/system.ts',
  isBuiltIn: true,
  title: 'Bitcoin',
  topic: 'Untrusted nodes',
  summary:
    'Strangers agree on the order of payments without a bank, by following the chain of ' +
    'blocks that took the most work to make.',
  params: {
    miners: z.int().min(3).max(10).default(3).describe('number of honest miners'),
    idleMiners: z
      .int()
      .min(0)
      .max(10)
      .default(0)
      .describe('number of honest miners, counted from m0, that relay blocks but do not mine'),
    blockMs: settableMs(50, 200, 'intended mean time between blocks'),
    confirmations: z
      .int()
      .min(1)
      .max(50)
      .default(3)
      .describe('number of confirmations that a merchant waits for (z in the paper)'),
    power: z
      .int()
      .min(1)
      .max(1000)
      .default(90)
      .describe(
        'total mining power of the honest miners; a power of 100 mines one block per blockMs ' +
          'at the initial difficulty',
      ),
    attackerPower: z
      .int()
      .min(0)
      .max(1000)
      .default(10)
      .describe('mining power of the dishonest miner, in the same unit as the parameter "power"'),
  },
  defaults: { clients: 3, operations: 4, thinkMs: 300, chaosMs: 3000, convergeMs: 90_000 },
  layers: bitcoinLayers,
  contract: { makeBitcoinNode: ['candidate', 'onMined', 'submit', 'bestChain', 'isConfirmed'] },
  loadFollowsFaults: true,
  workload: paymentWorkload,
  observer: (t) => new BitcoinObserver(t),
  roles: {
    miner: {
      nodes: ({ miners }) => fleet('m', miners),
      start: startHonestNode,
      crashPoints,
      isSynchronous: true,
    },
    attacker: {
      nodes: () => ['x0'],
      start(env, context: Context) {
        const make = (config: BitcoinConfig): BitcoinNode =>
          new DishonestMiner(env, config, context.observer.network);
        startMining(env, context, context.params.attackerPower, make);
      },
      isSynchronous: true,
    },
  },
  client: (env, { params, observer }) => new Wallet(env, observer, params.miners),
  clientsRestart: true,
  cluster: {
    size: 'miners',
    servers: ({ miners }) => fleet('m', miners),
    neededServers: ({ observer }, wallet) => observer.usedMiners.get(wallet) ?? [],
    // If a block spreads more slowly than the next one is found, most blocks cause a fork.
    delayLimits: ({ blockMs }) => ({ blockMs }),
    // If blocks travel more slowly than they are mined, forks can undo confirmed blocks.
    protects: { blockMs: { progress: true, safety: ['an accepted payment is not undone'] } },
  },
  experiment: {
    paramsFor: withBoundedChain,
    maxDefaultOperations: 400,
    counters: ['blocks', 'abandoned blocks'],
    // The declared outages assume that each wallet pays at its own miner.
    adaptClient(client, _, { miners }) {
      if (!isTimedClient(client)) return client;
      const node = homeOf(Number(client.id.slice(1)), miners);
      return { ...client, intents: client.intents.map((intent) => ({ ...intent, node })) };
    },
  },
  timeouts: ({ blockMs }) => ({ block: blockMs, twoBlocks: 2 * blockMs }),
  tolerates: outagesOf,
  adversary: {
    coalitions: () => [['x0']],
    types: ['block', 'transaction', 'inventory', 'getData'],
  },
  afterHealing: (_, { observer }) => observer.expectAgreement(),
  count(t, { observer }) {
    const chain = observer.chains()[0]!;
    // Count only honest miners' blocks as abandoned in a fork. A block of the attacker x0 may be
    // missing from the chain simply because it is invalid.
    const countHonest = (blocks: readonly Block[]): number =>
      blocks.filter(({ miner }) => miner !== 'x0').length;
    t.count('blocks', chain.length);
    const { invalid, idOfBlock } = observer.network;
    const adopted = new Set(observer.chains().flat().map(idOfBlock));
    t.count('rejected blocks', invalid.difference(adopted).size);
    t.count(
      'abandoned blocks',
      countHonest([...observer.network.mined.values()]) - countHonest(chain),
    );
  },
  scenarios,
  measurements: [race, attack],
  bugs,
  hints: [
    {
      checks: ['the best chain contains only valid blocks'],
      isEssential: true,
      guarantee: 'a node accepts a block only if the block and all of its transactions are valid',
      source: 'Bitcoin §4, §5, §6',
      tests: [],
      questions: [
        'Is each transaction checked against the coins left by earlier transactions in its block?',
        'Does the node check the proof of work, the difficulty, the signatures and the reward?',
        'Does it check every input and every output, or only the first?',
      ],
    },
    {
      checks: [
        'a node accepts every valid block',
        'a node tries to mine only valid blocks',
        'the difficulty adjusts to the mining power',
      ],
      guarantee: 'all nodes apply the same rules, to the blocks of others and to their own',
      source: 'Bitcoin §2, §4, §6, §9',
      tests: [],
      questions: [
        'Do all outputs and the reward become coins, which a later transaction can spend, even ' +
          'in the same block?',
        'Does the node allow an output of 0, a fee of 0, and a reward that includes the fees?',
        "Is each transaction of a candidate checked against the current best chain's coins?",
        'Is the difficulty computed from the right two timestamps?',
      ],
    },
    {
      checks: [
        'honest nodes agree',
        'the chain with the most work wins',
        'a valid payment stays in the chain',
        'a merchant waits for enough confirmations',
      ],
      guarantee:
        'a node switches to the chain with the most work, and loses no valid payment in the switch',
      source: 'Bitcoin §5, §11',
      tests: [],
      questions: [
        'Does the node compare chains by their length or by their work?',
        'Does the node keep a block whose parent is unknown, or that is not on its best chain?',
        'When the node switches branches, do the transactions of the abandoned blocks return ' +
          'to the pool and lose their confirmations?',
      ],
    },
  ],
  figures: [attackFigure, doubleSpend],
  lessons: [longestChain],
  views,
});
