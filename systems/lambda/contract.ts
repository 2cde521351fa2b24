/**
 * @module The contract of Lambda's container loading. An implementation exports
 *   `makeLambdaPublisher` and `makeLambdaWorker`. Faultlab provides the origin and the cache
 *   servers. `faultlab init lambda FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';

/** A container image. Each string in `chunks` stands for 512 KiB of a file. */
export interface Image {
  readonly name: string;
  /**
   * The files, in any order. The image's block device consists of their chunks, with the files in
   * ascending order of path.
   */
  readonly files: readonly { readonly path: string; readonly chunks: readonly string[] }[];
}

/** Ideal cryptography. */
export interface Crypto {
  /** Returns a hash without collisions. */
  hash(content: unknown): string;
  /** Encrypts deterministically. The result is 16 ASCII characters long. */
  seal(key: string, text: string): string;
  /** Decrypts. With a wrong key or a damaged input, it returns garbage and reports no error. */
  open(key: string, sealed: string): string;
}

/** The description of a published image. */
export interface Manifest {
  /**
   * The name of the chunk at each position of the block device. The origin uses these names to copy
   * the image to a new root.
   */
  readonly names: readonly string[];
  /** The chunks' keys, sealed with the key of the image's owner. */
  readonly keys: string;
}

/**
 * The origin's RPC methods, which are all idempotent. The origin stores chunks and manifests in
 * generations called roots, and only the active (newest) root accepts writes.
 */
export interface OriginService {
  /** Returns the active root, and the chunk names in `names` that this root does not have. */
  findMissing(request: { names: readonly string[] }): { root: number; missing: string[] };
  upload(request: { root: number; name: string; sealed: string }): { isSaved: boolean };
  saveManifest(request: { root: number; image: string; manifest: Manifest }): { isSaved: boolean };
  /**
   * Returns an image's manifest and the newest root that has it. Both are undefined if the image is
   * not published.
   */
  getManifest(request: { image: string }): { root?: number; manifest?: Manifest };
  /** Returns a chunk, unless the root has been deleted. */
  getChunk(request: { root: number; name: string }): { sealed?: string | undefined };
}

/** A piece of an erasure-coded chunk. */
export type Stripe = readonly number[];

/** The settings of a publisher or a worker. */
export interface LambdaConfig {
  /** The name of the origin's node. */
  readonly origin: string;
  /**
   * The zone's cache servers. Each stores the one-way message `putStripe`, `{ key, stripe }`, and
   * replies to the RPC `getStripe`, `{ key }`, with `{ stripe }` or `{}`.
   */
  readonly caches: readonly string[];
  /** The time after which a worker stops waiting for the cache servers, in ms. */
  readonly cacheTimeoutMs: number;
  /** The zone's salt, which is part of every chunk's key. */
  readonly salt: string;
  readonly crypto: Crypto;
  /** Returns the key of an image's owner. */
  ownerKey(image: string): string;
}

export interface LambdaPublisher {
  /** Resolves when workers can start the image. Several calls may be in progress at once. */
  publish(image: Image): Promise<void>;
}

/** The block device of a running function. */
export interface Device {
  /** The number of chunks. */
  readonly length: number;
  /** Resolves with a chunk, or with undefined if no intact copy exists. */
  read(position: number): Promise<string | undefined>;
}

export interface LambdaWorker {
  /** Resolves with the image's device, or with undefined if the image is not published. */
  open(image: string): Promise<Device | undefined>;
}

/** Creates the publisher. It is called again after each crash. */
export type MakeLambdaPublisher = (env: Env, config: LambdaConfig) => LambdaPublisher;

/** Creates a worker. It is called again after each crash. */
export type MakeLambdaWorker = (env: Env, config: LambdaConfig) => LambdaWorker;

/** The names that the publisher may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = ['publish:before-manifest'];
