/**
 * The race of §11 between two real nodes: an honest miner, and an attacker who mines a refund in
 * secret. Each run is one attack.
 */
import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  type FigurePoint,
  runsReference,
  type Scenario,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import type { Block, Transaction } from './contract.ts';
import { DishonestMiner } from './dishonest-miner.ts';
import { raceFields, samplingError } from './figure.ts';
import { type BitcoinRules, bitcoinRules } from './ledger.ts';
import { BitcoinNetwork, genesisOf } from './network.ts';
import { bitcoinLayers } from './reference.ts';
import type { ShownBlock } from './view.ts';

/** The mean time between blocks. It is long enough that the message delay does not matter. */
const BLOCK_MS = 400;
/**
 * The attacker gives up this many blocks behind. With q = 30%, it would win once in 4,800 tries.
 */
const GIVE_UP_DEFICIT = 10;

/** §11 assumes that all blocks are equally hard, which holds for a race of hours. */
const withFixedDifficulty = (rules: BitcoinRules): BitcoinRules => ({
  ...rules,
  retarget: (difficulty) => difficulty,
});

/**
 * Pays the merchant once the attacker has one secret block, and publishes the secret branch as soon
 * as the merchant has accepted and that branch is longer. Returns true if the honest node then has
 * the refund in its best chain.
 */
async function doubleSpend(
  env: Env,
  network: BitcoinNetwork,
  confirmations: number,
): Promise<boolean> {
  const [payment, refund] = ['merchant', 'c0'].map((to) => network.pay('c0', 'c0:0', to));
  const isConfirmed = async (transaction: Transaction, depth: number): Promise<boolean> =>
    (await env.call('m0', 'isConfirmed', { id: network.idOfTransaction(transaction), depth })) ===
    true;
  let lead = 0;
  let wake: (() => void) | undefined;
  const nextBlock = (): Promise<void> => new Promise((resolve) => (wake = resolve));
  env.receive({
    mined(_: object, miner) {
      lead += miner === 'x0' ? 1 : -1;
      wake?.();
    },
  });
  await env.call('x0', 'hide', refund);
  if (lead === 0) await nextBlock();
  await env.call('m0', 'submit', payment);
  for (;;) {
    if (lead > 0 && (await isConfirmed(payment!, confirmations))) break;
    if (lead <= -GIVE_UP_DEFICIT) return false;
    await nextBlock();
  }
  await env.call('x0', 'publish', {});
  await env.sleep(BLOCK_MS / 2);
  return await isConfirmed(refund!, 1);
}

export const attack: Scenario = defineScenario({
  name: 'bitcoin/attack',
  description: 'an attacker with a minority of the mining power tries to undo one payment',
  params: z.object(raceFields),
  layers: bitcoinLayers,
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    const { q } = t.params;
    const network = new BitcoinNetwork(genesisOf([['c0', 1]]), BLOCK_MS);
    const onMined = (env: Env, block: Block): void => {
      t.reveal('blocks', '', (): ShownBlock => ({ ...block, id: network.idOfBlock(block) }));
      env.send('c0', 'mined', {});
    };
    const startHonest = (env: Env): void => {
      const { makeBitcoinNode, rules } = t.layers(env);
      const node = makeBitcoinNode(env, network.configFor(['x0']), withFixedDifficulty(rules));
      env.serve({
        // The race starts with the payment. Until then, the attacker could build on honest blocks.
        submit(payment: Transaction) {
          node.submit(payment, () => {});
          network.mine(env, node, 100 - q, (block) => onMined(env, block));
          return true;
        },
        isConfirmed: ({ id, depth }: { id: string; depth: number }) => node.isConfirmed(id, depth),
      });
    };
    const startAttacker = (env: Env): void => {
      const rules = withFixedDifficulty(bitcoinRules);
      const node = new DishonestMiner(env, network.configFor(['m0']), network, rules);
      network.mine(env, node, q, (block) => onMined(env, block));
    };
    t.addNode('m0', startHonest, { isSynchronous: runsReference(t, bitcoinLayers) });
    t.addNode('x0', startAttacker, { isSynchronous: true });
    t.addClient('c0', async (env) => {
      t.count('% undone', (await doubleSpend(env, network, t.params.z)) ? 100 : 0);
    });
  },
  run: (t) => t.clientsDone(),
});

const RUNS = 600;
/** The exact probability in percent that an attacker with q = 30% wins, by confirmations. */
const POINTS: readonly FigurePoint[] = [
  [1, 60],
  [2, 43.2],
  [3, 32.616],
];

export const attackFigure: Figure = {
  name: 'attack',
  title: 'Share of attacks in which a real node undoes a payment with z confirmations',
  takeaway:
    'Each confirmation makes a payment safer, but an attacker with 30% of the hash rate still ' +
    'undoes one payment in three after three confirmations.',
  source: 'the exact probability that the attacker of §11 of Nakamoto, 2008, catches up',
  kind: 'formula',
  brokenBy: 'BC7',
  scenario: attack.name,
  measure: '% undone',
  axes: { x: 'confirmations z', y: 'payments undone (%)' },
  vary: 'z',
  runs: RUNS,
  curves: [
    { name: 'q = 30%', set: { q: 30 }, tolerance: samplingError(RUNS, POINTS), points: POINTS },
  ],
};
