/** Returns the groups of items that have the same key. The largest group comes first. */
export function largestGroups<T>(items: Iterable<T>, keyOf: (item: T) => unknown): T[][] {
  return [...Map.groupBy(items, keyOf).values()].toSorted((a, b) => b.length - a.length);
}
