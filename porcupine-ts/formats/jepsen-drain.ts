/** Expands the `:drain` of Jepsen's queue tests, which dequeues until the queue is empty. */
import { HistoryError } from '../history/history-error.ts';
import type { Operation } from '../history/operation.ts';
import { contentKeyIfAny } from '../model/content-key.ts';
import { shown } from '../model/excerpt.ts';
import { fileLineOf, isOfFile, type WeakGuess } from '../reading/weak-guess.ts';
import type { HistoryWarning } from './annotated-history.ts';
import type { HistoryLineMetadata } from './history-line.ts';

type QueueOperation = Operation<
  { readonly op: string; readonly key?: string; readonly value?: unknown },
  { readonly value?: unknown; readonly values?: unknown }
>;

/**
 * Replaces each drain with one dequeue per element, and a last dequeue that finds the queue empty.
 *
 * The history does not say when each of these dequeues ran. If another client's call or return
 * falls within the drain, any choice of times could be wrong, so all dequeues get the drain's whole
 * interval, and only {@link drainGuesses} checks their order. A drain that never returned may have
 * removed any of the elements that no client received.
 *
 * @param history - operations whose timestamps are distinct integers
 */
export function expandDrains(
  history: readonly Operation<unknown, unknown>[],
  warnings: HistoryWarning[],
): readonly Operation<unknown, unknown>[] {
  const operations = history as readonly QueueOperation[];
  if (!operations.some(({ input }) => input.op === 'drain')) return history;
  const stamps = new Set(operations.flatMap(({ call, return: end }) => [call, end]));
  const unreceived = countUnreceived(operations);
  return operations.flatMap((drain): QueueOperation[] => {
    if (drain.input.op !== 'drain') return [drain];
    const { call, return: end, clientId } = drain;
    const dequeue = { ...drain, input: { ...drain.input, op: 'dequeue' } };
    if (end === undefined) {
      return Array.from({ length: unreceived.get(drain.input.key) ?? 0 }, () => ({ ...dequeue }));
    }
    const { line } = drain.metadata as HistoryLineMetadata;
    const elements = drain.output?.values;
    if (!Array.isArray(elements)) {
      const problem = `expected a drain to return a list of elements, got ${shown(elements)}`;
      throw new HistoryError(problem, { line });
    }
    let nextEvent = call + 1;
    while (!stamps.has(nextEvent)) nextEvent++;
    const isAlone = nextEvent === end;
    if (!isAlone && elements.length > 1) {
      const message =
        'this drain overlaps other calls, so the order of its elements is compared ' +
        'only with that of their enqueues';
      warnings.push({ line, message });
    }
    return [...elements, null].map((value: unknown, place) => {
      const when = isAlone
        ? inTurn(call, place, elements.length + 1)
        : { clientId: `${clientId}.${place + 1}` };
      return { ...dequeue, ...when, output: { value } };
    });
  });
}

/** Returns the times of one of `count` dequeues that run in turn between `call` and `call + 1`. */
function inTurn(call: number, place: number, count: number): { call: number; return: number } {
  // Use a power of two, so that the timestamps are exact.
  let step = 1;
  while (step * 2 * count > 1) step /= 2;
  return { call: call + 2 * place * step, return: call + (2 * place + 1) * step };
}

/**
 * Returns the guess that the elements of a drain have no order, if a drain lists an element after
 * one that was enqueued later. No times make such dequeues legal in turn, so any times will do.
 *
 * @param history - the operations before {@link expandDrains}, which has validated them
 */
export function drainGuesses(history: readonly Operation<unknown, unknown>[]): WeakGuess[] {
  const operations = history as readonly QueueOperation[];
  const enqueues = Map.groupBy(
    operations.filter(({ input }) => input.op === 'enqueue'),
    ({ input }) => contentKeyIfAny([input.key, input.value]),
  );
  const drain = operations.find(({ input, output }) => {
    let latestCall = -Infinity;
    return (
      input.op === 'drain' &&
      ((output?.values ?? []) as unknown[]).some((value) => {
        const [enqueue, twin] = enqueues.get(contentKeyIfAny([input.key, value])) ?? [];
        if (enqueue === undefined || twin !== undefined) return false;
        latestCall = Math.max(latestCall, enqueue.call);
        return (enqueue.return ?? Infinity) < latestCall;
      })
    );
  });
  if (drain === undefined) return [];
  const lines = new Set([fileLineOf(drain)!]);
  const count = (drain.output!.values as unknown[]).length + 1;
  const reread: WeakGuess['reread'] = (all) => {
    let place = 0;
    return all.map((one) =>
      lines.has(fileLineOf(one)!) && isOfFile(one, { lines })
        ? { ...one, ...inTurn(one.call, place++, count) }
        : one,
    );
  };
  const readings = 'this drain may list its elements in any order, or in that of its dequeues';
  const remedy = 'Record each dequeue as an operation of its own';
  return [{ lines, readings, remedy, reread, isAboutTimes: true }];
}

/** Returns, for each queue, the number of elements that were enqueued but never returned. */
function countUnreceived(operations: readonly QueueOperation[]): Map<unknown, number> {
  const counts = new Map<unknown, number>();
  for (const { input, output } of operations) {
    const received = [output?.values ?? output?.value ?? []].flat().length;
    const change = input.op === 'enqueue' ? 1 : -received;
    counts.set(input.key, (counts.get(input.key) ?? 0) + change);
  }
  return counts;
}
