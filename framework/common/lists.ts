/** Compares names in natural order, so that n2 comes before n10, regardless of the locale. */
export function byName(a: string, b: string): number {
  const [first, second] = [partsOf(a), partsOf(b)];
  for (let i = 0; i < Math.max(first.length, second.length); i++) {
    const [one = '', other = ''] = [first[i], second[i]];
    if (one === other) continue;
    const difference = Number(one) - Number(other);
    if (one !== '' && other !== '' && difference !== 0 && !Number.isNaN(difference)) {
      return difference;
    }
    return one < other ? -1 : 1;
  }
  return 0;
}

/** Splits a name into alternating runs of non-digits and digits. */
function partsOf(name: string): string[] {
  return name.split(/(\d+)/);
}

/** Returns the first index in a sorted list whose value is at least `value`, or its length. */
export function lowerBound(sorted: ArrayLike<number>, value: number): number {
  return partitionPoint(sorted.length, (i) => sorted[i]! < value);
}

/**
 * Returns the first index below `length` for which `isBefore` is false, or `length`. It must be
 * true for all earlier indexes, and false for all later ones.
 */
export function partitionPoint(length: number, isBefore: (index: number) => boolean): number {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Yields items until `shouldContinue` returns false. */
export function* takeWhile<T>(
  items: Iterable<T>,
  shouldContinue: (item: T) => boolean,
): Iterable<T> {
  for (const item of items) {
    if (!shouldContinue(item)) return;
    yield item;
  }
}
