/** Measures and limits the heap of the current thread. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

let collect: (() => void) | undefined;

/**
 * Returns the number of heap bytes in use after a full garbage collection.
 * @param passes the number of collections. Some garbage is freed only by the second
 */
export function collectedHeapBytes(passes: number = 2): number {
  if (collect === undefined) {
    setFlagsFromString('--expose-gc');
    // Otherwise V8 discards the code of idle functions, which hides a leak of the same size.
    setFlagsFromString('--no-flush-bytecode');
    collect = runInNewContext('gc') as () => void;
  }
  for (let pass = 0; pass < passes; pass++) collect();
  // A scenario calls this function while the guard rejects `process.memoryUsage`.
  return getHeapStatistics().used_heap_size;
}

/** V8 collects before the heap reaches this size, unless a recent run was unusually large. */
const USUAL_HEAP_BYTES = 192 * 2 ** 20;

let maxHeapBytes = USUAL_HEAP_BYTES;

/**
 * Collects garbage if the heap is unusually large. Call it between runs. V8 lets the heap grow to
 * four times what was in use at its last collection, which may have been during a large run.
 */
export function limitGarbage(): void {
  if (getHeapStatistics().used_heap_size <= maxHeapBytes) return;
  maxHeapBytes = Math.max(USUAL_HEAP_BYTES, 2 * collectedHeapBytes());
}
