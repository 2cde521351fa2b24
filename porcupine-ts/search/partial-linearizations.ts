import type { Prefix } from './prefix.ts';

/** One element of a linearization, linked to the previous one so that prefixes share memory. */
interface Place {
  readonly operation: number;
  readonly before: Place | undefined;
  readonly length: number;
}

/**
 * Remembers, for each operation, the longest legal partial linearization found that contains it.
 *
 * This object is updated only when the search backtracks. For each operation in the search's
 * current order, it stores the length of the longest order recorded since that operation was added.
 * Earlier operations have been in the order for longer, so their stored lengths are at least as
 * great. An update can therefore walk back from the end, and stop at the first operation whose
 * stored length is already great enough.
 */
export class PartialLinearizations {
  private readonly longest: (Place | undefined)[];
  /**
   * The search's current partial linearization, as linked-list nodes. They are created on demand.
   */
  private readonly places: Place[] = [];
  /**
   * For each operation in the search's current order, the length of the longest partial
   * linearization that was recorded while the operation was at that position.
   */
  private readonly recorded: number[] = [];

  constructor(operationCount: number) {
    this.longest = Array.from({ length: operationCount }, () => undefined);
  }

  /** Records the search's current partial order. Call it before the search backtracks. */
  offer(prefix: Prefix): void {
    const { places, recorded } = this;
    for (let at = places.length; at < prefix.length; at++) {
      places.push({ operation: prefix.at(at), before: places[at - 1], length: at + 1 });
      recorded.push(0);
    }
    const end = places.at(-1);
    for (let at = prefix.length - 1; at >= 0 && recorded[at]! < prefix.length; at--) {
      recorded[at] = prefix.length;
      const { operation } = places[at]!;
      if ((this.longest[operation]?.length ?? 0) < prefix.length) this.longest[operation] = end;
    }
  }

  /**
   * Call this method after the search has backtracked to a partial linearization of `length`
   * operations. It discards the data about the operations that were removed.
   */
  truncated(length: number): void {
    if (this.places.length <= length) return;
    this.places.length = length;
    this.recorded.length = length;
  }

  /** Returns the recorded partial linearizations without duplicates, longest first. */
  toArrays(): number[][] {
    const ends = new Set(this.longest.filter((end) => end !== undefined));
    return [...ends].sort((a, b) => b.length - a.length).map(toOrder);
  }
}

function toOrder(end: Place): number[] {
  const order: number[] = [];
  for (let at: Place | undefined = end; at !== undefined; at = at.before) order.push(at.operation);
  return order.reverse();
}
