/**
 * @module The contract of GFS. An implementation exports `makeGfsChunkserver`. Faultlab provides
 *   the master and the clients. `faultlab init gfs FOLDER` writes a skeleton and a handout.
 *   The optional part `hdfs` adds the export `makeHdfsDataNode`, which has the same type.
 */
import type { Env } from '../../sim/index.ts';

/**
 * The settings that all nodes share. File data is modeled as a list of strings called blocks, and
 * all offsets and sizes are in blocks.
 */
export interface GfsSettings {
  readonly master: string;
  /** The number of blocks per chunk. A record may fill at most a quarter of a chunk (§3.3). */
  readonly chunkBlocks: number;
  /** The number of bytes that one block occupies on the simulated network. */
  readonly blockBytes: number;
  readonly leaseMs: number;
  /** The interval of heartbeats and retransmissions. */
  readonly retryMs: number;
  /**
   * How long a client reuses a chunk's location for reads, in ms (§2.4). Default: 0, as if every
   * read opened the file again.
   */
  readonly locationCacheMs?: number | undefined;
  /** The size beyond which the master replaces its log with a checkpoint. Default: 1 MB. */
  readonly checkpointBytes?: number | undefined;
  /** The number of racks, which only HDFS uses. `sN` is in rack N modulo this. Default: 1. */
  readonly racks?: number | undefined;
}

/**
 * One version of a chunk. `chunk` is the chunk handle, which consists of the file's number and the
 * chunk's index in the file. For example, `3.0` is the first chunk of file 3.
 */
export interface ChunkVersion {
  readonly chunk: string;
  readonly version: number;
}

/** One block of a mutation's data, on its way along the chain of replicas (§3.2). */
export interface Push {
  /** Links the block to its {@link MutateRequest}. The format is `<client>#<attempt>`. */
  readonly dataId: string;
  /** The index of this block within the mutation's data, from 0. */
  readonly part: number;
  readonly block: string;
  /** The remaining replicas of the chain, to which the receiver must forward the block. */
  readonly rest: readonly string[];
}

/** A client's request to the primary (§3.1, step 4). */
export interface MutateRequest extends ChunkVersion {
  readonly client: string;
  /**
   * The client's sequence number for this request. Each retry after a failure gets a higher one.
   */
  readonly attempt: number;
  /** The number of blocks to write, which the client has already pushed to the replicas. */
  readonly size: number;
  /** The offset in the chunk. Undefined for a record append. */
  readonly offset?: number | undefined;
}

/** A part of an HDFS writer's stream. `rest` lists the DataNodes that follow in the pipeline. */
export interface Packet extends ChunkVersion {
  readonly offset: number;
  readonly blocks: readonly string[];
  readonly rest: readonly string[];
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

/** An optional event that a chunkserver reports to the checks after it has changed a replica. */
export interface GfsEvent extends ChunkVersion {
  readonly type: 'stored';
  readonly blocks: readonly string[];
  /**
   * The mutation that changed the replica. Undefined if only its version changed, or if it was
   * copied from another chunkserver.
   */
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
