/**
 * A Bitcoin node: the steps of §5 of Nakamoto, "Bitcoin: A Peer-to-Peer Electronic Cash System".
 */
import type { Env } from '../../sim/index.ts';
import {
  ignoringMalformed,
  isNumber,
  isString,
  listOf,
  objectOf,
  signed,
} from '../parts/shapes.ts';
import { WriteAheadLog } from '../parts/write-ahead-log.ts';
import { BlockTree, type Link } from './block-tree.ts';
import {
  type BitcoinConfig,
  type BitcoinNode,
  type Block,
  type PeerMessages,
  SUBSIDY,
  type Transaction,
} from './contract.ts';
import { type BitcoinRules, Ledger } from './ledger.ts';

type Stored = { readonly block: Block } | { readonly transaction: Transaction };

const transactionShape = objectOf({
  inputs: listOf(isString),
  outputs: listOf(objectOf({ owner: isString, amount: isNumber })),
  signatures: listOf(signed(isString)),
});

/** A proof of work does not make a block well-formed, because a miner chooses what it mines. */
const peerShapes = {
  block: objectOf({
    parent: isString,
    miner: isString,
    timeMs: isNumber,
    difficulty: isNumber,
    reward: isNumber,
    transactions: listOf(transactionShape),
  }),
  transaction: transactionShape,
  inventory: objectOf({ head: isString, pool: listOf(isString) }),
  getData: objectOf({ ids: listOf(isString) }),
};

export class Node implements BitcoinNode {
  protected readonly env: Env;
  protected readonly config: BitcoinConfig;
  protected readonly rules: BitcoinRules;
  protected readonly tree: BlockTree;
  /**
   * The unconfirmed transactions, by ID. They are valid if applied in this order on top of the best
   * chain.
   */
  protected readonly pool: Map<string, Transaction> = new Map();
  /** The unspent coins after applying the best chain and then the pool. */
  private pooled: Ledger;
  /** The blocks whose parent has not arrived yet, by block ID. */
  private readonly orphans = new Map<string, Block>();
  private readonly invalid = new Set<string>();
  private readonly log: WriteAheadLog<Stored>;

  constructor(env: Env, config: BitcoinConfig, rules: BitcoinRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.tree = this.createTree();
    this.pooled = new Ledger(config.genesis, config, rules);
    this.log = new WriteAheadLog(env);
    for (const stored of this.log.found) {
      if ('transaction' in stored) this.addToPool(stored.transaction);
      // Blocks are not flushed, so a crash can lose a block and keep its child.
      else if (this.tree.links.has(stored.block.parent))
        this.connect(config.idOfBlock(stored.block), stored.block);
    }
    env.receive(
      ignoringMalformed(peerShapes, {
        block: (block: Block, from) => this.onBlock(block, from),
        transaction: (transaction: Transaction) => this.submit(transaction, () => {}),
        inventory: (inventory: PeerMessages['inventory'], from) =>
          this.onInventory(inventory, from),
        getData: ({ ids }: PeerMessages['getData'], from) => this.onGetData(ids, from),
      }),
    );
    this.announce();
  }

  // --- §5, steps 1 and 2: broadcast transactions, and collect them into a block -----------------

  submit(transaction: Transaction, done: () => void): void {
    // Peers would ignore every block that contains a malformed transaction.
    if (!transactionShape(transaction)) return done();
    const problem = this.addToPool(transaction);
    if (problem !== undefined) this.env.log(`ignored a transaction: ${problem}`);
    else this.broadcast('transaction', transaction);
    // Force the transaction to disk even if this node already knows it, because the earlier write
    // may still be pending. This includes a transaction that is already in a block, because blocks
    // are written without waiting for a flush.
    const id = this.config.idOfTransaction(transaction);
    if (this.pool.has(id) || this.depthOf(id) !== undefined) this.log.force({ transaction }, done);
    else done();
  }

  candidate(): Block {
    const { env, tree, pool, pooled } = this;
    return {
      parent: tree.head.id,
      miner: env.id,
      timeMs: env.monotonic(),
      difficulty: tree.difficultyAfter(tree.head),
      reward: SUBSIDY + pooled.fees,
      transactions: [...pool.values()],
    };
  }

  protected addToPool(transaction: Transaction): string | undefined {
    const problem = this.pooled.apply(transaction);
    if (problem === undefined) this.pool.set(this.config.idOfTransaction(transaction), transaction);
    return problem;
  }

  // --- §5, steps 4 to 6: broadcast blocks, validate them, and extend the best chain -------------

  onMined(block: Block): void {
    this.onBlock(block, this.env.id);
  }

  protected onBlock(block: Block, from: string): void {
    const id = this.config.idOfBlock(block);
    if (this.tree.links.has(id) || this.invalid.has(id)) return;
    // Check the proof of work first, so that a peer cannot fill the memory with free orphans. Do
    // not remember the ID as invalid, because the same block may arrive again with its proof.
    if (!this.config.hasProofOfWork(block))
      return this.logRejection(id, block, 'the block has no proof of work');
    const isParentKnown = this.tree.links.has(block.parent) || this.invalid.has(block.parent);
    if (!isParentKnown) return this.onOrphan(id, block, from);
    // After a long outage, the chain of orphans can be too long for recursion.
    const ready = new Map([[id, block]]);
    for (const [readyId, readyBlock] of ready) {
      this.settle(readyId, readyBlock);
      for (const [childId, child] of this.orphans)
        if (child.parent === readyId) ready.set(childId, child);
    }
  }

