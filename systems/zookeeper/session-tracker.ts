import type { Env } from '../../sim/index.ts';
import type { Entry, Tree } from './tree.ts';

/** Tracks when the leader last heard from each session, and expires silent sessions (§4.4). */
export class SessionTracker {
  private readonly env: Env;
  private readonly sessionMs: number;
  /** The time at which the leader last heard of each session. */
  private readonly heardAt = new Map<number, number>();

  constructor(env: Env, sessionMs: number) {
    this.env = env;
    this.sessionMs = sessionMs;
  }

  touch(session: number): void {
    this.heardAt.set(session, this.env.monotonic());
  }

  /**
   * Clears the recorded times, so that each session gets a full timeout when this server next
   * leads.
   */
  reset(): void {
    this.heardAt.clear();
  }

  /**
   * Returns an `expire` log entry for each session that has been silent for more than `sessionMs`.
   */
  expiries({ state }: Tree): Entry[] {
    const now = this.env.monotonic();
    return Object.entries(state.sessions).flatMap(([id, { connection }]): Entry[] => {
      const session = Number(id);
      const since = this.heardAt.get(session) ?? now;
      this.heardAt.set(session, since);
      return now - since > this.sessionMs ? [{ op: 'expire', session, connection }] : [];
    });
  }
}
