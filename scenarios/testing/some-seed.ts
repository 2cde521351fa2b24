import { DEFAULT_SEEDS } from '../../tools/grade/limits.ts';

/**
 * Runs assertions that need a lucky run, such as one that exposes a bug, until they hold for a
 * seed. A harmless change of a protocol then moves the luck to another seed, and breaks no test.
 * Never use this to assert that correct code passes.
 * @param first the seed to try before the seeds from 1 to `last`
 * @returns the seed for which the assertions hold
 * @throws the error of the first seed if the assertions hold for none
 */
export async function forSomeSeed(
  first: number,
  assert: (seed: number) => Promise<void>,
  last: number = DEFAULT_SEEDS,
): Promise<number> {
  const errors: unknown[] = [];
  for (const seed of new Set([first, ...Array.from({ length: last }, (_, i) => i + 1)])) {
    try {
      await assert(seed);
      return seed;
    } catch (error) {
      errors.push(error);
    }
  }
  throw errors[0];
}
