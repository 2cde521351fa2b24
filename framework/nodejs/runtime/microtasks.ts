/** Gives the simulated event loop control over the host's microtask queue. */

interface HostProcess {
  /** Runs all ticks and microtasks, and then emits `unhandledRejection` where it applies. */
  _tickCallback: () => void;
  emit: (event: string, ...args: unknown[]) => boolean;
}

const host = process as unknown as HostProcess;
const runQueues = host._tickCallback;

/** The host's `process.nextTick`, which is replaced while a simulation runs. */
export const hostNextTick: (callback: () => void) => void = process.nextTick.bind(process);

/** False if this Node.js lacks the private function that {@link runMicrotasks} needs. */
export const canRunMicrotasks: boolean = typeof runQueues === 'function';

/**
 * Runs all pending microtasks now. Node.js has no public function for this, and otherwise reports
 * unhandled rejections only thousands of events later, when the node that caused them is unknown.
 * Call it only from the top of an event, never from a microtask.
 * @param onRejection receives each unhandled rejection, and returns false to leave it to the host
 */
export function runMicrotasks(onRejection?: (reason: unknown, promise: unknown) => boolean): void {
  if (onRejection === undefined) return runQueues();
  const { emit } = host;
  host.emit = (event, ...args) =>
    event === 'rejectionHandled' ||
    (event === 'unhandledRejection' && onRejection(args[0], args[1])) ||
    emit.call(host, event, ...args);
  try {
    runQueues();
  } finally {
    host.emit = emit;
  }
}
