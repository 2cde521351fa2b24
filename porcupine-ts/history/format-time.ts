import type { Operation } from './operation.ts';

/** Optional times in an operation's metadata, in µs. */
interface Times {
  readonly invokedUs?: unknown;
  readonly completedUs?: unknown;
}

type Stamped = Pick<Operation<unknown, unknown>, 'call' | 'return' | 'metadata'>;

/**
 * Formats the call time: like `1.204 s` if the metadata has a time, and otherwise as the timestamp.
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
