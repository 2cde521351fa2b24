import type { Env } from '../../sim/index.ts';

/**
 * The granter waits this many times the length of a lease, because the holder's clock may run 10%
 * slow while the granter's runs 10% fast.
 */
const DRIFT = 1.25;

/**
 * The holder's side of a lease. The holder counts from when it sent the request, so that it never
 * relies on the lease for longer than the granter does. Check {@link isHeld} just before acting,
 * because the node may have been paused since it last checked.
 */
export class Lease {
  private readonly env: Env;
  /** The length of the lease. */
  readonly ms: number;
  private endsAt = -Infinity;

  constructor(env: Env, ms: number) {
    this.env = env;
    this.ms = ms;
  }

  /** Extends the lease. `sentAt` is the {@link Env.monotonic} time at which it was requested. */
  granted(sentAt: number): void {
    this.endsAt = Math.max(this.endsAt, sentAt + this.ms);
  }

  get isHeld(): boolean {
    return this.env.monotonic() < this.endsAt;
  }
}

/**
 * The granter's side of a lease. Returns true if the lease has certainly expired for its holder.
 * @param grantedAt the time of the last grant on the granter's clock, in ms
 */
export function isOver(ms: number, grantedAt: number, now: number): boolean {
  return now >= grantedAt + ms * DRIFT;
}
