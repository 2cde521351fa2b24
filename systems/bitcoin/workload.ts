/**
 * Bitcoin's clients: wallets that pay a merchant, and sometimes tell the dishonest miner to cheat.
 */
import { z } from 'zod';
import {
  type ClientLoad,
  drawClients,
  fleet,
  loadOfClient,
  type SystemParams,
  type Workload,
  workFields,
  remainingIntents,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import type { BitcoinObserver } from './checks.ts';
import type { Transaction } from './contract.ts';
import { CHEATS } from './dishonest-miner.ts';
import { COIN } from './network.ts';
import { sleepUntil, startField } from '../../framework/definitions/define/follow-faults.ts';

export type BitcoinParams = SystemParams<
  Readonly<
    Record<
      'miners' | 'idleMiners' | 'blockMs' | 'confirmations' | 'power' | 'attackerPower',
      number
    >
  >,
  ClientLoad
>;

/**
 * The kinds of payment that a wallet can make.
 * - `pay`: submits a payment to the merchant at one node.
 * - `conflict`: also submits a refund, which pays the same coin back to the payer, at another node.
 * - `double-spend`: sends the refund to the dishonest miner instead, which mines it in secret.
 * - `respend`: pays a part of a coin to a friend. The friend's coin and the change then become the
 *   two inputs of a payment to the merchant (§9).
 */
const PAYMENTS = ['pay', 'conflict', 'double-spend', 'respend'] as const;
type Payment = (typeof PAYMENTS)[number];

const PAYMENT_DETAILS: Readonly<Record<Payment, string>> = {
  pay: '',
  conflict: ', and submit a refund elsewhere',
  'double-spend': ', and have a refund mined in secret',
  respend: ' with a split coin',
};

export class Wallet {
  private readonly env: Env;
  private readonly observer: BitcoinObserver;
  private readonly miners: readonly string[];

  constructor(env: Env, observer: BitcoinObserver, miners: number) {
    this.env = env;
    this.observer = observer;
    this.miners = fleet('m', miners);
  }

  /**
   * Pays a coin to the merchant at `node`. Resolves when the merchant has accepted the payment, or
   * when the conflicting payment back to this wallet is confirmed.
   */
  async pay(kind: Payment, coin: number, node: string): Promise<'accepted' | 'refunded'> {
    const { env, observer, miners } = this;
    const next = miners[(miners.indexOf(node) + 1) % miners.length]!;
    observer.usedMiners.set(env.id, kind === 'conflict' ? [node, next] : [node]);
    if (kind === 'respend') return await this.respend(coin, node);
    const { network } = observer;
    const payTo = (owner: string): Transaction => network.pay(env.id, `${env.id}:${coin}`, owner);
    const [payment, refund] = [payTo('merchant'), payTo(env.id)];
    const id = network.idOfTransaction(payment);
    if (kind !== 'pay') observer.contested.add(id);
    if (kind === 'double-spend') await this.call('x0', 'hide', refund);
    await Promise.all([
      this.call(node, 'submit', payment),
      kind === 'conflict' && this.call(next, 'submit', refund),
    ]);
    for (;;) {
      if (await this.call(node, 'isConfirmed', { id })) {
        observer.accepted.add(id);
        return 'accepted';
      }
      const refundId = { id: network.idOfTransaction(refund) };
      if (kind !== 'pay' && (await this.call(node, 'isConfirmed', refundId))) return 'refunded';
      await env.sleep(network.blockMs / 4);
    }
  }

  /**
   * Splits a coin, and pays the merchant with both parts. For every other coin, the second
   * transaction is submitted while the first is still unconfirmed.
   */
  private async respend(coin: number, node: string): Promise<'accepted'> {
    const { env, observer } = this;
    const { network } = observer;
    const friend = `friend of ${env.id}`;
    const split = network.sign(env.id, {
      inputs: [`${env.id}:${coin}`],
      outputs: [
        { owner: friend, amount: 4 },
        { owner: env.id, amount: COIN - 5 },
      ],
    });
    const splitId = network.idOfTransaction(split);
    const payment = network.sign([friend, env.id], {
      inputs: [`${splitId}:0`, `${splitId}:1`],
      outputs: [
        { owner: 'merchant', amount: 6 },
        { owner: env.id, amount: COIN - 8 },
      ],
    });
    const id = network.idOfTransaction(payment);
    const isConfirmed = (one: string): Promise<boolean> =>
      this.call(node, 'isConfirmed', { id: one });
    await this.call(node, 'submit', split);
    if (coin % 2 === 1) {
      while (!(await isConfirmed(splitId))) await env.sleep(network.blockMs / 4);
    }
    // Repeat the payment, because a node may ignore one whose inputs are not in its best chain.
    while (!(await isConfirmed(id))) {
      await this.call(node, 'submit', payment);
      await env.sleep(network.blockMs);
    }
    observer.accepted.add(id);
    return 'accepted';
  }

  /** Calls a node until it replies. */
  async call(node: string, method: string, request: object): Promise<boolean> {
    for (;;) {
      const reply = await this.env.call(node, method, request, { timeoutMs: 300, backsOff: true });
      if (reply !== undefined) return reply as boolean;
      await this.env.sleep(20);
    }
  }
}

const intentSchema = z.strictObject({
  op: z.enum([...PAYMENTS, ...CHEATS, 'publish']),
  node: z.string().default('m0'),
  thinkMs: z.number().min(0).max(3_600_000).default(0),
  atMs: startField,
});

export const paymentWorkload: Workload<ClientLoad, Wallet> = {
  params: workFields,
  checks: [],
  drawClients: (stream, params: BitcoinParams, needs) =>
    drawClients(stream, params.clients, (random, i) => {
      const { operations, thinkMs } = loadOfClient(params, i, needs);
      return Array.from({ length: operations }, () => ({
        op: random.pick(['pay', 'pay', 'respend', 'conflict', random.pick(CHEATS)]),
        node: `m${random.below(params.miners)}`,
        thinkMs: random.between(0, thinkMs),
      }));
    }),
  addClient(t, client, connect) {
    const intents = t.intentsOf(client, intentSchema);
    const miners = fleet('m', (t.params as BitcoinParams).miners);
    const unknownMiner = intents.find(({ node }) => !miners.includes(node));
    if (unknownMiner !== undefined)
      t.refuse(
        `client ${client.id} names the unknown miner "${unknownMiner.node}"; use one of ` +
          miners.join(', '),
      );
    t.addClient(client.id, async (env) => {
      const wallet = connect(env);
      for (const [coin, { op, node, thinkMs, atMs }] of remainingIntents(intents)) {
        await sleepUntil(env, atMs);
        const kind = PAYMENTS.find((one) => one === op);
        if (kind !== undefined) {
          const label = `pay at ${node}${PAYMENT_DETAILS[kind]}`;
          await t.record(env, { op, node }, () => wallet.pay(kind, coin, node), undefined, label);
        } else await wallet.call('x0', op === 'publish' ? op : 'cheat', { cheat: op });
        await env.sleep(thinkMs);
      }
    });
  },
  // Skip the usual final read of all data, because `BitcoinObserver` checks the chains directly.
  audit: () => Promise.resolve(),
  // Require only half of the planned operations to appear in the history. About a fifth of them are
  // instructions to the dishonest miner, which are not recorded.
  minimumActivity: ({ clients, operations }) => ({ operations: (clients * operations) / 2 }),
};

/** Returns the node that the wallet with this index uses in {@link homeWorkload}. */
export function homeOf(wallet: number, miners: number): string {
  return `m${wallet % miners}`;
}

/** Like {@link paymentWorkload}, but each wallet is honest and depends on only one node. */
export const homeWorkload: Workload<ClientLoad, Wallet> = {
  ...paymentWorkload,
  drawClients: (stream, params: BitcoinParams, needs) =>
    paymentWorkload.drawClients(stream, params, needs).map((wallet, i) => ({
      ...wallet,
      intents: wallet.intents.map((intent) => ({
        ...intent,
        op: intent['op'] === 'respend' ? 'respend' : 'pay',
        node: homeOf(i, params.miners),
      })),
    })),
};
