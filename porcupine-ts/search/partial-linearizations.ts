import type { Prefix } from './prefix.ts';

/** One element of a linearization, linked to the previous one so that prefixes share memory. */
interface Place {
  readonly operation: number;
  readonly before: Place | undefined;
  readonly length: number;
}

/**
 * Remembers, for each operation, the longest legal partial order (prefix) found that contains it.
 *
 * It is only updated when the search backtracks. Each position of the current prefix stores the
 * greatest length recorded while it was in place. These lengths never increase along the prefix, so
 * an update walks back from the end and stops at the first position that already has such a length.
 */
export class PartialLinearizations {
  private readonly longest: (Place | undefined)[];
  /** The linked-list elements that have been created for the search's current partial order. */
  private readonly places: Place[] = [];
  /** For each element of `places`, the length of the longest recorded order that contained it. */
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
   * Discards the elements beyond `length`. Call it after the search has backtracked to that length.
   */
  truncated(length: number): void {
    if (this.places.length <= length) return;
    this.places.length = length;
    this.recorded.length = length;
  }

  /** Returns the distinct prefixes, longest first. */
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
