/**
 * The clock and scheduler of the host (Node, a browser or a worker). This is the only file in the
 * checker that uses a clock. Verdicts depend on it only if `timeoutMs` is set.
 */
interface Host {
  readonly performance: { now(): number };
  /** Only available in Node. */
  readonly setImmediate?: (callback: () => void) => unknown;
  /** Available on every host. */
  readonly setTimeout: (callback: () => void, ms: number) => unknown;
}

// Captured at load time, so that fake timers or a simulation's guards cannot break a check.
const { performance, setImmediate, setTimeout } = globalThis as unknown as Host;

/** Returns a monotonic time in milliseconds. */
export function now(): number {
  return performance.now();
}

/** Yields to the event loop, and resolves after other tasks have had a chance to run. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    if (setImmediate === undefined) setTimeout(resolve, 0);
    else setImmediate(resolve);
  });
}
