// With a coarse clock, a client often calls at the time at which its last call returned. Such tied
// operations count as concurrent, so a linearization may swap them.

import type { Operation } from './operation.ts';

type AnyOperation = Operation<unknown, unknown>;

/** Two operations of one client. The second is called at the time at which the first returns. */
export type Tie = readonly [AnyOperation, AnyOperation];

/** Sorts operations as their client ran them. A pending one is first, where it constrains least. */
export function inClientOrder(a: AnyOperation, b: AnyOperation): number {
  return a.call - b.call || (a.return ?? -Number.MAX_VALUE) - (b.return ?? -Number.MAX_VALUE);
}

export function tiesOf(history: readonly AnyOperation[]): Tie[] {
  const lastOf = new Map<unknown, AnyOperation>();
  const ties: Tie[] = [];
  for (const operation of history.toSorted(inClientOrder)) {
    const last = lastOf.get(operation.clientId);
    if (last?.return === operation.call) ties.push([last, operation]);
    if (operation.return !== undefined) lastOf.set(operation.clientId, operation);
  }
  return ties;
}

/**
 * Yields copies of a partition with finer timestamps, which forbid some swaps. Each of the
 * `swapped` ties is separated in one copy. If a copy is illegal, every linearization has a swap.
 */
export function* withoutSwaps(
  part: readonly AnyOperation[],
  ties: readonly Tie[],
  swapped: readonly Tie[],
): Generator<AnyOperation[], void> {
  const times = new Set(part.flatMap(({ call, return: end = call }) => [call, end]));
  const rankOf = new Map([...times].sort((a, b) => a - b).map((time, rank) => [time, rank]));
  // Each timestamp becomes an interval, with its calls at the start and its returns at the end.
  const width = 2 * ties.length + 2;
  const copyOf = (one: AnyOperation, clientId: number) => ({
    ...one,
    clientId,
    call: rankOf.get(one.call)! * width,
    return: one.return === undefined ? undefined : (rankOf.get(one.return)! + 1) * width - 1,
  });
  for (let open = swapped; open.length > 0;) {
    const copies = new Map(part.map((one, index) => [one, copyOf(one, index)]));
    // Separating the ties of two clients at one time would also order those clients.
    const clientAt = new Map([...ties, ...open].map(([, { call, clientId }]) => [call, clientId]));
    const isChosen = ([, { call, clientId }]: Tie): boolean => clientAt.get(call) === clientId;
    for (const [place, [first, second]] of ties.filter(isChosen).entries()) {
      copies.get(second)!.call += 2 * place + 2;
      copies.get(first)!.return = copies.get(second)!.call - 1;
    }
    yield [...copies.values()];
    open = open.filter((tie) => !isChosen(tie));
  }
}

/** Returns true if an operation follows one that its client called at the time of its return. */
export function mayHaveSwap(history: readonly AnyOperation[], order: readonly number[]): boolean {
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
