/**
 * The scheduling services that the simulator needs from its platform (Node.js, a worker or a
 * browser). They are injected so that `sim/` does not depend on any platform's timers.
 */
export interface Host {
  /**
   * Calls `next` once the microtask queue is empty. Used after every event of an asynchronous node,
   * so that all its promise continuations run before the next event. Must not use a macrotask.
   */
  drain(next: () => void): void;
  /**
   * Calls `next` in a new macrotask. The step loop yields every {@link YIELD_EVERY} events, so that
   * the host can process timers, signals and unhandled rejections. Yielding never affects a run.
   */
  yield(next: () => void): void;
  /**
   * Resolves when a run may start. Only one world runs at a time on a thread, so a second one
   * waits. From then on, unhandled rejections are passed to `onStrayRejection`.
   */
  runStarts(onStrayRejection: (reason: unknown) => void): Promise<void>;
  /** Signals that the run has ended, so that the next one may start. */
  runEnds(): void;
  /** Receives the number of events that a call of `World.run` has simulated. */
  countEvents?(events: number): void;
  /**
   * Starts counting all promises that are created, for strict mode. If a host lacks this method,
   * strict mode cannot detect promises created by synchronous nodes.
   */
  countPromises?(): PromiseCount;
}

/** Counts the promises created since {@link Host.countPromises} was called. */
export interface PromiseCount {
  readonly made: number;
  /** Stops counting. Counting slows down all promises, so call this as soon as possible. */
  stop(): void;
}

/**
 * Number of events after which the simulator yields to the host's event loop. The interval is
 * counted in events, because an interval in wall-clock time would not be deterministic.
 */
export const YIELD_EVERY = 8192;
