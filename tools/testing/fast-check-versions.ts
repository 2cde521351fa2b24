/** Hides the differences between fast-check 4 and 5. */
import * as fc from 'fast-check';

/** The result of `Arbitrary.shrink`, whose type differs between fast-check 4 and 5. */
export type Shrinks<T> = ReturnType<fc.Arbitrary<T>['shrink']>;

/** Wraps candidates in a `Stream` for fast-check 4. Version 5 uses the iterator itself. */
export function toShrinks<T>(candidates: IterableIterator<fc.Value<T>>): Shrinks<T> {
  const { stream } = fc as { stream?: (values: typeof candidates) => Shrinks<T> };
  return stream?.(candidates) ?? (candidates as Shrinks<T>);
}

/** Generates one value. */
export async function sampleOne<T>(arbitrary: fc.Arbitrary<T>, seed: number): Promise<T> {
  const [value] = await fc.sample(fc.noBias(arbitrary), { seed, numRuns: 1 });
  return value!;
}
