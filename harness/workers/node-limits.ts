import { memoryMbOf } from './node-stack.ts';
import { clocksOf, LOOK_MS, ThreadTime } from './node-thread-time.ts';
import type { WatchdogReader } from './node-watchdog.ts';

/** What code under test may take. */
export interface Limits {
  /**
   * Code that runs for so long without returning hangs, in ms of processor time. Default: 10,000.
   */
  readonly hangMs?: number | undefined;
  /** In MB: the heap of a worker, and what hangs on it, as typed arrays do. Default: 2048. */
  readonly memoryMb?: number | undefined;
}

/**
 * Where V8 itself ends a worker. It is out of reach of most: if it is a large array that does not
 * fit, V8 ends the whole process. Below 2 GB it would collect the old space three times as often,
 * and each time throw away compiled code: a sweep was a tenth slower.
 */
export const HEAP_LIMIT_MB = 4096;

/** Asking a worker for its memory stops it for a moment: ms between two questions. */
const MEMORY_PAUSE_MS = 1000;

/** Code whose memory grows by so many MB within a tenth of the time limit is about to fill it. */
const GROWTH_MB = 32;

/** What a worker has exceeded, as a check that failed and in words. */
export interface Excess {
  readonly check: 'hang' | 'out of memory';
  readonly what: string;
  /** Used instead of `what` in the failure signature, which must not change between versions. */
  readonly kind: string;
}

/**
 * Watch a worker that carries out an order: code under test has a limit of memory, and of the time
 * for which it runs without returning.
 * @param threadId that of Node
 * @param exceeded called with what it has exceeded
 * @returns ends the watch
 */
export function watchLimits(
  threadId: number,
  watchdog: WatchdogReader,
  { hangMs: limitMs = 10_000, memoryMb = 2048 }: Limits,
  exceeded: (excess: Excess) => void,
): () => void {
  const time = new ThreadTime(() => clocksOf(watchdog.systemThreadId));
  let nextMemoryMs = 0;
  let nextHeldMs = 0.9 * limitMs;
  let largestMb = -Infinity;
  watchdog.start();

  function excess(): Excess | undefined {
    const heldMs = watchdog.heldMs(time.look());
    const isLate = heldMs >= nextHeldMs;
    const isLarge = process.memoryUsage.rss() > memoryMb * 2 ** 20;
    if (!isLate && !(isLarge && performance.now() >= nextMemoryMs)) return undefined;
    const takenMb = memoryMbOf(threadId);
    nextMemoryMs = performance.now() + MEMORY_PAUSE_MS;
    if (takenMb > memoryMb) {
      return {
        check: 'out of memory',
        what: `used ${takenMb} MB of memory; the limit is ${memoryMb} MB (FAULTLAB_MEMORY_MB)`,
        kind: `has taken ${takenMb} MB, more than ${memoryMb}`,
      };
    }
    if (!isLate) return undefined;
    // What fills the memory slowly is not taken for a loop that does nothing.
    if (takenMb < largestMb + GROWTH_MB) {
      return {
        check: 'hang',
        what: `ran for ${limitMs} ms without returning, which suggests an infinite loop`,
        kind: `did not come back for ${limitMs} ms: a loop without end`,
      };
    }
    largestMb = takenMb;
    nextHeldMs = Math.max(heldMs, nextHeldMs) + 0.1 * limitMs;
    return undefined;
  }

  const timer = setInterval(() => {
    const found = excess();
    if (found !== undefined) exceeded(found);
  }, LOOK_MS);
  return () => {
    clearInterval(timer);
    time.stop();
  };
}
