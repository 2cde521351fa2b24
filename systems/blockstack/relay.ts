/** The dishonest relay, which stands between users and the miners and name nodes. */
import type { Env } from '../../sim/index.ts';
import type { Block, Transaction } from '../bitcoin/contract.ts';
import { isOperation } from './operation-shape.ts';
import { nextLevel } from './chain-generator.ts';
import {
  type Action,
  FIRST_LEVEL,
  type Level,
  type NameNodeConfig,
  type Operation,
} from './contract.ts';
import type { BlockstackObserver } from './observer.ts';

/**
 * The ways in which the relay can forge the data for a block that a thin client is verifying.
 * - `operations`: replaces the block's operations, but keeps its hashes.
 * - `hash`: also recomputes the block's hashes, so that they match the forged operations.
 * - `history`: also forges all other blocks to match, so that only a comparison with the client's
 *   trusted hash reveals the forgery.
 */
export const LEVEL_LIES = ['none', 'operations', 'hash', 'history'] as const;
export type LevelLie = (typeof LEVEL_LIES)[number];

/**
 * Builds a forged virtual chain in which block `target` contains `operations` and all other blocks
 * are empty. Returns that chain's entry for block `height`.
 */
function inventLevel(
  height: number,
  target: number,
  operations: readonly Operation[],
  hash: NameNodeConfig['hash'],
): Level {
  const levels = [FIRST_LEVEL];
  for (let h = 1; h <= height; h++) {
    levels.push(nextLevel(levels, h === target ? operations : [], hash));
  }
  return levels[height]!;
}

/** The number of block intervals after which the relay checks whether its preorder is mined. */
const OUTRUN_BLOCKS = 8;

/**
 * Runs the untrusted relay. It forwards users' transactions to a miner, and thin clients' requests
 * to a name node. A scenario can tell it to copy registrations, delay transactions or forge
 * replies. It is also a peer for zone files, and returns a wrong one for most requests.
 */
export function serveRelay(env: Env, observer: BlockstackObserver): void {
  let isCopying = false;
  let isOutrunning = false;
  const submit = async (transaction: Transaction): Promise<true> => {
    while (
      (await env.call('m0', 'submit', transaction, { timeoutMs: 300, backsOff: true })) ===
      undefined
    )
      await env.sleep(20);
    return true;
  };
  /** Holds a registration back until the relay has preordered and registered the name itself. */
  const outrun = async (
    held: Transaction,
    registration: Action & { op: 'register' },
    consensus: string,
  ): Promise<void> => {
    const { name, salt } = registration;
    const commitment = observer.cryptography.commitmentOf(name, salt, env.id);
    const { mined, blockMs, idOfTransaction } = observer.network;
    const preorder = observer.transactionOf(env.id, { op: 'preorder', commitment }, consensus);
    const hasPreorder = ({ transactions }: Block): boolean =>
      transactions.some((one) => idOfTransaction(one) === idOfTransaction(preorder));
    await submit(preorder);
    do await env.sleep(OUTRUN_BLOCKS * blockMs);
    while (![...mined.values()].some(hasPreorder));
    await submit(observer.transactionOf(env.id, registration, consensus));
    await submit(held);
  };
  env.serve({
    copy() {
      isCopying = true;
      env.show({ isCopying });
      return true;
    },
    outrun() {
      isOutrunning = true;
      env.show({ isCopying: true });
      return true;
    },
    async submit(transaction: Transaction) {
      if (!isOperation(transaction.data)) return await submit(transaction);
      const { consensus, ...action } = transaction.data.content;
      if (isOutrunning && action.op === 'register') {
        isOutrunning = false;
        env.spawn('outrun', () => outrun(transaction, action, consensus));
        return true;
      }
      if (isCopying && action.op === 'register')
        await submit(observer.transactionOf(env.id, action, consensus));
      return await submit(transaction);
    },
    hold({ transaction, untilHeight }: { transaction: Transaction; untilHeight: number }) {
      env.spawn('hold', async () => {
        while ((await env.call('n0', 'level', { height: untilHeight })) === undefined)
          await env.sleep(200);
        await submit(transaction);
      });
      return true;
    },
  });
  serveReads(env, observer);
}

/** Serves the relay's data for thin clients and resolvers, which it forges. */
function serveReads(env: Env, observer: BlockstackObserver): void {
  /**
   * The forged operations that the relay returns to thin clients. They are created once and reused,
   * so that the hashes in successive replies are consistent with each other.
   */
  let falseOperations: readonly Operation[] | undefined;
  env.serve({
    getZone({ zoneHash }: { zoneHash: string }) {
      const zones = [...observer.zones.values()];
      const genuine = observer.zones.get(zoneHash) ?? null;
      return env.random.pick([genuine, null, '', 'forged zone', ...zones.slice(-3)]);
    },
    async level({
      height,
      target,
      lie,
      node,
    }: {
      height: number;
      target: number;
      lie: LevelLie;
      node: string;
    }) {
      const level = (await env.call(
        node,
        'level',
        { height },
        { timeoutMs: 300, backsOff: true },
      )) as Level | undefined;
      if (level === undefined || lie === 'none') return level;
      const { hash } = observer.cryptography;
      falseOperations ??= [
        observer.transactionOf(env.id, { op: 'revoke', name: 'any.id' }, '').data,
      ];
      const operations = falseOperations;
      if (lie === 'history') return inventLevel(height, target, operations, hash);
      if (height !== target) return level;
      if (lie === 'operations') return { ...level, operations };
      const operationsHash = hash(operations);
      const consensus = hash([operationsHash, level.previous]);
      return { ...level, operations, operationsHash, consensus };
    },
  });
}

/** Sends valid Bitcoin transactions that carry no name operation, as other users of a chain do. */
export function sendForeignTransactions(env: Env, observer: BlockstackObserver): void {
  const sign = observer.network.signatures.signer(env.id);
  const { consensus } = FIRST_LEVEL;
  const contents = [null, { op: 'constructor', consensus }, { op: 'register', consensus }];
  const foreign = [undefined, null, 'memo', {}, ...contents.map((one) => sign('operation', one))];
  for (const data of foreign) env.send('m0', 'transaction', observer.paymentOf(env.id, data));
}