  /** Accepts or rejects a block whose parent has been accepted or rejected. */
  private settle(id: string, block: Block): void {
    this.orphans.delete(id);
    if (this.invalid.has(block.parent))
      return this.reject(id, block, `the parent block ${block.parent} is invalid`);
    if (!this.connect(id, block)) return;
    this.log.write({ block });
    this.env.point('node:stored-before-sent');
    this.broadcast('block', block);
  }

  /**
   * Saves a block whose parent is unknown, and requests its first missing ancestor from the sender.
   */
  protected onOrphan(id: string, block: Block, from: string): void {
    this.orphans.set(id, block);
    this.request([id], from);
  }

  /** Adds a block to the tree, and returns true if it is valid. */
  private connect(id: string, block: Block): boolean {
    const { env, tree } = this;
    const oldHead = tree.head;
    const problem = tree.add(id, block);
    if (problem !== undefined) {
      this.reject(id, block, problem);
      return false;
    }
    if (tree.head === oldHead) return true;
    this.refillPool(tree.abandonedSince(oldHead));
    env.show({ head: tree.head.id, height: tree.head.height });
    return true;
  }

  private reject(id: string, block: Block, problem: string): void {
    this.invalid.add(id);
    this.logRejection(id, block, problem);
  }

  private logRejection(id: string, block: Block, problem: string): void {
    this.env.log(`rejected block ${id} of ${block.miner}: ${problem}`);
    this.env.show({ rejected: `block ${id}: ${problem}` });
  }

  /**
   * Rebuilds the transaction pool after the best chain has changed. The new pool contains the
   * transactions of the abandoned blocks and of the old pool that are still valid.
   */
  protected refillPool(abandoned: readonly Block[]): void {
    const { env, tree, pool, config, rules } = this;
    const waiting = [...abandoned.flatMap(({ transactions }) => transactions), ...pool.values()];
    pool.clear();
    if (abandoned.length > 0) env.point('node:between-undo-and-apply');
    this.pooled = new Ledger(tree.head.coins, config, rules);
    for (const transaction of waiting) this.addToPool(transaction);
  }

  // --- Recovering from lost messages: peers announce what they have, and fetch what they lack ---

  private announce(): void {
    this.broadcast('inventory', { head: this.tree.head.id, pool: [...this.pool.keys()] });
    this.env.setTimer(this.config.blockMs / 2, () => this.announce());
  }

  private onInventory({ head, pool }: PeerMessages['inventory'], from: string): void {
    this.request([head, ...pool.filter((id) => !this.pool.has(id))], from);
  }

  /**
   * Requests the wanted blocks and transactions from the peer `from`, except for known blocks. For
   * an orphan block, requests its first missing ancestor instead.
   */
  private request(wanted: readonly string[], from: string): void {
    const firstMissing = (id: string): string => {
      let missing = id;
      while (this.orphans.has(missing)) missing = this.orphans.get(missing)!.parent;
      return missing;
    };
    const ids = wanted
      .map(firstMissing)
      .filter((id) => !this.tree.links.has(id) && !this.invalid.has(id));
    if (ids.length > 0) this.send(from, 'getData', { ids });
  }

  private onGetData(ids: readonly string[], from: string): void {
    for (const id of ids) {
      const [block, transaction] = [this.tree.links.get(id)?.block, this.pool.get(id)];
      if (block !== undefined) this.send(from, 'block', block);
      if (transaction !== undefined) this.send(from, 'transaction', transaction);
    }
  }

  protected broadcast<T extends keyof PeerMessages>(type: T, message: PeerMessages[T]): void {
    for (const peer of this.config.peers) this.send(peer, type, message);
  }

  protected send<T extends keyof PeerMessages>(
    to: string,
    type: T,
    message: PeerMessages[T],
  ): void {
    this.env.send(to, type, message);
  }

  // --- §11: queries that a merchant uses to decide whether to accept a payment ------------------

  /** The last block of the best chain. */
  get head(): Link {
    return this.tree.head;
  }

  bestChain(): readonly Block[] {
    return this.tree.chainTo(this.tree.head);
  }

  isConfirmed(id: string, z: number): boolean {
    const confirmations = this.confirmationsOf(id);
    return confirmations !== undefined && this.rules.isConfirmed(confirmations, z);
  }

  /**
   * Returns a payment's confirmations: 0 if it is only in the pool, and undefined if it is in
   * neither the pool nor the best chain. The count is not cached, because the payment's block may
   * be abandoned later.
   */
  protected confirmationsOf(id: string): number | undefined {
    return this.depthOf(id) ?? (this.pool.has(id) ? 0 : undefined);
  }

  /** Returns a transaction's depth in the best chain, or undefined if it is not in that chain. */
  private depthOf(id: string): number | undefined {
    const chain = this.bestChain();
    const isPayment = (transaction: Transaction): boolean =>
      this.config.idOfTransaction(transaction) === id;
    const index = chain.findLastIndex(({ transactions }) => transactions.some(isPayment));
    return index < 0 ? undefined : chain.length - index;
  }

  protected createTree(): BlockTree {
    return new BlockTree(this.config, this.rules);
  }
}
