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
 * A signed action, which is stored in a Bitcoin transaction. `consensus` is a recent consensus hash
 * that the signer saw. The operation expires when that hash becomes too old.
 */
export type Operation = Signed<Action & { readonly consensus: string }>;

/** The state of a registered name: its owner, its zone file's hash, and whether it is revoked. */
export interface NameRecord {
  readonly owner: string;
  /** The hash of the name's zone file, or `''` if the name has no zone file yet. */
  readonly zoneHash: string;
  /** True if the owner has revoked the name. It can then never be changed or registered again. */
  readonly isRevoked: boolean;
}

/**
 * One entry of the virtual chain: the valid operations of one Bitcoin block, and the hashes that
 * link the block to earlier blocks. Level `h` belongs to the block at height `h`.
 */
export interface Level {
  /** The block's operations that took effect, in order. */
  readonly operations: readonly Operation[];
  /** The hash of `operations`. */
  readonly operationsHash: string;
  /** The consensus hashes of the blocks that are 1, 2, 4, 8, ... blocks before this one. */
  readonly previous: readonly string[];
  /** The block's consensus hash, which is the hash of `[operationsHash, previous]`. */
  readonly consensus: string;
}

/** The virtual chain's entry for height 0, before the first block. It has no operations. */
export const FIRST_LEVEL: Level = {
  operations: [],
  operationsHash: '',
  previous: [],
  consensus: 'genesis',
};

/** A name node processes a block only once this many later blocks follow it. */
export const CONFIRMATIONS = 10;
/**
 * The lifetime of an operation, in blocks. An operation is valid only if its consensus hash is from
 * a block at most this many blocks before the block that contains the operation.
 */
export const CONSENSUS_BLOCKS = 30;
/** The lifetime of a preorder, in blocks. The registration must follow within this many blocks. */
export const PREORDER_BLOCKS = 144;

/** The RPC with which a name node reads the blockchain from a Bitcoin miner. */
export interface Miner {
  /**
   * Returns the blocks of the best chain from height `from` on. The first block has height 1.
   * Transactions without a well-formed operation are left out.
   */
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
  /** Returns true if the operation has a valid signature from the user `operation.by`. */
  readonly verify: (operation: Operation) => boolean;
  /**
   * The name node must call this function if a fork replaces a block that it has already processed.
   * After the call, it must process no more blocks.
   */
  readonly onRewrite: (height: number) => void;
}

/** A node that processes the chain's blocks and derives the state of the names at each height. */
export interface NameNode {
  /** Returns the height of the last processed block. */
  height(): number;
  levelAt(height: number): Level;
  namesAt(height: number): ReadonlyMap<string, NameRecord>;
}

/**
 * Creates a name node, which restores its state from its disk. Called at every start and restart.
 */
export type MakeNameNode = (env: Env, config: NameNodeConfig) => NameNode;

/** Fetches the operations and hashes of block `height` from an untrusted node. */
export type FetchLevel = (height: number) => Promise<Level>;

/**
 * A client that does not download the chain. It verifies past operations against one consensus hash
 * that it trusts.
 */
export interface ThinClient {
  /**
   * Fetches and verifies the operations that took effect in block `height`, which is between 1 and
   * `trusted.height`. Returns undefined if any result of `fetchLevel` fails verification.
   */
  operationsAt(
    height: number,
    trusted: { readonly height: number; readonly consensus: string },
    fetchLevel: FetchLevel,
  ): Promise<readonly Operation[] | undefined>;
}

/** The settings of a thin client. */
export interface ThinClientConfig extends Pick<NameNodeConfig, 'hash'> {
  /** Writes a line to the trace, such as the reason for rejecting fetched data. */
  readonly log: (message: string) => void;
}

/** Creates a thin client, which verifies past operations without downloading the chain. */
export type MakeThinClient = (config: ThinClientConfig) => ThinClient;

/** The RPC with which a resolver reads a name's record from the name node that it trusts. */
export interface RecordSource {
  /** Returns the record after the last processed block, or null if the name has no owner. */
  getRecord(request: { readonly name: string }): NameRecord | null;
}

/** The RPC of a peer that stores zone files. Peers are not trusted. */
export interface ZonePeer {
  /** Returns the zone file with this hash, or null if the peer does not have it yet. */
  getZone(request: { readonly zoneHash: string }): string | null;
}

/** The settings of a resolver. */
export interface ResolverConfig extends Pick<NameNodeConfig, 'hash'> {
  /** The name node that the user trusts. */
  readonly node: string;
  /** The peers that store zone files. Some may lie, but an honest one eventually has each file. */
  readonly peers: readonly string[];
}

/** A client that looks up names (§3.1). It belongs to the optional part `lookup`. */
export interface Resolver {
  /**
   * Returns the current zone file of a name. Returns undefined if the name has no owner, has no
   * zone file or is revoked.
   */
  lookup(name: string): Promise<string | undefined>;
}

/** Creates a resolver, which is a client that looks up names (§3.1). */
export type MakeResolver = (env: Env, config: ResolverConfig) => Resolver;

/** The names that a name node may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = ['node:names-saved'];
