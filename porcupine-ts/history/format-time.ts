import type { Operation } from './operation.ts';

/** The simulated call and return times that an operation's metadata may contain, in µs. */
interface Times {
  readonly invokedUs?: unknown;
  readonly completedUs?: unknown;
}

type Stamped = Pick<Operation<unknown, unknown>, 'call' | 'return' | 'metadata'>;

/**
 * Formats the time of an operation's call. If the operation's metadata has a simulated time, the
 * result is like `1.204 s`. Otherwise it is the raw `call` timestamp.
 */
export function calledAt({ call, metadata }: Stamped): string {
  return timeOr(call, (metadata as Times | undefined)?.invokedUs);
}

/** Formats the return time, in the same way as {@link calledAt}. */
export function returnedAt({ return: end, metadata }: Stamped): string {
  return timeOr(end, (metadata as Times | undefined)?.completedUs);
}

/** Returns true if the operation's metadata has a call time. */
export function hasTime({ metadata }: Stamped): boolean {
  return typeof (metadata as Times | undefined)?.invokedUs === 'number';
}

function timeOr(stamp: number | undefined, us: unknown): string {
  return typeof us === 'number' ? `${Math.round(us) / 1_000_000} s` : String(stamp);
}
