/**
 * @module The contract of Bitcoin. An implementation exports `makeBitcoinNode`. Faultlab provides
 *   the proof of work, the wallets and a dishonest miner. `faultlab init bitcoin FOLDER` writes a
 *   skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';
import type { Signed } from '../parts/signatures.ts';

export interface Output {
  readonly owner: string;
  readonly amount: number;
}

/**
 * The unspent outputs by name. Output `i` of a transaction is called `ID:i`, and the reward of a
 * block is called `ID:reward`.
 */
export type Coins = ReadonlyMap<string, Output>;

/** A transfer of coins (§2, §9). The amount by which the inputs exceed the outputs is the fee. */
export interface Transaction {
  readonly inputs: readonly string[];
  readonly outputs: readonly Output[];
  /** Data that Bitcoin stores but does not interpret. */
  readonly data?: unknown;
  /** One signature of the transaction's ID by each owner of an input. */
  readonly signatures: readonly Signed<string>[];
}

export interface Block {
  /** The ID of the previous block, or {@link GENESIS}. */
  readonly parent: string;
  readonly miner: string;
  /** The miner's `env.monotonic()` when it built the block. */
  readonly timeMs: number;
  /** The work that the block represents. Finding it takes time in proportion to this. */
  readonly difficulty: number;
  /** The amount that the miner pays itself. */
  readonly reward: number;
  readonly transactions: readonly Transaction[];
}

/** The ID of the implicit block at height 0. Its time is 0. */
export const GENESIS = 'genesis';
/** The new money per block. A block's reward may be at most this amount plus its fees (§6). */
export const SUBSIDY = 50;
/** The difficulty of the first blocks, and the lowest difficulty of any block. */
export const DIFFICULTY = { initial: 100, min: 25 } as const;
/** The difficulty is adjusted after this many blocks. */
export const RETARGET_BLOCKS = 10;

/**
 * Returns the difficulty of the next {@link RETARGET_BLOCKS} blocks (§4).
 * @param tookMs the difference between the times of the last block and of the tenth before it
 */
export function retarget(difficulty: number, tookMs: number, blockMs: number): number {
  const wanted = (difficulty * RETARGET_BLOCKS * blockMs) / Math.max(1, tookMs);
  const limited = Math.min(4 * difficulty, Math.max(difficulty / 4, wanted));
  return Math.max(DIFFICULTY.min, Math.round(limited));
}

/** The one-way messages between nodes. */
export interface PeerMessages {
  readonly block: Block;
  readonly transaction: Transaction;
  /** The sender's best block, and the IDs of the transactions in its pool. */
  readonly inventory: { readonly head: string; readonly pool: readonly string[] };
  /** Asks for blocks and transactions by ID. */
  readonly getData: { readonly ids: readonly string[] };
}

/** The settings of a node. */
export interface BitcoinConfig {
  readonly peers: readonly string[];
  /** The coins that exist before the first block. */
  readonly genesis: Coins;
  /** The intended mean time between blocks. */
  readonly blockMs: number;
  readonly idOfBlock: (block: Block) => string;
  readonly idOfTransaction: (transaction: Transaction) => string;
  readonly isSignedBy: (transaction: Transaction, owner: string) => boolean;
  /** Returns true if a miner has done the work that the block's `difficulty` states. */
  readonly hasProofOfWork: (block: Block) => boolean;
}

/** A full node that also mines. */
export interface BitcoinNode {
  /** Returns the block that the node is trying to mine now. */
  candidate(): Block;
  /** Called when the node has found a proof of work for its latest candidate. */
  onMined(block: Block): void;
  /** Takes a transaction from a wallet. Calls `done` once it is on disk, or has been rejected. */
  submit(transaction: Transaction, done: () => void): void;
  /** Returns the blocks of the best chain, from height 1. */
  bestChain(): readonly Block[];
  /**
   * Returns true if the transaction is in the best chain, with at least `z - 1` blocks after it.
   */
  isConfirmed(id: string, z: number): boolean;
}

/** Starts a node from its disk. */
export type MakeBitcoinNode = (env: Env, config: BitcoinConfig) => BitcoinNode;

/** The names that a node may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'node:between-undo-and-apply',
  'node:stored-before-sent',
];
