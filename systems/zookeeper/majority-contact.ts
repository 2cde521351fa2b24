import type { Env } from '../../sim/index.ts';

/**
 * Tracks whether a server is still part of a working majority. A server that is not cannot renew
 * its clients' sessions, so it must make them move before those expire.
 */
export class MajorityContact {
  private readonly env: Env;
  private readonly servers: number;
  private readonly timeoutMs: number;
  /** The time of the last message that each follower sent to this server as its leader. */
  private readonly followers = new Map<string, number>();
  private confirmedAt: number;

  constructor(env: Env, servers: number, timeoutMs: number) {
    this.env = env;
    this.servers = servers;
    this.timeoutMs = timeoutMs;
    this.confirmedAt = env.monotonic();
  }

  /** Records that a majority could be reached at `atMs`, on the clock of `env.monotonic`. */
  confirm(atMs: number): void {
    this.confirmedAt = Math.max(this.confirmedAt, atMs);
  }

  /** Records a message from a follower. Only a leader calls this. */
  onFollower(follower: string): void {
    this.followers.set(follower, this.env.monotonic());
    const newestFirst = [...this.followers.values()].toSorted((a, b) => b - a);
    this.confirm(newestFirst[(this.servers >> 1) - 1] ?? 0);
  }

  get isLost(): boolean {
    return this.env.monotonic() - this.confirmedAt > this.timeoutMs;
  }
}
