import * as fc from 'fast-check';

/** A fast-check arbitrary that always generates one given value, and shrinks to simpler ones. */
class Drawn<T> extends fc.Arbitrary<T> {
  private readonly value: T;
  private readonly simpler: readonly T[];

  constructor(value: T, simpler: readonly T[]) {
    super();
    this.value = value;
    this.simpler = simpler.filter((other) => other !== value);
  }

  generate(): fc.Value<T> {
    return new fc.Value(this.value, this.simpler.length);
  }

  canShrinkWithoutContext(value: unknown): value is T {
    return value === this.value;
  }

  /**
   * Yields the candidates for shrinking. `context` is the current value's index in `simpler`, and
   * only the values before that index are tried.
   */
  shrink(_value: T, context: unknown): IteratorObject<fc.Value<T>> {
    const before = typeof context === 'number' ? context : this.simpler.length;
    return this.simpler
      .slice(0, before)
      .map((other, i) => new fc.Value(other, i))
      .values();
  }
}

/**
 * Returns an arbitrary that always generates `value`. If the test fails, it shrinks to the first
 * value in `simpler` for which the test still fails.
 */
export function drawn<T>(value: T, ...simpler: readonly T[]): fc.Arbitrary<T> {
  return new Drawn(value, simpler);
}
