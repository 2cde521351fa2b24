/**
 * @module The contract of Lambda's container loading. An implementation exports
 *   `makeLambdaPublisher` and `makeLambdaWorker`, and `loadsOnDemand = true` for the part
 *   `on-demand`. Faultlab provides the origin and the cache servers. `faultlab init lambda FOLDER`
 *   writes a skeleton and a handout.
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

/** Simulated cryptographic primitives, which have no collisions and cannot be broken. */
export interface Crypto {
  /** Returns a hash of `content`. Different contents always have different hashes. */
  hash(content: unknown): string;
  /** Encrypts deterministically. The result is 16 ASCII characters long. */
  seal(key: string, text: string): string;
  /** Decrypts. With a wrong key or a damaged input, it returns garbage and reports no error. */
  open(key: string, sealed: string): string;
}

/** The metadata of a published image: the names of its chunks, and their encryption keys. */
export interface Manifest {
  /**
   * The name (ciphertext hash) of the chunk at each position of the block device. The origin's
   * garbage collection keeps only the chunks that some manifest names.
   */
  readonly names: readonly string[];
  /** The encryption keys of all chunks, themselves encrypted with the image owner's key. */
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
  /** Returns an encrypted chunk. `sealed` is undefined if the root or the chunk does not exist. */
  getChunk(request: { root: number; name: string }): { sealed?: string | undefined };
  /**
   * Deletes a published image. `isDeleted` is false if the image is not published. Only scenarios
   * call this method. Requests with the same `id` are executed only once.
   */
  deleteImage(request: { image: string; id?: string }): { isDeleted: boolean };
}

/** A piece of an erasure-coded chunk. Each element is a byte: an integer from 0 to 255. */
export type Stripe = readonly number[];

/** The settings of a publisher or a worker. */
export interface LambdaConfig {
  /** The node name of the origin, which durably stores all chunks and manifests. */
  readonly origin: string;
  /**
   * The node names of the cache servers that all workers in the availability zone share. To store a
   * stripe, send the one-way message `putStripe` with `{ key, stripe }`. To read one, call the RPC
   * `getStripe` with `{ key }`, which returns `{ stripe }`, or `{}` on a miss.
   */
  readonly caches: readonly string[];
  /** The time after which a worker stops waiting for the cache servers, in ms. */
  readonly cacheTimeoutMs: number;
  /** The salt that is hashed with a chunk's content to derive the chunk's encryption key. */
  readonly salt: string;
  readonly crypto: Crypto;
  /** Returns the encryption key of the customer who owns an image. */
  ownerKey(image: string): string;
}

/** The component that uploads container images so that workers can start them. */
export interface LambdaPublisher {
  /**
   * Uploads an image's chunks and manifest, and resolves once workers can start the image. Several
   * calls may be in progress at once. All images with one name have the same content.
   */
  publish(image: Image): Promise<void>;
}

/** The block device of a running function. */
export interface Device {
  /** The size of the device, in chunks. */
  readonly length: number;
  /** Resolves with a chunk, or with undefined if no intact copy exists. Reads may overlap. */
  read(position: number): Promise<string | undefined>;
}

/** The component that opens a published container image as a readable device. */
export interface LambdaWorker {
  /** Resolves with the image's device, or with undefined if the image is not published. */
  open(image: string): Promise<Device | undefined>;
}

/** Creates the publisher, which uploads images. Called again each time its node restarts. */
export type MakeLambdaPublisher = (env: Env, config: LambdaConfig) => LambdaPublisher;

/** Creates a worker, which loads images for functions. Called again each time its node restarts. */
export type MakeLambdaWorker = (env: Env, config: LambdaConfig) => LambdaWorker;

/** The names that the publisher may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = ['publish:before-manifest'];
