/**
 * Virtual time. The simulator counts integer microseconds since the start of the run. The public
 * API uses milliseconds, as JavaScript does.
 */

/** The longest time the API accepts: about 31 years of virtual time, in ms. */
export const MAX_MS = 1e12;

/**
 * Converts API milliseconds to the kernel's integer microseconds.
 * @param what name of the argument for the error message, such as `sleep`
 * @throws RangeError if `ms` is negative, NaN or above {@link MAX_MS}
 */
export function msToUs(ms: number, what: string): number {
  if (!isTime(ms)) {
    throw new RangeError(`${what}: expected milliseconds from 0 to ${MAX_MS}, got ${ms}`);
  }
  return Math.round(ms * 1000);
}

/** Returns true if `ms` is a number from 0 to {@link MAX_MS}. */
export function isTime(ms: number): boolean {
  return typeof ms === 'number' && ms >= 0 && ms <= MAX_MS;
}

/** Converts kernel microseconds to API milliseconds, which may be fractional. */
export function usToMs(us: number): number {
  return us / 1000;
}

/** Formats a virtual time for display, for example `6.412345 s`. */
export function formatUs(us: number): string {
  const whole = Math.floor(us / 1_000_000);
  const rest = String(us % 1_000_000).padStart(6, '0');
  return `${whole}.${rest} s`;
}
