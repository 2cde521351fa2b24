/** Proves that a history is linearizable from an order that its servers propose, without search. */
import { ILLEGAL, type Model } from '../../porcupine-ts/index.ts';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';

/**
 * Returns true if `order` extends to a linearization of the history. The order may leave out
 * read-only operations, which are placed as early as their results allow. It is not trusted, so
 * false means only that this order proves nothing.
 * @param order the IDs of history lines. Those that are not in `history` are ignored
 */
export function provesLinearizable<S, I, O>(
  model: Model<S, I, O>,
  history: readonly HistoryLine[],
  order: readonly number[],
): boolean {
  const unplaced = new Map(history.map((line) => [line.id, line]));
  const ordered = new Set(order.flatMap((id) => unplaced.get(id) ?? []));
  const returned = history.filter(({ status }) => status === 'ok');
  // Both lists are stacks, with the earliest operation on top.
  const byReturn = returned.toSorted((a, b) => b.completed! - a.completed!);
  const laterReads = returned
    .filter((line) => !ordered.has(line))
    .filter(({ input, output }) => model.isReadOnly?.(input as I, output as O) === true)
    .toSorted((a, b) => b.invoked - a.invoked);
  let waitingReads: HistoryLine[] = [];
  let state = model.init();

  /** Returns true if every operation that returned before this one's call has been placed. */
  const mayBeNext = ({ invoked }: HistoryLine): boolean =>
    invoked < (byReturn.at(-1)?.completed ?? Infinity);
  const tryToPlace = (line: HistoryLine): boolean => {
    if (line.status === 'failed' || !mayBeNext(line)) return false;
    const next = model.step(state, line.input as I, line.output as O | undefined);
    if (next === ILLEGAL) return false;
    state = next;
    unplaced.delete(line.id);
    while (byReturn.length > 0 && !unplaced.has(byReturn.at(-1)!.id)) byReturn.pop();
    return true;
  };
  const placeReads = (): void => {
    waitingReads = waitingReads.filter((read) => !tryToPlace(read));
    while (laterReads.length > 0 && mayBeNext(laterReads.at(-1)!)) {
      const read = laterReads.pop()!;
      if (!tryToPlace(read)) waitingReads.push(read);
    }
  };

  placeReads();
  for (const line of ordered) {
    if (!tryToPlace(line)) return false;
    placeReads();
  }
  return byReturn.length === 0;
}
