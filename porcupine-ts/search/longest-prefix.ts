import type { Prefix } from './prefix.ts';

/**
 * Remembers the partial linearization (prefix) that got furthest during a search.
 *
 * Each abandoned prefix has a **break**: the first operation, counted in return order, that no
 * extension of the prefix can include. The best prefix has the latest break, and then the most
 * completed operations.
 *
 * It is only updated when the search backtracks, and copies only what changed, so a search that
 * never backtracks pays nothing.
 */
export class LongestPrefix {
  /**
   * The index in `Timeline.byReturn` of the first operation that no extension of the prefix can
   * include. It is -1 before the first {@link offer}.
   */
  break: number = -1;
  /**
   * The length of the longest prefix of `Timeline.byReturn` (the operations sorted by return time)
   * whose operations are all in the best order found so far.
   */
  front: number = 0;
  /** The ID (see `States`) of the model's state at the end of the best order found so far. */
  state: number = 0;
  private readonly operations: number[] = [];
  private returnedLength = 0;
  /**
   * The number of leading operations that the search's current order shares with the best order
   * found so far. They need not be copied again.
   */
  private shared = 0;

  /** The operations in the order of the linearization. */
  get order(): readonly number[] {
    return this.operations;
  }

  /** Called when the search backtracks. Remembers the prefix if it is the best so far. */
  offer(prefix: Prefix, state: number, breakAt: number): void {
    const returnedLength = prefix.length - prefix.pendingLength;
    const further =
      breakAt > this.break || (breakAt === this.break && returnedLength > this.returnedLength);
    if (!further) return;
    this.break = breakAt;
    this.front = prefix.front;
    this.state = state;
    this.returnedLength = returnedLength;
    this.operations.length = this.shared;
    for (let place = this.shared; place < prefix.length; place++) {
      this.operations.push(prefix.at(place));
    }
    this.shared = prefix.length;
  }

  /** Called when the search has shortened its prefix to `length` operations. */
  truncated(length: number): void {
    if (length < this.shared) this.shared = length;
  }
}
