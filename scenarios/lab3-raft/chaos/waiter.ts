import { z } from 'zod';
import { TESTER } from '../../../harness/run/scenario-tester.ts';
import type { Cluster } from '../cluster.ts';

/** The parameter that chooses how the tester waits; see {@link Waiter}. */
export const pollsField: z.ZodDefault<z.ZodBoolean> = z
  .boolean()
  .default(true)
  .describe('poll the servers; if false, the tester waits for changes, which takes fewer events');

/**
 * Waits for a cluster. By default the tester polls, as the course's tests do, which causes most of
 * a run's events. Without polling, it is woken by the change that it waits for, and continues at
 * the time of the next poll. The servers therefore get the same commands at the same times, and
 * usually only simultaneous events change their order.
 */
export class Waiter {
  readonly polls: boolean;
  private readonly cluster: Cluster;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    // A single server becomes the leader without a message that could wake the tester.
    this.polls = cluster.t.plan.params['polls'] !== false || cluster.size === 1;
  }

  /** Returns false if the tester need not call `start` on server `i`, because it cannot lead. */
  shouldAsk(i: number): boolean {
    if (this.polls) return true;
    const raft = this.cluster.server(i)?.raft;
    return raft !== undefined && (raft.view?.()?.role ?? 'leader') === 'leader';
  }

  /** Returns true if {@link shouldAsk} holds for some server. */
  readonly hasCandidate = (): boolean => this.cluster.ids.some((_, i) => this.shouldAsk(i));

  /** Checks `isDone` every `pollMs`. Returns false if it did not hold within `timeoutMs`. */
  async poll(isDone: () => boolean, pollMs: number, timeoutMs: number): Promise<boolean> {
    const { t } = this.cluster;
    for (let waitedMs = 0; waitedMs < timeoutMs;) {
      if (isDone()) return true;
      const startMs = t.now();
      if (!this.polls) await t.inTime(timeoutMs - waitedMs, this.until(isDone));
      const skippedUs = Math.round(1000 * (t.now() - startMs));
      const stepMs = pollMs * Math.max(1, Math.ceil(skippedUs / (1000 * pollMs)));
      await t.sleep((1000 * stepMs - skippedUs) / 1000);
      waitedMs += stepMs;
    }
    return false;
  }

  /** Resolves after a server's message or applied entry has made `isDone` true. */
  until(isDone: () => boolean): Promise<void> {
    const { t, listeners } = this.cluster;
    return new Promise((resolve) => {
      const check = (): void => {
        if (!isDone()) return;
        listeners.delete(check);
        t.world.machine(TESTER).life?.wake(resolve);
      };
      listeners.add(check);
    });
  }
}
