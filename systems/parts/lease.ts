import type { Env } from '../../sim/index.ts';

/**
 * A safety factor for clock drift. The granter treats a lease as expired only after this many times
 * its duration, because the holder's clock may run 10% slow while the granter's runs 10% fast.
 */
const DRIFT = 1.25;

/**
 * The holder's side of a lease. The holder measures the lease's duration from when it sent the
 * request, so the lease expires for the holder before it does for the granter. Check {@link isHeld}
 * just before acting, because the node may have been paused since it last checked.
 */
export class Lease {
  private readonly env: Env;
  /** The duration of the lease, in ms. */
  readonly ms: number;
  private endsAt = -Infinity;
  private readonly createdAt: number;

  constructor(env: Env, ms: number) {
    this.env = env;
    this.ms = ms;
    this.createdAt = env.monotonic();
  }

  /** Extends the lease. `sentAt` is the {@link Env.monotonic} time at which it was requested. */
  granted(sentAt: number): void {
    this.endsAt = Math.max(this.endsAt, sentAt + this.ms);
  }

  get isHeld(): boolean {
    return this.env.monotonic() < this.endsAt;
  }

  /** The time for which the holder has been without the lease, in ms. */
  get lapsedMs(): number {
    return Math.max(0, this.env.monotonic() - Math.max(this.endsAt, this.createdAt));
  }
}

/**
 * Returns true if the granter can be sure that a lease of duration `ms` has expired for its holder,
 * even with clock drift.
 * @param grantedAt the time of the last grant on the granter's clock, in ms
 */
export function isOver(ms: number, grantedAt: number, now: number): boolean {
  return now >= grantedAt + ms * DRIFT;
}

/** Returns the longest round trip with which four renewals per lease leave no gap, in ms. */
export function maxRenewalMs(leaseMs: number): number {
  return (3 * leaseMs) / 4;
}

/** Declares the assumption of a protocol whose safety relies on leases. */
export function boundedDrift(
  _: unknown,
  clocks: { readonly driftPpm: number },
): Record<string, boolean> {
  return { 'clocks drift by at most 10%': clocks.driftPpm <= 100_000 };
}
