/** The records of a group's replicated log. */
import type { LoggedLease } from '../parts/leader-lease.ts';
import type { LockMode } from '../parts/locks.ts';
import type { Age } from '../parts/transaction.ts';
import type { Outcome, Writes } from './contract.ts';

/** A leader lease (§4.1.1). It is valid from `from` to `until`, which are true times in µs. */
export interface LeaseInterval extends LoggedLease {
  readonly from: number;
}

export type HeldLocks = readonly (readonly [key: string, mode: LockMode])[];

/**
 * The logged state of a prepared transaction. If a participant's leader fails, the next leader uses
 * this state to finish the transaction.
 */
export interface PreparedTransaction {
  readonly tid: string;
  readonly age: Age;
  /** The prepare timestamp, which is a lower bound of the commit timestamp. */
  readonly ts: number;
  /** The group that decides the outcome. */
  readonly coordinator: string;
  readonly locks: HeldLocks;
  readonly writes: Writes;
}

export type LogRecord =
  | { readonly op: 'lease'; readonly lease: LeaseInterval }
  /** Advances the safe time of an idle group. */
  | { readonly op: 'tick'; readonly ts: number }
  /** The `commit` and `abort` records are written by a coordinator. */
  | { readonly op: 'commit'; readonly ts: number; readonly tid: string; readonly writes: Writes }
  | { readonly op: 'abort'; readonly tid: string }
  /** The `prepare` and `outcome` records are written by a participant. */
  | { readonly op: 'prepare'; readonly ts: number; readonly prepared: PreparedTransaction }
  | {
      readonly op: 'outcome';
      readonly ts: number;
      readonly tid: string;
      readonly outcome: Outcome;
    };
