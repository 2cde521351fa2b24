/** An RPC whose handler has not replied for a while. */
export interface SlowHandler {
  readonly method: string;
  readonly waitedMs: number;
}

/** How long a handler waits before the trace mentions it, and between two mentions, in ms. */
export const SLOW_HANDLER_MS = 10_000;

/**
 * Tracks the RPC handlers of one process that are blocked. This is normal during a partition, so
 * it is only noted in the trace, where it explains a run that does not finish. Its times leave out
 * the pauses of the process.
 */
export class SlowHandlers {
  private readonly waiting = new Map<number, { method: string; sinceMs: number }>();
  private reportedMs = -Infinity;

  add(id: number, method: string, nowMs: number): void {
    this.waiting.set(id, { method, sinceMs: nowMs });
  }

  delete(id: number): void {
    this.waiting.delete(id);
  }

  /** Returns the handler that has waited longest, if it is time to report it. */
  takeDue(nowMs: number): SlowHandler | undefined {
    const [oldest] = this.waiting.values();
    if (oldest === undefined) return undefined;
    if (nowMs - Math.max(oldest.sinceMs, this.reportedMs) < SLOW_HANDLER_MS) return undefined;
    this.reportedMs = nowMs;
    return { method: oldest.method, waitedMs: nowMs - oldest.sinceMs };
  }
}
