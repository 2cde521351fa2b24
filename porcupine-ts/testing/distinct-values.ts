import type { RandomSource } from './random-source.ts';
import type { FaultyWorkload } from './workloads.ts';

/**
 * The percentage of generated writes that repeat an earlier value. This tests that the algorithms
 * which require unique values notice a repeated one.
 */
const REPEATED_PERCENT = 3;

/**
 * Wraps a workload so that nearly all written values are unique, and most compare-and-sets match.
 *
 * @param valueOf - returns the n-th value
 */
export function distinct<S, I extends { readonly op: string }, O>(
  workload: FaultyWorkload<S, I, O>,
  valueOf: (nth: number) => string | number,
): FaultyWorkload<S, I, O> {
  let next = 0;
  const value = (random: RandomSource): string | number =>
    valueOf(random.chance(REPEATED_PERCENT) ? random.below(next + 1) : next++);
  return {
    ...workload,
    ask: (random, client, stateOf) => {
      const input = workload.ask(random, client, stateOf);
      if ('to' in input) {
        const from = random.chance(70) ? stateOf(input) : valueOf(random.below(next + 1));
        return { ...input, from, to: value(random) };
      }
      return 'value' in input ? { ...input, value: value(random) } : input;
    },
  };
}
