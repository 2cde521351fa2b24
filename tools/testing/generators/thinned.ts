import * as fc from 'fast-check';

/**
 * The number of consecutive items that the next shrinking attempt removes. Removing more at once
 * has already been tried without success.
 */
type ChunkSize = number;

/** The arbitrary that {@link thinned} returns. */
class Thinned<T> extends fc.Arbitrary<readonly T[]> {
  private readonly items: readonly T[];

  constructor(items: readonly T[]) {
    super();
    this.items = items;
  }

  generate(): fc.Value<readonly T[]> {
    return new fc.Value(this.items, this.items.length);
  }

  /** Returns true only for the list that this arbitrary generated, since no other can be shrunk. */
  canShrinkWithoutContext(value: unknown): value is readonly T[] {
    return value === this.items;
  }

  shrink(value: readonly T[], context: unknown): IteratorObject<fc.Value<readonly T[]>> {
    return smaller(value, typeof context === 'number' ? context : value.length);
  }
}

/**
 * Returns an arbitrary that always generates `items`, and shrinks by removing items. It tries to
 * remove all of them, then halves, quarters and so on. The items and their order never change.
 */
export function thinned<T>(items: readonly T[]): fc.Arbitrary<readonly T[]> {
  return new Thinned(items);
}

/** Yields the list with one chunk removed, for every chunk of each size from `from` down to 1. */
function* smaller<T>(list: readonly T[], from: ChunkSize): Generator<fc.Value<readonly T[]>> {
  for (let size = Math.min(from, list.length); size >= 1; size = Math.floor(size / 2)) {
    for (let at = 0; at < list.length; at += size) {
      yield new fc.Value([...list.slice(0, at), ...list.slice(at + size)], size);
    }
  }
}
