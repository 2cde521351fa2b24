import type { Env } from '../../sim/index.ts';

/** The interval at which each server sends its checkpoint announcement, in ms. */
const ANNOUNCE_MS = 100;

/** The message that each server periodically sends to all servers to compute the checkpoint. */
export interface Announcement {
  /**
   * The lowest version of the sender's puts that some datacenter has not acknowledged. If all are
   * acknowledged, this is a lower bound for the version of the sender's next put.
   */
  readonly oldestPending: number;
  /**
   * The sender's Lamport time. Receivers advance their clocks to this time. Otherwise the clock of
   * an idle server would stop, and so would its `oldestPending` and the global checkpoint.
   */
  readonly time: number;
}

/** The methods that the checkpoint protocol calls on its local server. */
export interface CheckpointHost {
  announce(): Announcement;
  advanceClock(time: number): void;
}

/**
 * The global checkpoint of §5.1: a version below which every write is committed in all datacenters.
 * It is the minimum of the oldest pending versions of all servers.
 */
export class Checkpoint {
  /**
   * The value that the global checkpoint had `delayMs` ago. Dependencies on lower versions can be
   * dropped, because every get transaction that could need them has ended.
   */
  stableBelow: number = 0;

  constructor(env: Env, servers: readonly string[], delayMs: number, host: CheckpointHost) {
    const pending = new Map(servers.map((server) => [server, 0]));
    let checkpoint = 0;
    const record = ({ oldestPending, time }: Announcement, server: string): void => {
      host.advanceClock(time);
      pending.set(server, Math.max(oldestPending, pending.get(server)!));
      const lowest = Math.min(...pending.values());
      if (lowest === checkpoint) return;
      checkpoint = lowest;
      env.setTimer(delayMs, () => {
        this.stableBelow = Math.max(this.stableBelow, lowest);
      });
    };
    const announce = (): void => {
      const announcement = host.announce();
      for (const server of servers) {
        if (server === env.id) record(announcement, server);
        else env.send(server, 'checkpoint', announcement);
      }
      env.setTimer(ANNOUNCE_MS, announce);
    };
    env.receive({ checkpoint: record });
    env.setTimer(ANNOUNCE_MS, announce);
  }
}
