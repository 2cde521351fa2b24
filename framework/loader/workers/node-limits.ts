import type { Worker } from 'node:worker_threads';
import { isDebugged } from '../../nodejs/load/is-debugged.ts';
import { UsageError } from '../../common/usage-error.ts';
import { clocksOf, LOOK_MS, ThreadTime } from './node-thread-time.ts';
import type { LastSeen } from './killed-run.ts';
import type { WatchdogReader } from './node-watchdog.ts';
import { UNANSWERED_MS, uninterruptibleText } from './uninterruptible.ts';

/** Resource limits for the code under test. */
export interface Limits {
  /** CPU time in ms after which code that has not returned counts as hung. Default: 10,000. */
  readonly hangMs?: number | undefined;
  /** Limit of a worker's heap plus external memory, such as typed arrays, in MB. Default: 2048. */
  readonly memoryMb?: number | undefined;
  /** CPU time in ms between two calls of `onSlowRun`. Default: 5,000. */
  readonly slowMs?: number | undefined;
  /** Receives the progress of a run that takes long. */
  readonly onSlowRun?: ((run: SlowRun) => void) | undefined;
}

/** The latest event of a run that has not finished. */
export interface SlowRun extends LastSeen {
  readonly seed: string;
}

/**
 * V8's own heap limit for a worker. It is set high because V8 aborts the whole process if a large
 * array does not fit. Also, below 2 GB V8 collects the old space three times as often and discards
 * compiled code each time, which slows a sweep by 10%.
 */
export const HEAP_LIMIT_MB = 4096;

/** The default of {@link Limits.slowMs}. */
export const SLOW_MS = 5000;

/** Minimum time between two memory measurements, in ms. Each one pauses the worker briefly. */
const MEMORY_PAUSE_MS = 1000;

/**
 * Distinguishes a hang from running out of memory. If code that has not returned gains this many MB
 * within a tenth of the hang limit, it is not yet reported as hung.
 */
export const GROWTH_MB = 32;

/** A limit that a worker exceeded: the name of the failed check, and a description. */
export interface Excess {
  readonly check: 'hang' | 'out of memory';
  readonly what: string;
  /**
   * The wording for the failure signature. Unlike the description in `what`, it must not change
   * between versions.
   */
  readonly kind: string;
  /** For a hang, the CPU time that was allowed, in ms. */
  readonly limitMs?: number;
  /** True if the worker answers no interrupt, so that asking for its stack would block. */
  readonly isUninterruptible?: boolean;
}

/** The default of {@link Limits.hangMs}. */
export const HANG_MS = 10_000;

/** The default of {@link Limits.memoryMb}. */
export const MEMORY_MB = 2048;

/**
 * Reads the limits for the code under test from the environment.
 * @throws UsageError
 */
export function limitsOfEnvironment(): Limits {
  return {
    hangMs: limitOf('FAULTLAB_HANG_MS', 'ms', 100, 3_600_000),
    memoryMb: limitOf('FAULTLAB_MEMORY_MB', 'MB', 100, 4096),
    slowMs: limitOf('FAULTLAB_SLOW_MS', 'ms', 100, 3_600_000),
  };
}

/** Reads an integer from an environment variable. Returns undefined if that is unset. */
export function limitOf(name: string, unit: string, min: number, max: number): number | undefined {
  const text = process.env[name] ?? '';
  if (text === '') return undefined;
  const limit = Number(text);
  if (Number.isInteger(limit) && limit >= min && limit <= max) return limit;
  const expected = `expected an integer from ${min} to ${max} (in ${unit})`;
  throw new UsageError(`${name}: ${expected}, not "${text}"`);
}

/** Describes code that has used more memory than the limit. */
export function memoryExcess(takenMb: number, limitMb: number): Excess {
  return {
    check: 'out of memory',
    what: `used ${takenMb} MB of memory; the limit is ${limitMb} MB (FAULTLAB_MEMORY_MB)`,
    kind: `has taken ${takenMb} MB, more than ${limitMb}`,
  };
}

