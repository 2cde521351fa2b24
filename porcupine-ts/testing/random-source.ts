/** A seeded source of random numbers for tests. */
export interface RandomSource {
  /** Returns an integer from 0 to `bound` - 1. */
  below(bound: number): number;
  /** Returns true with a probability of `percent` percent. */
  chance(percent: number): boolean;
}

/** Creates the 32-bit generator from Marsaglia's "Xorshift RNGs" (2003). */
export function randomSource(seed: number): RandomSource {
  let state = Math.imul(seed + 1, 0x9e3779b1) | 1;
  const below = (bound: number): number => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % bound;
  };
  return { below, chance: (percent) => below(100) < percent };
}
