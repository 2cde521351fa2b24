import { DamagedState } from '../../raft/index.ts';
import { damagesDisks, DiskError, nodesOf, type NodeOptions } from '../../sim/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';

/** Interval at which the supervisor checks for servers to restart, in ms. */
const LOOK_MS = 10;
/** How long a server stays down after its disk has failed, in ms. */
const DOWN_MS = [20, 1000] as const;

/**
 * Restarts servers that exited because of a disk error. A server that finds its saved state corrupt
 * stays down. If it rejoined without that state, it could vote twice or lose entries that it had
 * acknowledged.
 */
export class Supervisor {
  private readonly t: Tester<unknown, unknown>;
  /**
   * Maps each server that exited after a disk error to the time at which it is restarted, in ms.
   */
  private readonly waiting = new Map<string, number>();
  private readonly refused = new Set<string>();

  constructor(t: Tester<unknown, unknown>) {
    this.t = t;
  }

  /** Returns the node options that put a server under this supervisor. */
  settingsOf(id: string): Pick<NodeOptions, 'exitsOn' | 'onExit'> {
    return {
      exitsOn: (error) =>
        error instanceof DiskError || (error instanceof DamagedState && this.mayRefuse(id)),
      onExit: (error) => this.hasExited(id, error),
    };
  }

  /** Returns true if a fault damaged the server's disk, which entitles it to refuse to start. */
  mayRefuse(id: string): boolean {
    return this.t.world.faultsStarted.some(
      (action) =>
        damagesDisks(action.kind) && 'node' in action && nodesOf(action.node).includes(id),
    );
  }

  /** Returns the servers in `ids` that have not refused to start. */
  notRefused(ids: readonly string[]): string[] {
    return ids.filter((id) => !this.refused.has(id));
  }

  /** Restarts servers until the run ends. Call this once, without awaiting it. */
  async watch(): Promise<never> {
    const { t, waiting } = this;
    for (;;) {
      await t.sleep(LOOK_MS);
      for (const [id, untilMs] of waiting) {
        if (t.now() < untilMs) continue;
        waiting.delete(id);
        t.world.releaseHold(id);
      }
    }
  }

  private hasExited(id: string, error: unknown): void {
    const { t } = this;
    // Keep the server down explicitly. Otherwise the simulator would restart it as soon as an
    // unrelated fault ends.
    t.world.crashAndHold(id);
    if (error instanceof DamagedState) {
      this.refused.add(id);
      t.count('refused to start');
      t.probe('a server refused to start');
      return;
    }
    const random = t.world.streams.stream(`supervisor/${id}`);
    this.waiting.set(id, t.now() + random.between(...DOWN_MS));
    t.count('disk exits');
    t.probe('a server ended because its disk failed');
  }
}
