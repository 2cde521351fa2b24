/** The nodes that Faultlab provides: the miners, the name nodes' RPCs and the dishonest relay. */
import { type Env, LaterReply } from '../../sim/index.ts';
import type { Block, Transaction } from '../bitcoin/contract.ts';
import { bitcoinRules } from '../bitcoin/ledger.ts';
import { Node } from '../bitcoin/node.ts';
import {
  FIRST_LEVEL,
  type Level,
  type Miner,
  type NameNode,
  type NameNodeConfig,
  type Operation,
} from './contract.ts';
import type { BlockstackObserver } from './observer.ts';

export const MINERS: readonly string[] = ['m0', 'm1', 'm2'];
/** The IDs of the name nodes. `n0` reads the blockchain from miner `m0`, and `n1` from `m1`. */
export const NAME_NODES: readonly string[] = ['n0', 'n1'];

/** Runs a Bitcoin miner with a third of the mining power. */
export function serveMiner(
  env: Env,
  observer: BlockstackObserver,
  onMined: (block: Block) => void,
): void {
  const { network } = observer;
  const node = new Node(env, network.configFor(MINERS.filter((id) => id !== env.id)), bitcoinRules);
  network.mine(env, node, 33, onMined);
  const chain: Miner['chain'] = ({ from }) => {
    const blocks = node.bestChain();
    observer.sawChain(blocks.map(network.idOfBlock));
    return blocks.slice(from - 1).map((block) => ({
      id: network.idOfBlock(block),
      operations: block.transactions.map(({ data }) => data as Operation),
    }));
  };
  env.serve({
    chain,
    submit(transaction: Transaction) {
      const reply = new LaterReply();
      node.submit(transaction, () => reply.answer(true));
      return reply;
    },
  });
}

/** A name node's reply to a user who asks whether an operation has taken effect. */
export interface Progress {
  readonly height: number;
  readonly consensus: string;
  /** The height of the block in which the operation took effect, or undefined if it has not. */
  readonly effectiveAt?: number | undefined;
  readonly owner?: string | undefined;
}

/**
 * Serves a name node's state to users. Zone files are not in the blockchain (§3.2). Each name node
 * stores them by hash, and fetches a missing one from the other name node.
 */
export function serveNames(env: Env, node: NameNode, hash: (zone: string) => string): void {
  const stored = (zoneHash: string): string | null =>
    env.disk.load<string | null>(`zone ${zoneHash}`, null);
  const store = (zone: string): boolean => {
    env.disk.save(`zone ${hash(zone)}`, JSON.stringify(zone));
    return true;
  };
  env.serve({
    progress({
      from = Infinity,
      signature,
      name = '',
    }: {
      from?: number;
      signature?: number;
      name?: string;
    }): Progress {
      const height = node.height();
      let effectiveAt: number | undefined;
      for (let h = from; h <= height; h++) {
        if (node.levelAt(h).operations.some((one) => one.signature === signature))
          effectiveAt ??= h;
      }
      const owner = node.namesAt(height).get(name)?.owner;
      return { height, consensus: node.levelAt(height).consensus, effectiveAt, owner };
    },
    level: ({ height }: { height: number }) =>
      height <= node.height() ? node.levelAt(height) : undefined,
    putZone: ({ zone }: { zone: string }) => store(zone),
    getZone({ zoneHash, isForwarded }: { zoneHash: string; isForwarded?: boolean }) {
      if (stored(zoneHash) !== null || isForwarded === true) return stored(zoneHash);
      const peer = NAME_NODES.find((id) => id !== env.id)!;
      env.request(peer, 'getZone', { zoneHash, isForwarded: true }, (zone) => {
        if (typeof zone === 'string' && hash(zone) === zoneHash) store(zone);
      });
      return null;
    },
  });
}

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
    const own = h === target ? operations : [];
    const previous: string[] = [];
    for (let back = 1; back <= h; back *= 2) previous.push(levels[h - back]!.consensus);
    const operationsHash = hash(own);
    levels.push({
      operations: own,
      operationsHash,
      previous,
      consensus: hash([operationsHash, previous]),
    });
  }
  return levels[height]!;
}

/**
 * Runs the untrusted relay. It forwards users' transactions to a miner, and thin clients' requests
 * to a name node. A scenario can tell it to copy registrations, delay transactions or forge
 * replies.
 */
export function serveRelay(env: Env, observer: BlockstackObserver): void {
  let isCopying = false;
  /**
   * The forged operations that the relay returns to thin clients. They are created once and reused,
   * so that the hashes in successive replies are consistent with each other.
   */
  let falseOperations: readonly Operation[] | undefined;
  const submit = async (transaction: Transaction): Promise<true> => {
    while ((await env.call('m0', 'submit', transaction, { timeoutMs: 300 })) === undefined)
      await env.sleep(20);
    return true;
  };
  env.serve({
    copy() {
      isCopying = true;
      env.show({ isCopying });
      return true;
    },
    async submit(transaction: Transaction) {
      const { consensus, ...action } = (transaction.data as Operation).content;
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
      const level = (await env.call(node, 'level', { height }, { timeoutMs: 300 })) as
        Level | undefined;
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
