/**
 * The clock and scheduler of the host (Node, a browser or a worker). This is the only file in the
 * checker that uses a clock. Verdicts depend on it only if `timeoutMs` is set.
 */
interface Host {
  readonly performance: { now(): number };
  /** Schedules a callback for the next turn of the event loop. Only Node provides this function. */
  readonly setImmediate?: (callback: () => void) => unknown;
  /** Schedules a callback after `ms` milliseconds. Node, browsers and workers all provide it. */
  readonly setTimeout: (callback: () => void, ms: number) => unknown;
}

// Save these globals when the module loads. Tests may later replace them with fake timers, and a
// simulation may block them, and neither should break a linearizability check.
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
