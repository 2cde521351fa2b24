/**
 * @module The contract of Blockstack. An implementation exports `makeNameNode` and
 *   `makeThinClient`. Faultlab provides the Bitcoin miners, the users and a dishonest relay.
 *   `faultlab init blockstack FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';
import type { Signed } from '../parts/signatures.ts';

/** An operation on a name, before the user signs it. */
export type Action =
  /** Reserves a name without revealing it. `commitment` is the result of `commitmentOf`. */
  | { readonly op: 'preorder'; readonly commitment: string }
  | { readonly op: 'register'; readonly name: string; readonly salt: string }
  | { readonly op: 'update'; readonly name: string; readonly zoneHash: string }
  | { readonly op: 'transfer'; readonly name: string; readonly to: string }
  | { readonly op: 'revoke'; readonly name: string };

/**
 * An action in a Bitcoin transaction. `consensus` is a recent consensus hash that its signer saw.
 */
export type Operation = Signed<Action & { readonly consensus: string }>;

export interface NameRecord {
  readonly owner: string;
  /** The hash of the name's zone file, or `''`. */
  readonly zoneHash: string;
  /** A revoked name can never be changed or registered again. */
  readonly isRevoked: boolean;
}

/** The state of the name system after one block. */
export interface Level {
  /** The block's operations that took effect, in order. */
  readonly operations: readonly Operation[];
  /** The hash of `operations`. */
  readonly operationsHash: string;
  /** The consensus hashes of the levels 1, 2, 4, 8, ... below this one, down to level 0. */
  readonly previous: readonly string[];
  /** The hash of `[operationsHash, previous]`. */
  readonly consensus: string;
}

/** Level 0, which precedes the first block. */
export const FIRST_LEVEL: Level = {
  operations: [],
  operationsHash: '',
  previous: [],
  consensus: 'genesis',
};

/** A block is processed once this many blocks follow it. */
export const CONFIRMATIONS = 10;
/** An operation's consensus hash must belong to one of this many preceding blocks. */
export const CONSENSUS_BLOCKS = 30;
/** A registration's preorder must be in one of this many preceding blocks. */
export const PREORDER_BLOCKS = 144;

/** The RPC of a miner. */
export interface Miner {
  /** Returns the blocks of the best chain from height `from` on. The first block has height 1. */
  chain(request: { readonly from: number }): readonly {
    readonly id: string;
    readonly operations: readonly Operation[];
  }[];
}

/** The settings of a name node. */
export interface NameNodeConfig {
  readonly miner: string;
  /** The mean time between blocks. */
  readonly blockMs: number;
  readonly hash: (content: unknown) => string;
  readonly commitmentOf: (name: string, salt: string, owner: string) => string;
  /** Returns true if `operation.by` has really signed the operation. */
  readonly verify: (operation: Operation) => boolean;
  /**
   * Reports that a processed block has been replaced. The node must then process no more blocks.
   */
  readonly onRewrite: (height: number) => void;
}

export interface NameNode {
  /** Returns the height of the last processed block. */
  height(): number;
  levelAt(height: number): Level;
  namesAt(height: number): ReadonlyMap<string, NameRecord>;
}

/** Starts a name node from its disk. */
export type MakeNameNode = (env: Env, config: NameNodeConfig) => NameNode;

/** Fetches the name system's state after block `height` from a node that may lie. */
export type FetchLevel = (height: number) => Promise<Level>;

/**
 * A client that does not download the chain. It verifies past operations against one consensus hash
 * that it trusts.
 */
export interface ThinClient {
  /**
   * Fetches and verifies the operations that took effect in block `height`, which is between 1 and
   * `trusted.height`. Returns undefined if a fetched level fails verification.
   */
  operationsAt(
    height: number,
    trusted: { readonly height: number; readonly consensus: string },
    fetchLevel: FetchLevel,
  ): Promise<readonly Operation[] | undefined>;
}

/** The settings of a thin client. */
export interface ThinClientConfig extends Pick<NameNodeConfig, 'hash'> {
  /** Writes a line to the trace, such as the reason for rejecting a level. */
  readonly log: (message: string) => void;
}

export type MakeThinClient = (config: ThinClientConfig) => ThinClient;

/** The names that a name node may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = ['node:names-saved'];
