/** The nodes that Faultlab provides: the miners, and the RPCs of the name nodes. */
import { type Env, LaterReply } from '../../sim/index.ts';
import type { Link } from '../bitcoin/block-tree.ts';
import type { Block, Transaction } from '../bitcoin/contract.ts';
import { bitcoinRules } from '../bitcoin/ledger.ts';
import { Node } from '../bitcoin/node.ts';
import { isOperation } from './operation-shape.ts';
import type { Miner, NameNode } from './contract.ts';
import type { BlockstackObserver } from './observer.ts';

/** The miners that users and name nodes talk to. A run may have further ones. */
export const MINERS: readonly string[] = ['m0', 'm1', 'm2'];
/** The IDs of the name nodes. `n0` reads the blockchain from miner `m0`, and `n1` from `m1`. */
export const NAME_NODES: readonly string[] = ['n0', 'n1'];

/** Runs a Bitcoin miner with an equal share of the mining power. */
export function serveMiner(
  env: Env,
  miners: readonly string[],
  observer: BlockstackObserver,
  onMined: (block: Block) => void,
): void {
  const { network } = observer;
  const node = new Node(env, network.configFor(miners.filter((id) => id !== env.id)), bitcoinRules);
  network.mine(env, node, Math.floor(100 / miners.length), onMined);
  /** The best chain at the last request. Only the blocks after a fork have to be replaced. */
  const links: Link[] = [];
  const chain: Miner['chain'] = ({ from }) => {
    const { staged } = observer;
    if (staged !== undefined) {
      observer.sawChain(staged);
      return staged.slice(from - 1);
    }
    links.length = node.head.height;
    for (let link = node.head; link.parent && links[link.height - 1] !== link; link = link.parent)
      links[link.height - 1] = link;
    observer.sawChain(links);
    return links.slice(from - 1).map(({ id, block }) => ({
      id,
      operations: block!.transactions.map(({ data }) => data).filter(isOperation),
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
 * Serves a name node's state to users. Zone files are not in the blockchain (§5). Each name node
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
    getRecord: ({ name }: { name: string }) => node.namesAt(node.height()).get(name) ?? null,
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
