/**
 * Distributes items over workers and yields the results in the order of the items, regardless of
 * which worker finishes first. When the caller stops iterating, no new work starts. Work in
 * progress is awaited, so that the workers are idle, and its results are discarded.
 * @param workers a promise stands for a worker that joins later. The first worker must be ready
 * @param pausesAt returns true for a result at which the caller may stop. No new work starts until
 *   the caller has handled that result
 * @throws the error of a failed item, when that item's result is due
 */
export async function* inOrder<Worker, Item, Result>(
  workers: readonly (Worker | Promise<Worker>)[],
  items: Iterable<Item>,
  work: (worker: Worker, item: Item) => Promise<Result>,
  pausesAt: (result: Result) => boolean = () => false,
): AsyncGenerator<Result, void, void> {
  const source = items[Symbol.iterator]();
  // Results that have been started but not yet yielded, in the order of the items.
  const pending: Promise<Result>[] = [];
  let isOver = false;
  let pauses = 0;
  const paused: Worker[] = [];

  function startNext(worker: Worker): void {
    if (pauses > 0) return void paused.push(worker);
    const next = isOver ? undefined : source.next();
    if (next === undefined || next.done === true) return;
    const result = runItem(worker, next.value);
    pending.push(result);
    // Avoid an unhandled rejection. The error is thrown later if the caller reaches this result.
    result.catch(() => {});
  }

  async function runItem(worker: Worker, item: Item): Promise<Result> {
    try {
      const result = await work(worker, item);
      if (pausesAt(result)) pauses++;
      return result;
    } finally {
      // Start the next item before this item's promise resolves. Otherwise the loop below could
      // find `pending` empty and end while items remain.
      startNext(worker);
    }
  }

  for (const worker of workers) {
    if (worker instanceof Promise) void worker.then(startNext);
    else startNext(worker);
  }
  try {
    for (let first = pending.shift(); first !== undefined; first = pending.shift()) {
      const result = await first;
      yield result;
      if (pausesAt(result) && --pauses === 0) paused.splice(0).forEach(startNext);
    }
  } finally {
    isOver = true;
    await Promise.allSettled(pending);
  }
}
