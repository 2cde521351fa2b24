import { availableParallelism } from 'node:os';

/**
 * Minimum number of seeds that justifies another worker. A worker's first seeds are several times
 * slower, until its code is compiled.
 */
const MIN_SEEDS_PER_WORKER = 20;

/** Returns up to one worker per core, if there are enough seeds. */
export function workersFor(seeds: number): number {
  return Math.max(1, Math.min(availableParallelism(), Math.floor(seeds / MIN_SEEDS_PER_WORKER)));
}