/**
 * Describes code whose worker V8 has ended. The text has no size, because none was measured, and
 * Node's own option replaces {@link HEAP_LIMIT_MB}.
 */
export const HEAP_EXCESS: Excess = {
  check: 'out of memory',
  what: "filled Node's heap, whose size --max-old-space-size sets",
  kind: `used more than ${HEAP_LIMIT_MB} MB of heap`,
};

/** Describes code that has not returned within the limit. Blocked time counts in part. */
export function hangExcess(limitMs: number): Excess {
  return {
    check: 'hang',
    limitMs,
    what:
      `reached the limit of ${limitMs} ms (FAULTLAB_HANG_MS) without returning, ` +
      'which suggests an infinite loop',
    kind: `did not come back for ${limitMs} ms: a loop without end`,
  };
}

/**
 * Enforces the memory limit and the hang limit on a worker while it handles a request.
 * @param exceeded called if the worker exceeds a limit
 * @param onSlow called each time that the request has used another {@link Limits.slowMs}
 * @returns a function that stops watching
 */
export function watchLimits(
  worker: Worker,
  watchdog: WatchdogReader,
  { hangMs: limitMs = HANG_MS, memoryMb = MEMORY_MB, slowMs = SLOW_MS }: Limits,
  exceeded: (excess: Excess) => void,
  onSlow?: () => void,
): () => void {
  const time = new ThreadTime(() => clocksOf(watchdog.systemThreadId));
  let nextMemoryMs = 0;
  let nextHeldMs = 0.9 * limitMs;
  let nextSlowMs = slowMs;
  let largestMb = -Infinity;
  /** The worker's CPU time when it was asked for its memory, until it has answered. */
  let askedAtMs: number | undefined;
  let isWatching = true;
  watchdog.start();

  // Code that a debugger has paused has not returned either.
  const isLate = (heldMs: number): boolean => heldMs >= nextHeldMs && !isDebugged();

  function excessAt(takenMb: number, heldMs: number): Excess | undefined {
    nextMemoryMs = performance.now() + MEMORY_PAUSE_MS;
    if (takenMb > memoryMb) return memoryExcess(takenMb, memoryMb);
    if (!isLate(heldMs)) return undefined;
    // Report a hang only if memory has stopped growing. Otherwise wait for the memory limit.
    if (takenMb < largestMb + GROWTH_MB) return hangExcess(limitMs * watchdog.factor);
    largestMb = takenMb;
    nextHeldMs = Math.max(heldMs, nextHeldMs) + 0.1 * limitMs;
    return undefined;
  }

  async function measure(ranMs: number): Promise<void> {
    askedAtMs = ranMs;
    // A worker that has ended has its own report.
    const heap = await worker.getHeapStatistics().catch(() => {});
    askedAtMs = undefined;
    if (heap === undefined || !isWatching) return;
    const takenMb = Math.round((heap.used_heap_size + heap.external_memory) / 2 ** 20);
    // The answer may be late. An event that has started since then must not get the earlier time.
    const found = excessAt(takenMb, watchdog.heldMs(time.look()));
    if (found !== undefined) exceeded(found);
  }

  const timer = setInterval(() => {
    const ranMs = time.look();
    const heldMs = watchdog.heldMs(ranMs);
    if (askedAtMs === undefined) {
      const isLarge = process.memoryUsage.rss() > memoryMb * 2 ** 20;
      if (isLate(heldMs) || (isLarge && performance.now() >= nextMemoryMs)) void measure(ranMs);
    } else if (isLate(heldMs) && heldMs >= limitMs && ranMs >= askedAtMs + UNANSWERED_MS) {
      const allowedMs = limitMs * watchdog.factor;
      const what = uninterruptibleText(allowedMs);
      return exceeded({ ...hangExcess(allowedMs), what, isUninterruptible: true });
    }
    if (ranMs < nextSlowMs || isDebugged()) return;
    nextSlowMs = ranMs + slowMs;
    onSlow?.();
  }, LOOK_MS);
  return () => {
    isWatching = false;
    clearInterval(timer);
    time.stop();
  };
}
