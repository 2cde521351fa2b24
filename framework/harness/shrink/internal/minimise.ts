/** Returns true if the run still fails with only these items. */
export type StillFails<T> = (left: readonly T[]) => Promise<boolean>;

/**
 * Delta debugging: removes chunks, largest first, as long as the rest still fails. The result keeps
 * the list's order and is 1-minimal, which means that it passes if any one item is removed.
 *
 * Chunks are tried from the end of the list. Removing a late item leaves the run unchanged up to
 * that point, so the failure is most likely to remain.
 * @param items a list that is known to fail
 * @param isOver returns true once no further list can be tested, which ends the search
 */
export async function minimise<T>(
  items: readonly T[],
  stillFails: StillFails<T>,
  isOver: () => boolean = () => false,
): Promise<readonly T[]> {
  if (items.length === 0) return items;
  if (await stillFails([])) return [];
  let left = items;
  let size = items.length;
  do {
    size = Math.ceil(size / 2);
    left = await withoutChunks(left, size, stillFails);
  } while (size > 1 && !isOver());
  // Repeat, because removing one item can make an item that was already tried unnecessary.
  for (let before = items; left.length < before.length && !isOver();) {
    before = left;
    left = await withoutChunks(left, 1, stillFails);
  }
  return left;
}

/**
 * `minimiseCoarsely` stops if more than this many chunks remain after a round of removals. A
 * failure that needs so many chunks probably depends on timing.
 */
const MAX_NEEDED_CHUNKS = 8;

/**
 * Removes chunks of decreasing size, like {@link minimise}. It stops early if more than
 * {@link MAX_NEEDED_CHUNKS} chunks remain, because smaller chunks are then unlikely to help.
 */
export async function minimiseCoarsely<T>(
  items: readonly T[],
  stillFails: StillFails<T>,
): Promise<readonly T[]> {
  if (items.length === 0 || (await stillFails([]))) return [];
  let left = items;
  let size = items.length;
  while (size > 1 && left.length <= MAX_NEEDED_CHUNKS * size) {
    size = Math.ceil(size / 2);
    left = await withoutChunks(left, size, stillFails);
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

/**
 * Removes as many strings, such as node names, as possible from a list or from nested lists, as
 * long as the run still fails. Any other value is returned unchanged.
 */
export async function fewerNames(
  value: unknown,
  stillFails: (value: unknown) => Promise<boolean>,
): Promise<unknown> {
  if (!Array.isArray(value)) return value;
  const list: readonly unknown[] = value;
  if (list.every((item) => typeof item === 'string')) return await minimise(list, stillFails);
  let fewer = list;
  for (const [i, item] of list.entries()) {
    const some = await fewerNames(item, (less) => stillFails(fewer.with(i, less)));
    fewer = fewer.with(i, some);
  }
  return fewer;
}

/**
 * Binary-searches for the lowest integer from `least` to `value` that still fails. If failures are
 * not monotonic, the result is still either `value` or a number that fails.
 */
export async function lowest(
  value: number,
  least: number,
  stillFails: (lower: number) => Promise<boolean>,
): Promise<number> {
  if (value <= least) return value;
  if (await stillFails(least)) return least;
  // Halving would never end for a value such as Infinity.
  if (value > Number.MAX_SAFE_INTEGER) return value;
  let [tooLow, low] = [least, value];
  while (low - tooLow > 1) {
    const middle = Math.floor((tooLow + low) / 2);
    if (await stillFails(middle)) low = middle;
    else tooLow = middle;
  }
  return low;
}
