import { readFileSync, readlinkSync } from 'node:fs';

/** How often the time of a thread is looked at, in ms. */
export const LOOK_MS = 250;

/**
 * Time for which a thread neither runs nor waits for a processor counts a tenth: code that blocks
 * is ended in the end, and a page fault or a paused machine is not taken for that.
 */
const BLOCKED_SHARE = 0.1;

/** Clocks in ms, of which only differences mean anything. */
export interface Clocks {
  readonly wallMs: number;
  /** Processor time of all threads of this process. */
  readonly processMs: number;
  /** For how long the thread had a processor; NaN if the system does not say. */
  readonly ranMs: number;
  /** For how long it was ready to run and had none. */
  readonly waitedMs: number;
}

/** How many threads are measured: without clocks of their own they share that of the process. */
let measured = 0;

/** Counts the time for which a thread had a processor: how busy the machine is does not show. */
export class ThreadTime {
  private readonly read: () => Clocks;
  private before: Clocks;
  private ranMs = 0;
  private blockedMs = 0;

  /** @param read the clocks of the thread; see {@link clocksOf} */
  constructor(read: () => Clocks) {
    this.read = read;
    this.before = read();
    measured++;
  }

  /** What has counted up to this look, in ms. */
  look(): number {
    const { before } = this;
    const clocks = this.read();
    this.before = clocks;
    const wallMs = clocks.wallMs - before.wallMs;
    const ownMs = clocks.ranMs - before.ranMs;
    const shareMs = Math.min(wallMs, (clocks.processMs - before.processMs) / measured);
    const ranMs = Number.isNaN(ownMs) ? shareMs : ownMs;
    const waitedMs = Number.isNaN(ownMs) ? 0 : clocks.waitedMs - before.waitedMs;
    this.ranMs += ranMs;
    // Below zero when a wait is told that began before the last look. Looks come late if the whole
    // process was stopped.
    this.blockedMs += Math.min(wallMs - ranMs - waitedMs, 2 * LOOK_MS);
    return this.ranMs + BLOCKED_SHARE * Math.max(0, this.blockedMs);
  }

  stop(): void {
    measured--;
  }
}

/** The number that the system gives to the thread that asks; 0 if it is not Linux. */
export function systemThreadId(): number {
  try {
    return Number(readlinkSync('/proc/thread-self').split('/').at(-1));
  } catch {
    return 0;
  }
}

/** @param threadId see {@link systemThreadId} */
export function clocksOf(threadId: number): Clocks {
  const { user, system } = process.cpuUsage();
  const [ranMs, waitedMs] = scheduled(threadId);
  return { wallMs: performance.now(), processMs: (user + system) / 1000, ranMs, waitedMs };
}

/** For how long a thread has run and has waited for a processor, in ms. */
function scheduled(threadId: number): readonly [number, number] {
  try {
    const text = readFileSync(`/proc/self/task/${threadId}/schedstat`, 'latin1');
    const [ranNs = 0, waitedNs = 0] = text.split(' ').map(Number);
    // A kernel that keeps no such figures writes zeros.
    if (ranNs > 0) return [ranNs / 1e6, waitedNs / 1e6];
  } catch {
    // Not Linux, or the thread has not begun.
  }
  return [Number.NaN, Number.NaN];
}
