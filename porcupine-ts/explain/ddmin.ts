/**
 * Shrinks a list while a property still holds, using the delta debugging of Zeller & Hildebrandt,
 * "Simplifying and Isolating Failure-Inducing Input" (2002). It splits the list into chunks and
 * tries removing one chunk at a time. Unlike the paper, it never tries keeping only one chunk.
 *
 * The result is 1-minimal: removing any single item breaks the property. If the property is
 * monotone and k of n items are needed, it is evaluated about 2 k log2(n / k) times. Items are
 * removed from the front first, so put those that you would rather keep last.
 *
 * @param items - a list that has the property
 * @param holds - a deterministic predicate, called with sublists in their original order
 */
export function ddmin<T>(items: readonly T[], holds: (kept: readonly T[]) => boolean): T[] {
  let kept = [...items];
  for (let chunk = Math.ceil(kept.length / 2); chunk > 0;) {
    const before = kept.length;
    for (let start = 0; start < kept.length;) {
      const fewer = kept.toSpliced(start, chunk);
      if (holds(fewer)) kept = fewer;
      else start += chunk;
    }
    // Repeat the pass over single items until none can be removed, because removing one item can
    // make an earlier item removable.
    if (chunk > 1) chunk = Math.ceil(chunk / 2);
    else if (kept.length === before) chunk = 0;
  }
  return kept;
}
