/** Applies the command's limits of time and memory to code that runs in the test's own thread. */
import { getHeapStatistics } from 'node:v8';
import { collectedHeapBytes } from '../../../framework/harness/run/node-heap.ts';
import {
  GROWTH_MB,
  HANG_MS,
  hangExcess,
  limitsOfEnvironment,
  MEMORY_MB,
  memoryExcess,
  type Excess,
} from '../../../framework/loader/workers/node-limits.ts';

/** The share of the free heap that the code may fill. V8 aborts the process if the heap is full. */
const HEAP_SHARE = 0.55;

/** Garbage is collected only above this multiple of a limit, so that it is not done repeatedly. */
const GARBAGE_FACTOR = 1.1;

/** V8's limit includes the young generation, which may be as large as an old one that is set. */
const oldSpaceMb = Number(
  [
    ...[process.env['NODE_OPTIONS'], ...process.execArgv]
      .join(' ')
      .matchAll(/max[-_]old[-_]space[-_]size=(\d+)/g),
  ].at(-1)?.[1] ?? Infinity,
);

/** The memory that the thread uses, in MB. */
export interface MemoryUse {
  readonly heapMb: number;
  /** The heap plus external memory, such as typed arrays. */
  readonly totalMb: number;
  readonly heapLimitMb: number;
}

export function memoryUse(): MemoryUse {
  const { used_heap_size, external_memory, heap_size_limit } = getHeapStatistics();
  return {
    heapMb: used_heap_size / 2 ** 20,
    totalMb: (used_heap_size + external_memory) / 2 ** 20,
    heapLimitMb: Math.min(oldSpaceMb, heap_size_limit / 2 ** 20),
  };
}

/** The limits of one run. */
export class ThreadLimits {
  /** The CPU time of one event at which {@link excess} must be called next, in ms. */
  alarmMs: number;
  /** No limit of memory is exceeded while the process is smaller than this, in MB. */
  readonly alarmMb: number;
  readonly hangMs: number;
  private readonly memoryMb: number;
  private readonly maxHeapMb: number;
  private readonly before: MemoryUse;
  private largestMb = -Infinity;

  /**
   * @param before the memory that the test itself uses, which does not count
   * @throws UsageError if an environment variable is invalid
   */
  constructor(before: MemoryUse) {
    const { hangMs = HANG_MS, memoryMb = MEMORY_MB } = limitsOfEnvironment();
    this.hangMs = hangMs;
    this.memoryMb = memoryMb;
    this.before = before;
    this.maxHeapMb = HEAP_SHARE * (before.heapLimitMb - before.heapMb);
    this.alarmMs = 0.9 * hangMs;
    this.alarmMb = before.heapMb + Math.min(memoryMb, this.maxHeapMb);
  }

  /**
   * Returns the limit that the code has exceeded, given the CPU time of its current event.
   * @param factor the multiple of the hang limit that applies, by which `heldMs` is divided
   */
  excess(heldMs: number, factor: number): Excess | undefined {
    if (this.memoryExcess(GARBAGE_FACTOR) !== undefined) {
      collectedHeapBytes(1);
      const excess = this.memoryExcess(1);
      if (excess !== undefined) return excess;
    }
    if (heldMs < this.alarmMs) return undefined;
    // Report a hang only if memory has stopped growing. Otherwise wait for the memory limit.
    const { totalMb } = memoryUse();
    if (totalMb < this.largestMb + GROWTH_MB) return hangExcess(factor * this.hangMs);
    this.largestMb = totalMb;
    this.alarmMs = heldMs + 0.1 * this.hangMs;
    return undefined;
  }

  private memoryExcess(factor: number): Excess | undefined {
    const { heapMb, totalMb, heapLimitMb } = memoryUse();
    const takenMb = Math.round(totalMb - this.before.totalMb);
    const excess = memoryExcess(takenMb, this.memoryMb);
    if (takenMb > factor * this.memoryMb) return excess;
    if (heapMb - this.before.heapMb <= factor * this.maxHeapMb) return undefined;
    const heap = `the test's heap of ${Math.round(heapLimitMb)} MB (--max-old-space-size)`;
    return {
      ...excess,
      what: `used ${takenMb} MB of memory, and was stopped before it filled ${heap}`,
    };
  }
}
