import { readFileSync, readlinkSync } from 'node:fs';
// Unlike the globals, these imports are not affected by a test's fake timers and spies.
import { cpuUsage, uptime } from 'node:process';

/** Interval between two samples of a thread's CPU time, in ms. */
export const LOOK_MS = 250;

/**
 * The fraction of a thread's blocked time that counts towards the hang limit. Counting a tenth
 * stops blocked code eventually, without mistaking a page fault or a suspended machine for a hang.
 */
const BLOCKED_SHARE = 0.1;

/** Returns the time since the process started, in ms. Fake timers do not change it. */
export function realTimeMs(): number {
  return 1000 * uptime();
}

/** Clock readings in ms. Only differences between readings are meaningful. */
export interface Clocks {
  readonly wallMs: number;
  /** CPU time of all threads of this process. */
  readonly processMs: number;
  /** CPU time of the thread, or NaN if the operating system does not report it. */
  readonly ranMs: number;
  /** Time that the thread spent ready to run but waiting for a CPU. */
  readonly waitedMs: number;
}

/**
 * The number of threads being measured. If the operating system has no per-thread CPU clocks, each
 * thread is charged an equal share of the process's CPU time.
 */
let measured = 0;

/** Measures a thread's CPU time, so that a busy machine does not make code look hung. */
export class ThreadTime {
  private readonly read: () => Clocks;
  private before: Clocks;
  private ranMs = 0;
  private blockedMs = 0;

  /** @param read returns the thread's clocks; see {@link clocksOf} */
  constructor(read: () => Clocks) {
    this.read = read;
    this.before = read();
    measured++;
  }

  /** Takes a sample and returns the total time counted so far, in ms. */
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
    // Blocked time is the wall time that was spent neither running nor waiting for a CPU. One
    // sample can be negative, if the kernel reports a wait that started before the previous sample.
    // Each sample is capped, so that a suspension of the whole process does not count in full.
    this.blockedMs += Math.min(wallMs - ranMs - waitedMs, 2 * LOOK_MS);
    return this.ranMs + BLOCKED_SHARE * Math.max(0, this.blockedMs);
  }

  stop(): void {
    measured--;
  }
}

/** Returns the operating system's ID of the calling thread, or 0 on systems other than Linux. */
export function systemThreadId(): number {
  try {
    return Number(readlinkSync('/proc/thread-self').split('/').at(-1));
  } catch {
    return 0;
  }
}

/** Reads the clocks of a thread, given its ID from {@link systemThreadId}. */
export function clocksOf(threadId: number): Clocks {
  const { user, system } = cpuUsage();
  const [ranMs, waitedMs] = scheduled(threadId);
  return { wallMs: realTimeMs(), processMs: (user + system) / 1000, ranMs, waitedMs };
}

/** Returns the time that a thread has spent running and waiting for a CPU, in ms. */
function scheduled(threadId: number): readonly [number, number] {
  try {
    const text = readFileSync(`/proc/self/task/${threadId}/schedstat`, 'latin1');
    const [ranNs = 0, waitedNs = 0] = text.split(' ').map(Number);
    // A kernel without scheduler statistics reports zeros.
    if (ranNs > 0) return [ranNs / 1e6, waitedNs / 1e6];
  } catch {
    // This is not Linux, or the thread has not started yet.
  }
  return [Number.NaN, Number.NaN];
}
