/**
 * @module The contract of GFS. An implementation exports `makeGfsChunkserver`. Faultlab provides
 *   the master and the clients. `faultlab init gfs FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';

/** The settings that all nodes share. Offsets and sizes count blocks, and a block is a string. */
export interface GfsSettings {
  readonly master: string;
  /** The number of blocks in a chunk. A record may fill a quarter of a chunk (§3.3). */
  readonly chunkBlocks: number;
  /** The simulated size of a block on the network. */
  readonly blockBytes: number;
  readonly leaseMs: number;
  /** The interval of heartbeats and retransmissions. */
  readonly retryMs: number;
}

/** Identifies one version of a chunk. The handle `3.0` is the first chunk of the third file. */
export interface ChunkVersion {
  readonly chunk: string;
  readonly version: number;
}

/** One block of a mutation's data, on its way along the chain of replicas (§3.2). */
export interface Push {
  /** Identifies the data of one {@link MutateRequest}. The format is `CLIENT#ATTEMPT`. */
  readonly dataId: string;
  /** The block's position in the data. */
  readonly part: number;
  readonly block: string;
  /** The replicas that must receive the block after this one. */
  readonly rest: readonly string[];
}

/** A client's request to the primary (§3.1, step 4). */
export interface MutateRequest extends ChunkVersion {
  readonly client: string;
  /** Increases with each request of the client, including each retry after a failure. */
  readonly attempt: number;
  /** The number of blocks that were pushed. */
  readonly size: number;
  /** The offset in the chunk. Undefined for a record append. */
  readonly offset?: number | undefined;
}

/** The reply to most requests. If `ok` is false, the caller retries its whole operation. */
export interface GfsReply {
  readonly ok: boolean;
  /** In a reply to `mutate`, the offset in the chunk at which the data was written. */
  readonly offset?: number | undefined;
  /** In a reply to `mutate`, true if the record did not fit and the chunk was padded instead. */
  readonly isFull?: boolean | undefined;
  /** In a reply to `read`, the blocks that were read. A padding block is the empty string. */
  readonly blocks?: readonly string[] | undefined;
  /** In a reply to `lease`, the chunk's replicas other than the primary. */
  readonly secondaries?: readonly string[] | undefined;
}

/** A chunkserver may report this event after each change of a replica. */
export interface GfsEvent extends ChunkVersion {
  readonly type: 'stored';
  readonly blocks: readonly string[];
  /** The mutation that caused the change. Undefined for a new version or a copy. */
  readonly mutation?: { readonly version: number; readonly serial: number } | undefined;
}

/** The settings of a chunkserver. */
export interface GfsChunkserverConfig extends GfsSettings {
  readonly report: (event: GfsEvent) => void;
}

/**
 * Starts a chunkserver, which registers its handlers with `env.serve`. Called after each restart.
 */
export type MakeGfsChunkserver = (env: Env, config: GfsChunkserverConfig) => object;

/** The names that a chunkserver may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'primary:before-forward',
  'secondary:before-confirm',
];
