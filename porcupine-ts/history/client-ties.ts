// With a coarse clock, a client often calls at the time at which its last call returned. Such tied
// operations count as concurrent, so a linearization may swap them.

import type { Operation } from './operation.ts';

type AnyOperation = Operation<unknown, unknown>;

/** The maximum number of clients per key and timestamp whose order is tested. */
const MAX_ROUNDS = 3;

/** The warning about a pass that depends on a swap. */
export const SWAP_WARNING: string =
  'the history is linearizable only because equal timestamps let operations of one client swap. ' +
  'Record it with a finer clock';

/** Sorts operations as their client ran them. A pending one is first, where it constrains least. */
export function inClientOrder(a: AnyOperation, b: AnyOperation): number {
  return a.call - b.call || (a.return ?? -Number.MAX_VALUE) - (b.return ?? -Number.MAX_VALUE);
}

/** Returns each pair in which a client calls the second at the time at which the first returns. */
export function tiesOf(history: readonly AnyOperation[]): [AnyOperation, AnyOperation][] {
  const lastOf = new Map<unknown, AnyOperation>();
  const ties: [AnyOperation, AnyOperation][] = [];
  for (const operation of history.toSorted(inClientOrder)) {
    const last = lastOf.get(operation.clientId);
    if (last?.return === operation.call) ties.push([last, operation]);
    if (operation.return !== undefined) lastOf.set(operation.clientId, operation);
  }
  return ties;
}

/**
 * Yields copies of the partitions whose linearization may have a swap, with finer timestamps that
 * forbid some swaps. If a copy is illegal, every linearization has a swap.
 */
export function* withoutSwaps(
  model: { partitionKey?(input: unknown): string },
  history: readonly AnyOperation[],
  linearization: readonly (readonly number[])[],
): Generator<AnyOperation[], void> {
  const keyOf = ({ input }: AnyOperation): unknown => model.partitionKey?.(input);
  const swapped = linearization.filter((order) => mayHaveSwap(history, order));
  const parts = new Map(swapped.map(([index]) => [keyOf(history[index!]!), [] as AnyOperation[]]));
  for (const operation of parts.size > 0 ? history : [])
    parts.get(keyOf(operation))?.push(operation);
  for (const part of parts.values()) {
    const times = new Set(part.flatMap(({ call, return: end = call }) => [call, end]));
    const rankOf = new Map([...times].sort((a, b) => a - b).map((time, rank) => [time, rank]));
    let ties = tiesOf(part);
    for (let round = 0; round < MAX_ROUNDS && ties.length > 0; round++) {
      // Each timestamp becomes an interval, with its calls at the start and its returns at the end.
      const width = 2 * ties.length + 2;
      const copyOf = (one: AnyOperation, clientId: number) => ({
        ...one,
        clientId,
        call: rankOf.get(one.call)! * width,
        return: one.return === undefined ? undefined : (rankOf.get(one.return)! + 1) * width - 1,
      });
      const copies = new Map(part.map((one, index) => [one, copyOf(one, index)]));
      // Separating the ties of two clients at one time would also order those clients.
      const clientAt = new Map(ties.map(([, { call, clientId }]) => [call, clientId]));
      const isChosen = ([, { call, clientId }]: (typeof ties)[0]): boolean =>
        clientAt.get(call) === clientId;
      for (const [place, [first, second]] of ties.filter(isChosen).entries()) {
        copies.get(second)!.call += 2 * place + 2;
        copies.get(first)!.return = copies.get(second)!.call - 1;
      }
      yield [...copies.values()];
      ties = ties.filter((tie) => !isChosen(tie));
    }
  }
}

/** Returns true if an operation follows one that its client called at the time of its return. */
function mayHaveSwap(history: readonly AnyOperation[], order: readonly number[]): boolean {
  let latestCall = -Infinity;
  let since = 0;
  return order.some((index, place) => {
    const { call, return: end, clientId } = history[index]!;
    for (let before = end === latestCall ? since : place; before < place; before++) {
      const other = history[order[before]!]!;
      if (other.call === end && other.clientId === clientId) return true;
    }
    if (call > latestCall) [latestCall, since] = [call, place];
    return false;
  });
}
