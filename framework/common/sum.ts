/** Returns the sum of the values that `select` extracts from the items. */
export function sum<T>(items: readonly T[], select: (item: T) => number): number {
  return items.reduce((total, item) => total + select(item), 0);
}
