/** Hides the differences between fast-check 4 and 5. */
import * as fc from 'fast-check';

/** The result of `Arbitrary.shrink`, whose type differs between fast-check 4 and 5. */
export type Shrinks<T> = ReturnType<fc.Arbitrary<T>['shrink']>;

/** Wraps candidates in a `Stream` for fast-check 4. Version 5 uses the iterator itself. */
export function toShrinks<T>(candidates: IterableIterator<fc.Value<T>>): Shrinks<T> {
  const { stream } = fc as Partial<typeof fc>;
  return stream?.(candidates) ?? (candidates as Shrinks<T>);
}

/** Generates one value. `fc.sample` returns a promise in version 5. */
export async function sampleOne<T>(arbitrary: fc.Arbitrary<T>, seed: number): Promise<T> {
  const [value] = await Promise.resolve(fc.sample(fc.noBias(arbitrary), { seed, numRuns: 1 }));
  return value!;
}
