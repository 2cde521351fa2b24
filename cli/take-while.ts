/** Yields items until `shouldContinue` returns false. */
export function* takeWhile<T>(items: Iterable<T>, shouldContinue: () => boolean): Iterable<T> {
  for (const item of items) {
    if (!shouldContinue()) return;
    yield item;
  }
}
