import type { Env } from '../../sim/index.ts';
import { mayGrantLease } from '../parts/leader-lease.ts';
import type { HeldLocks, LeaseInterval, PreparedTransaction } from './log-records.ts';
import type { TrueTime } from './true-time.ts';

/** The protocol's key decisions, one method each. Tests override a method to inject a bug. */
export interface SpannerRules {
  /**
   * Returns true if the lease `next` may replace `current`. The leases of different leaders must
   * not overlap (§4.1.1).
   */
  acceptsLease(current: LeaseInterval, next: LeaseInterval): boolean;
  /**
   * Returns `t_safe`: the timestamp up to which a replica's versions can no longer change (§4.1.3).
   */
  safeTime(lastApplied: number, prepared: readonly PreparedTransaction[]): number;
  /** Returns true if an older transaction, or a timeout, may abort `transaction` (§4.2.1). */
  mayWound(transaction: { readonly isPrepared: boolean }): boolean;
  /**
   * Given the locks that a prepared transaction held, returns the ones that a new leader must
   * restore after a failover (§4.2.1).
   */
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
