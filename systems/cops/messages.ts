/** The versions and messages of COPS (§4.2 to §4.6). */

/**
 * The factor that separates the two parts of a version, which is
 * `Lamport time * SERVER_NUMBERS + server number` (§4.4). Versions are therefore unique, and their
 * order extends the causal order.
 */
export const SERVER_NUMBERS = 100;

/** One version of one key. */
export interface Dependency {
  readonly key: string;
  readonly version: number;
}

/** A stored version. */
export interface Write extends Dependency {
  readonly value: string;
  /** COPS-GT only: the highest version of each key in this write's causal past. */
  readonly all: readonly Dependency[];
}

/** A write on its way to another datacenter. `sn` counts the puts of its server. */
export interface ReplicatedWrite extends Write {
  readonly sn: number;
  /** The dependencies that imply all others. Only these are checked before a commit. */
  readonly nearest: readonly Dependency[];
}

export interface PutRequest extends Pick<ReplicatedWrite, 'key' | 'value' | 'nearest' | 'all'> {
  readonly client: string;
  /** The number of the put among those of its client. A retry keeps it. */
  readonly number: number;
}

export interface GetRequest {
  readonly key: string;
  /** The exact version to return. Default: the latest. */
  readonly version?: number | undefined;
}

export interface GetReply {
  /** Null if the key has no version, or if the requested version has been discarded. */
  readonly write: Write | null;
  /** Clients may forget all dependencies on versions below this one. */
  readonly stableBelow: number;
}

export interface PutReply extends Pick<GetReply, 'stableBelow'> {
  readonly version: number;
}
