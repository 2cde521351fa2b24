/** Returns true if the run still fails with only these items. */
export type StillFails<T> = (left: readonly T[]) => Promise<boolean>;

/**
 * Delta debugging: removes chunks, largest first, as long as the rest still fails. The result keeps
 * the list's order and is 1-minimal, which means that it passes if any one item is removed.
 *
 * Chunks are tried from the end of the list. Removing a late item leaves the run unchanged up to
 * that point, so the failure is most likely to remain.
 * @param items a list that is known to fail
 */
export async function minimise<T>(
  items: readonly T[],
  stillFails: StillFails<T>,
): Promise<readonly T[]> {
  if (items.length === 0) return items;
  if (await stillFails([])) return [];
  let left = items;
  let size = items.length;
  do {
    size = Math.ceil(size / 2);
    left = await withoutChunks(left, size, stillFails);
  } while (size > 1);
  // Repeat, because removing one item can make an item that was already tried unnecessary.
  for (let before = items; left.length < before.length;) {
    before = left;
    left = await withoutChunks(left, 1, stillFails);
  }
  return left;
}

/** Tries to remove each chunk once, and returns the items that remain. */
async function withoutChunks<T>(
  items: readonly T[],
  size: number,
  stillFails: StillFails<T>,
): Promise<readonly T[]> {
  let left = items;
  for (let end = items.length; end > 0; end -= size) {
    const rest = [...left.slice(0, Math.max(0, end - size)), ...left.slice(end)];
    if (rest.length > 0 && (await stillFails(rest))) left = rest;
  }
  return left;
}
