/** The messages of PBFT. The letters in the comments are the paper's. */
import type { Signed } from '../parts/signatures.ts';

/** A client's operation `o`, with a timestamp `t` that increases with each request (§4.1). */
export interface Request {
  readonly t: number;
  readonly key: string;
  /** The string to append. Undefined for a read. */
  readonly text?: string | undefined;
}

/** The reply to request `t`. The result `r` is the key's value before the operation. */
export interface Reply {
  readonly view: number;
  readonly t: number;
  readonly result: string;
}

/** A prepare or commit: the request with this digest has sequence number `n` in a view (§4.2). */
export interface Vote {
  readonly view: number;
  readonly n: number;
  readonly digest: string;
}

/** The primary's proposal, with the request. A null request changes nothing (§4.4). */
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

/** A request to move to `view`, with everything that may have committed earlier (§4.4). */
export interface ViewChange {
  readonly view: number;
  /** `C`: the proof of the sender's last stable checkpoint. Empty if it has none yet. */
  readonly stable: readonly Signed<Checkpoint>[];
  /** `P`: a proof for each later sequence number that has prepared at the sender. */
  readonly prepared: readonly Prepared[];
}

/** The message with which a new primary starts its view (§4.4). */
export interface NewView {
  readonly view: number;
  /** `V`: the view changes of 2f + 1 replicas. */
  readonly viewChanges: readonly Signed<ViewChange>[];
  /** `O`: the pre-prepares that follow from `V`. */
  readonly prePrepares: readonly Signed<PrePrepare>[];
}

/** The progress of a replica that is stuck, so that others can retransmit. Not in the paper. */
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
  /** The service's snapshot at that checkpoint. */
  readonly copy: string;
}
