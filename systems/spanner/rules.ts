import type { Env } from '../../sim/index.ts';
import { mayGrantLease } from '../parts/leader-lease.ts';
import type { HeldLocks, LeaseInterval, PreparedTransaction } from './log-records.ts';
import type { TrueTime } from './true-time.ts';

/** The protocol rules from the paper. Tests override one of them to inject a bug. */
export interface SpannerRules {
  /** Returns true if a lease may follow the current one. Leases must be disjoint (§4.1.1). */
  acceptsLease(current: LeaseInterval, next: LeaseInterval): boolean;
  /** Returns `t_safe`, up to which a replica's versions can no longer change (§4.1.3). */
  safeTime(lastApplied: number, prepared: readonly PreparedTransaction[]): number;
  /** Returns true if an older transaction, or a timeout, may abort `transaction` (§4.2.1). */
  mayWound(transaction: { readonly isPrepared: boolean }): boolean;
  /** Returns the locks of a prepared transaction that a new leader acquires again (§4.2.1). */
  locksAfterFailover(locks: HeldLocks): HeldLocks;
  /**
   * Returns the arrival time of a commit request, which the commit timestamp must exceed (§4.1.2,
   * the Start rule).
   */
  receivedAt(env: Env, tt: TrueTime): number;
  /** Calls `done` when a commit at `ts` may become visible (§4.1.2, Commit Wait). */
  commitWait(tt: TrueTime, ts: number, done: () => void): void;
  /** Returns the timestamp of a client's read-only transaction (§4.1.4). */
  readTime(tt: TrueTime): number;
}

export const spannerRules: SpannerRules = {
  acceptsLease: (current, next) => mayGrantLease(current, next.holder, next.from),
  safeTime: (lastApplied, prepared) => Math.min(lastApplied, ...prepared.map(({ ts }) => ts - 1)),
  mayWound: ({ isPrepared }) => !isPrepared,
  locksAfterFailover: (locks) => locks,
  receivedAt: (_env, tt) => tt.now().latest,
  commitWait: (tt, ts, done) => tt.wait(ts, done),
  readTime: (tt) => tt.now().latest,
};
