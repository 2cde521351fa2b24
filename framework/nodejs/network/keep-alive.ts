import type { SimEvent } from '../../../sim/kernel/event.ts';
import type { SimulatedProcess } from '../runtime/simulated-process.ts';

/** Node.js gives up after ten unanswered probes, one per second. */
const MAX_PROBES = 10;
const PROBE_INTERVAL_MS = 1000;

/** The connection that a {@link KeepAlive} watches. */
interface Watched {
  /** Returns the time at which the last segment has arrived. */
  heardMs(): number;
  /** Returns true if the connection is idle, and its other end is gone or cannot be reached. */
  isSilent(): boolean;
  probe(): void;
  giveUp(): void;
}

/**
 * TCP keep-alive. Probes that the other end would acknowledge are not simulated, so a healthy
 * connection costs no events, and a paused process does not look like a dead machine.
 */
export class KeepAlive {
  private readonly owner: SimulatedProcess;
  private readonly watched: Watched;
  private idleMs: number | undefined = undefined;
  private timer: SimEvent | undefined = undefined;

  constructor(owner: SimulatedProcess, watched: Watched) {
    this.owner = owner;
    this.watched = watched;
  }

  /** Sets the idle time before the first probe. Undefined turns keep-alive off. */
  set(idleMs: number | undefined): void {
    if (idleMs === this.idleMs) return;
    this.idleMs = idleMs;
    this.owner.world.network.ruleListeners[idleMs === undefined ? 'delete' : 'add'](this.review);
    this.restart();
  }

  /** Starts the idle time again, because a segment has arrived. */
  restart(): void {
    this.cancel();
    this.review();
  }

  /** Starts or stops probing. Call this, in any event, when `isSilent` may have changed. */
  readonly review = (): void => {
    const { idleMs, watched, owner } = this;
    if (idleMs === undefined || !watched.isSilent()) return this.cancel();
    // Until now, a probe would have been acknowledged after each idle time.
    const sinceMs = Math.max(0, owner.monotonicMs - watched.heardMs()) % idleMs;
    if (this.timer === undefined) this.probeAfter(idleMs - sinceMs, 0);
  };

  private probeAfter(ms: number, unanswered: number): void {
    const { watched } = this;
    const { incarnation: life, loop, world } = this.owner;
    const at = world.kernel.stepNow + life.clock.rate().toTrueUs(Math.ceil(1000 * ms));
    this.timer = world.kernel.schedule('timer', life, at, () => {
      this.timer = undefined;
      if (!watched.isSilent()) return;
      if (unanswered === MAX_PROBES) return loop.run(() => watched.giveUp());
      this.probeAfter(PROBE_INTERVAL_MS, unanswered + 1);
      loop.run(() => watched.probe());
    });
  }

  private cancel(): void {
    if (this.timer !== undefined) this.owner.world.kernel.cancel(this.timer);
    this.timer = undefined;
  }
}
