/** Returns the groups of items that have the same key, in the order of their first items. */
export function groupBy<T>(items: readonly T[], keyOf: (item: T) => unknown): T[][] {
  const groups = new Map<unknown, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(item);
  }
  return [...groups.values()];
}

/** Returns the groups of items that have the same key. The largest group comes first. */
export function largestGroups<T>(items: readonly T[], keyOf: (item: T) => unknown): T[][] {
  return groupBy(items, keyOf).toSorted((a, b) => b.length - a.length);
}
