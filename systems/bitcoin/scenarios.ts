/** Bitcoin's scenarios, in addition to the standard ones that `defineSystem` generates. */
import { z } from 'zod';
import {
  type ClientPlan,
  fleet,
  type Intent,
  type SystemScenario,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import { BlockGenerator, type Branch, DEFECTS, NO_WORK } from './block-generator.ts';
import type { BitcoinObserver } from './checks.ts';
import type { Block } from './contract.ts';
import { CHEATS } from './dishonest-miner.ts';
import type { BitcoinLayers } from './reference.ts';
import { type BitcoinParams, homeWorkload, Wallet } from './workload.ts';
import { valueText } from '../../framework/common/value-text.ts';

export type BitcoinScenario = SystemScenario<BitcoinParams, BitcoinLayers, BitcoinObserver>;

const wallet = (id: string, ...intents: Intent[]): ClientPlan => ({ id, settings: {}, intents });

/** Returns a fault that partitions m0 from the other miners. Wallets still reach every miner. */
const partitionUntil = (untilMs: number) =>
  ({
    id: 'partition',
    kind: 'partition',
    groups: [['m0'], ['m1', 'm2', 'x0']],
    atMs: 0,
    untilMs,
  }) as const;

/**
 * The number of blocks over which the mean block interval is measured. The measurement starts after
 * a warm-up of equally many blocks, during which the difficulty adjusts.
 */
const MEASURED_BLOCKS = 60;

/** Returns a valid chain of empty blocks, whose times are `intervalMs` apart. */
function emptyChain(generator: BlockGenerator, length: number, intervalMs: number): Block[] {
  const blocks: Block[] = [];
  while (blocks.length < length) {
    blocks.push(generator.blockAfter(blocks, (blocks.length + 1) * intervalMs));
  }
  return blocks;
}

const totalWork = (chain: readonly Block[]): number =>
  chain.reduce((sum, { difficulty }) => sum + difficulty, 0);

const mostWork: BitcoinScenario = {
  name: 'bitcoin/most-work',
  description:
    'a miner publishes a short chain with more work and a longer chain with less work, and all ' +
    'nodes must choose the short one',
  defaults: { power: 1, attackerPower: 0 },
  plan: () => ({ profile: 'steady', clients: [] }),
  async run(t, { observer }) {
    const { blockMs } = t.params;
    const generator = new BlockGenerator(observer.network, t.world.streams.stream('blocks'));
    const heavy = emptyChain(generator, 12, 1);
    const long = emptyChain(generator, 15, blockMs);
    // Wait until no block in either chain has a timestamp in the future.
    await t.sleep(long.length * blockMs);
    await t.call('x0', 'release', { blocks: [...heavy, ...long] });
    await t.sleep(20 * blockMs);
    for (const [i, chain] of observer.chains().entries()) {
      t.expect('the chain with the most work wins', totalWork(chain) >= totalWork(heavy), () => {
        return (
          `m${i} follows ${chain.length} blocks with work ${totalWork(chain)}, although it was ` +
          `sent ${heavy.length} blocks with work ${totalWork(heavy)}`
        );
      });
    }
  },
};

/** Asserts that every honest node soon follows a chain with at least the work of `blocks`. */
async function expectAdopted(
  t: Tester<BitcoinParams, unknown>,
  observer: BitcoinObserver,
  blocks: readonly Block[],
): Promise<void> {
  const { blockMs } = t.params;
  const lagging = (): number =>
    observer.chains().findIndex((chain) => totalWork(chain) < totalWork(blocks));
  const untilMs = t.now() + 20 * blockMs;
  while (lagging() >= 0 && t.now() < untilMs) await t.sleep(blockMs / 10);
  t.expect('a node accepts every valid block', lagging() < 0, () => ({
    message:
      `m${lagging()} has not adopted a valid chain of ${blocks.length} blocks, whose last block ` +
      `is ${valueText(blocks.at(-1))}`,
    kind: 'a valid chain was not adopted',
  }));
}

/** A defective block that x0 sends before its valid parent. Each round takes one from the plan. */
const orphanIntent = z.strictObject({ op: z.literal('orphan'), defect: z.enum(DEFECTS) });

const generatedBlocks: BitcoinScenario = {
  name: 'bitcoin/generated-blocks',
  description:
    'a peer publishes random valid branches that split, combine and respend coins, and between ' +
    'them blocks with each kind of defect, both before and after their parents',
  isChaos: true,
  defaults: { idleMiners: 10, attackerPower: 0 },
  atLeast: { operations: 0, 'rejected blocks': DEFECTS.length },
  plan(stream) {
    const defects = stream('orphans').shuffle(DEFECTS);
    const intents = defects.map((defect) => ({ op: 'orphan', defect }));
    return { profile: 'steady', clients: [{ id: 'x0', settings: {}, intents }] };
  },
  async run(t, { observer }) {
    const { network } = observer;
    const orphans = t.clients
      .filter(({ id }) => id === 'x0')
      .flatMap((entry) => t.intentsOf(entry, orphanIntent));
    const random = t.world.streams.stream('blocks');
    const generator = new BlockGenerator(network, random);
    const mineDefective = (parent: Branch, defect: string): Block => {
      const block = generator.defective(parent, t.now(), defect);
      if (defect !== NO_WORK) network.mined.set(network.idOfBlock(block), block);
      network.invalid.add(network.idOfBlock(block));
      return block;
    };
    /** The prefixes of the best chain, by height. */
    let prefixes: Branch[] = [generator.genesis()];
    for (const [round, defect] of random.shuffle(DEFECTS).entries()) {
      await t.sleep(random.between(1, 2 * t.params.blockMs));
      const work = totalWork(prefixes.at(-1)!.blocks);
      prefixes = prefixes.slice(0, Math.max(1, prefixes.length - random.pick([0, 0, 1, 3])));
      const forkHeight = prefixes.length - 1;
      while (totalWork(prefixes.at(-1)!.blocks) <= work) {
        prefixes.push(generator.extend(prefixes.at(-1)!, t.now()));
      }
      const best = prefixes.at(-1)!;
      const blocks = best.blocks.slice(forkHeight);
      // An unsigned copy has the same ID, and must not make a node reject the genuine transaction.
      const unsigned = { ...blocks[0]!.transactions[0]!, signatures: [] };
      const orphan = orphans[round];
      const early = orphan === undefined ? [] : [mineDefective(best, orphan.defect)];
      await t.call('x0', 'announce', { blocks: early, transactions: [unsigned] });
      await t.call('x0', 'release', { blocks });
      await expectAdopted(t, observer, best.blocks);

      const invalid = mineDefective(best, defect);
      const child = generator.blockAfter([...best.blocks, invalid], t.now());
      network.mined.set(network.idOfBlock(child), child);
      const { transactions } = invalid;
      // A node must not trust a block's transaction because it has accepted one with the same ID.
      if (random.chance(1, 2)) {
        const signed = transactions.map((one) => generator.fullySigned(one));
        await t.call('x0', 'announce', { blocks: [], transactions: signed });
        await t.sleep(t.params.blockMs / 4);
      }
      await t.call('x0', 'announce', { blocks: random.shuffle([invalid, child]), transactions });
      await t.sleep(t.params.blockMs / 4);
      for (const id of fleet('m', t.params.miners)) {
        observer.checkLedger(id);
        const candidate = await t.enter(id, () => observer.nodes.get(id)!.candidate());
        if (candidate !== undefined) observer.checkCandidate(id, candidate);
      }
    }
  },
};

const lonePayments: BitcoinScenario = {
  name: 'bitcoin/lone-payments',
  description:
    'two nodes each accept a payment while they are cut off, and then restart; one does not mine',
  defaults: { idleMiners: 1 },
  plan(stream) {
    const random = stream('faults');
    const crashes = ['m0', 'm1'].map((node): FaultAction => {
      const atMs = random.between(2, random.pick([10, 2000]));
      return { id: `crash ${node}`, kind: 'crash', node, atMs, untilMs: atMs + 10 };
    });
    const groups = [['m0'], ['m1'], ['m2', 'x0']];
    return {
      disk: 'lossy',
      clients: ['m0', 'm1'].map((node, i) =>
        wallet(`c${i}`, { op: random.pick(['pay', 'respend']), node }),
      ),
      faults: [{ ...partitionUntil(2500), groups }, ...crashes],
    };
  },
  run: (_, cluster) => cluster.healAndFinish(2500),
};

const badCopies: BitcoinScenario = {
  name: 'bitcoin/bad-copies',
  description: 'a badly signed copy of a payment, with the same ID, arrives before the genuine one',
  plan: () => ({ profile: 'steady', clients: [wallet('c0', { op: 'pay' }, { op: 'pay' })] }),
  async run(t, cluster) {
    const { network } = cluster.observer;
    const payment = network.pay('c0', 'c0:1', 'merchant');
    const other = network.pay('c0', 'c0:1', 'x0');
    const forged = payment.signatures.map((one) => ({ ...one, signature: -1 }));
    const signatures = t.world.streams.stream('copies').pick([[], forged, other.signatures]);
    await t.call('x0', 'announce', { blocks: [], transactions: [{ ...payment, signatures }] });
    await cluster.healAndFinish(t.now());
  },
};

export const scenarios: readonly BitcoinScenario[] = [
  {
    name: 'bitcoin/chaos',
    description:
      'injects random faults, while wallets spend coins twice and a miner publishes invalid blocks',
    atLeast: { 'under faults': 2, 'abandoned blocks': 1 },
  },
  // Each payment takes several blocks, so a wallet makes only a few. The next two scenarios use
  // more wallets, so that enough payments are in progress when the faults occur.
  { name: 'bitcoin/near-timeouts', defaults: { clients: 8 } },
  { name: 'bitcoin/delay-then-cut', defaults: { clients: 8 } },
  {
    name: 'bitcoin/outage',
    clientSide: {
      workload: homeWorkload,
      client: (env, { params, observer }) => new Wallet(env, observer, params.miners),
    },
    atLeast: { operations: 4, 'under faults': 1 },
  },
  {
    name: 'bitcoin/respend',
    description: 'a wallet splits a coin, and pays the merchant with both parts',
    plan: () => ({ profile: 'steady', clients: [wallet('c0', { op: 'respend' })] }),
    run: (_, cluster) => cluster.healAndFinish(0),
  },
  generatedBlocks,
  lonePayments,
  badCopies,
  {
    name: 'bitcoin/quiet',
    description:
      'miners extend the chain without any faults, and no accepted payment may be undone',
    // This scenario is not graded, because a fork can undo a payment even in a correct
    // implementation.
    isGraded: false,
    plan: () => ({ profile: 'steady', clients: [wallet('c0', { op: 'pay' })] }),
    async run(t, { observer }) {
      observer.checksAcceptance = false;
      await t.sleep(t.params.chaosMs);
      t.heal();
      await observer.expectAgreement();
      observer.expectNothingUndone();
    },
  },
  {
    name: 'bitcoin/partition',
    description:
      'miners on both sides of a partition confirm payments, and after it heals one side must ' +
      'abandon its branch',
    defaults: { confirmations: 2 },
    atLeast: { 'abandoned blocks': 2 },
    plan: () => ({
      clients: ['m0', 'm0', 'm1'].map((node, i) =>
        wallet(`c${i}`, { op: 'pay', node }, { op: 'conflict', node }),
      ),
      faults: [partitionUntil(2500)],
    }),
    run: (_, cluster) => cluster.healAndFinish(2500),
  },
  {
    name: 'bitcoin/invalid-blocks',
    description:
      'a dishonest miner with about half of the mining power publishes each kind of invalid block',
    defaults: { attackerPower: 100, chaosMs: 5000 },
    // Allow two kinds of invalid block to be missing. The miner skips a kind if it is told to use
    // the next kind before it has mined a block.
    atLeast: { operations: 0, 'rejected blocks': CHEATS.length - 2 },
    plan: () => ({ clients: [wallet('c0', ...CHEATS.map((op) => ({ op, thinkMs: 1000 })))] }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  mostWork,
  {
    name: 'bitcoin/more-power',
    description: 'mining power quadruples, and the difficulty must restore the block interval',
    defaults: { power: 400, attackerPower: 0 },
    plan: () => ({ profile: 'steady', clients: [] }),
    async run(t, { observer }) {
      const { blockMs } = t.params;
      const chain = () => observer.chains()[0]!;
      const limitMs = 8 * MEASURED_BLOCKS * blockMs;
      while (chain().length <= 2 * MEASURED_BLOCKS && t.now() < limitMs) await t.sleep(blockMs);
      const tookMs =
        (chain().at(-1)?.timeMs ?? Infinity) - (chain().at(-1 - MEASURED_BLOCKS)?.timeMs ?? 0);
      const ratio = tookMs / MEASURED_BLOCKS / blockMs;
      t.expectWithin(
        'the difficulty adjusts to the mining power',
        ratio > 0.5 && ratio < 2,
        () => ({
          subject: { height: chain().length - 1 },
          message:
            `a block is mined every ${Math.round(ratio * blockMs)} ms on average, but the ` +
            `intended interval is ${blockMs} ms`,
        }),
      );
    },
  },
  {
    name: 'bitcoin/majority-attack',
    description: 'an attacker with most of the mining power undoes a confirmed payment',
    expect: 'violation',
    defaults: { power: 30, attackerPower: 70 },
    plan: () => ({ profile: 'steady', clients: [wallet('c0', { op: 'double-spend' })] }),
    async run(t, { observer }) {
      await t.clientsDone();
      const workOf = (id: string): number => totalWork(observer.nodes.get(id)!.bestChain());
      // Wait until the secret chain is well ahead, so that the honest miners cannot catch up while
      // it is being published.
      while (workOf('x0') < workOf('m0') + 300) await t.sleep(t.params.blockMs);
      await t.call('x0', 'publish', {});
      await t.sleep(2 * t.params.blockMs);
      observer.expectNothingUndone();
    },
  },
];
