/** The messages of PBFT. One-letter names in the comments, such as `t` and `P`, are the paper's. */
import type { Signed } from '../parts/signatures.ts';

/** A client's request. The timestamp `t` increases with each request of that client (§4.1). */
export interface Request {
  readonly t: number;
  readonly key: string;
  /** The string to append. Undefined for a read. */
  readonly text?: string | undefined;
}

/**
 * The reply to the request with timestamp `t`. `result` is the key's value before the operation.
 */
export interface Reply {
  readonly view: number;
  readonly t: number;
  readonly result: string;
}

/**
 * A prepare or commit message. It states that in `view`, the request with this digest has sequence
 * number `n` (§4.2).
 */
export interface Vote {
  readonly view: number;
  readonly n: number;
  readonly digest: string;
}

/**
 * The primary's proposal of a sequence number, together with the request itself. A null request is
 * a no-op that fills a gap after a view change (§4.4).
 */
export interface PrePrepare extends Vote {
  readonly request: Signed<Request> | null;
}

/** The digest of a replica's state after it has executed sequence number `n` (§4.3). */
export interface Checkpoint {
  readonly n: number;
  readonly digest: string;
}

/** Proof that a request prepared: a pre-prepare, and matching prepares from 2f backups. */
export interface Prepared {
  readonly prePrepare: Signed<PrePrepare>;
  readonly prepares: readonly Signed<Vote>[];
}

/**
 * A request to move to `view`. It includes proofs of all requests that may have committed since the
 * sender's last stable checkpoint (§4.4).
 */
export interface ViewChange {
  readonly view: number;
  /** `C`: the proof of the sender's last stable checkpoint. Empty if it has none yet. */
  readonly stable: readonly Signed<Checkpoint>[];
  /** `P`: a proof for each sequence number that the sender prepared after its checkpoint. */
  readonly prepared: readonly Prepared[];
}

/** The message with which a new primary starts its view (§4.4). */
export interface NewView {
  readonly view: number;
  /** `V`: the view-change messages of 2f + 1 replicas. */
  readonly viewChanges: readonly Signed<ViewChange>[];
  /** `O`: the pre-prepares that the new view starts with. They are computed from `viewChanges`. */
  readonly prePrepares: readonly Signed<PrePrepare>[];
}

/**
 * A message in which a stuck replica reports its progress, so that the other replicas can
 * retransmit what it has missed. It is not in the paper.
 */
export interface Status {
  readonly view: number;
  /** True if the replica has asked for `view`, but has not entered it. */
  readonly isChanging: boolean;
  /** The sequence number of the sender's last stable checkpoint. */
  readonly stable: number;
  /** The last sequence number that the sender has executed. */
  readonly executed: number;
}

/** A state transfer to a replica that is behind a stable checkpoint (§4.3). */
export interface Copy {
  readonly stable: readonly Signed<Checkpoint>[];
  /** The service's snapshot at the checkpoint that `stable` proves. */
  readonly copy: string;
}
