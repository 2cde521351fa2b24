/** One petabyte. Sums of sizes up to this limit stay exact. */
const MAX_BYTES = 1e15;

/**
 * Validates an optional byte count and returns it, or 0 if it is undefined.
 * @param what name of the call, for the error message
 * @throws RangeError unless `bytes` is an integer from 0 to one petabyte
 */
export function sizeOf(what: string, bytes: number | undefined): number {
  if (bytes === undefined) return 0;
  if (Number.isInteger(bytes) && bytes >= 0 && bytes <= MAX_BYTES) return bytes;
  throw new RangeError(
    `${what}: the size must be an integer from 0 to ${MAX_BYTES} bytes, got ${bytes}`,
  );
}
