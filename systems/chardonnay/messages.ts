/** The messages between the reference implementation's clients and ranges. */
import type { LockMode } from '../parts/locks.ts';

export interface LockRequest {
  readonly tx: string;
  readonly key: string;
  readonly mode: LockMode;
}

/**
 * The reply to a lock request: the lease holder that granted the lock, and the key's value. The
 * reply is `LOST` if the range has already released this transaction's locks.
 */
export type LockReply = { readonly holder: string; readonly value: number } | 'LOST';

/** The part of a transaction that a range logs when it prepares. */
export interface PreparedTransaction {
  readonly tx: string;
  readonly epoch: number;
  readonly locks: readonly (readonly [key: string, mode: LockMode])[];
  readonly writes: readonly (readonly [key: string, value: number])[];
}

export interface PrepareRequest {
  /** The lease holder that granted the locks. */
  readonly holder: string;
  readonly prepared: PreparedTransaction;
}

export interface SnapshotRequest {
  readonly epoch: number;
  readonly keys: readonly string[];
}
