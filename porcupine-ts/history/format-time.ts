import type { Operation } from './operation.ts';

/** The simulated call and return times that an operation's metadata may contain, in µs. */
interface Times {
  readonly invokedUs?: unknown;
  readonly completedUs?: unknown;
  /** The times to show instead, because their unit is unknown. */
  readonly shownTimes?: readonly unknown[];
}

type Stamped = Pick<Operation<unknown, unknown>, 'call' | 'return' | 'metadata'>;

/**
 * Formats the time of an operation's call. If the operation's metadata has a simulated time, the
 * result is like `1.204 s`. Otherwise it is the raw `call` timestamp.
 */
export function calledAt({ call, metadata }: Stamped): string {
  const times = metadata as Times | undefined;
  return timeOr(call, times?.invokedUs, times?.shownTimes?.[0]);
}

/** Formats the return time, in the same way as {@link calledAt}. */
export function returnedAt({ return: end, metadata }: Stamped): string {
  const times = metadata as Times | undefined;
  return timeOr(end, times?.completedUs, times?.shownTimes?.[1]);
}

/** Returns true if the operation's metadata has a call time. */
export function hasTime({ metadata }: Stamped): boolean {
  return typeof (metadata as Times | undefined)?.invokedUs === 'number';
}

function timeOr(stamp: number | undefined, us: unknown, shown: unknown): string {
  if (typeof shown === 'number') return String(shown);
  if (typeof us !== 'number') return String(stamp);
  // A recorded history can have nanoseconds. Rounding them would make two moments look like one.
  return `${(us / 1_000_000).toFixed(Number.isInteger(us) ? 6 : 9).replace(/\.?0+$/, '')} s`;
}
