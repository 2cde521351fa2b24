import type { MapOutput } from './contract.ts';

/** Returns the name of a reduce task's output file, as in the lab. */
export function outputName(reduce: number): string {
  return `mr-out-${reduce}`;
}

/**
 * Returns the name of a map attempt's output file for one reduce task. It is unique per attempt.
 */
export function intermediateName(
  map: number,
  attempt: MapOutput['attempt'],
  reduce: number,
): string {
  return `mr-${map}-${reduce}.${attempt}`;
}

/** Returns the name of the file that a reduce attempt writes before committing it. */
export function temporaryName(reduce: number, attempt: number): string {
  return `mr-tmp-${reduce}.${attempt}`;
}
