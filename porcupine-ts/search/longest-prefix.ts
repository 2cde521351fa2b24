import type { Prefix } from './prefix.ts';

/**
 * Remembers the partial linearization that got furthest during a search.
 *
 * Whenever the search backtracks from a partial linearization, some operation cannot be included in
 * any extension of it. The earliest-returning such operation is called its **break**. The best
 * partial linearization is the one whose break returns latest. Among those, it is the one with the
 * most completed operations.
 *
 * This object is updated only when the search backtracks, and copies only the operations that
 * changed. It therefore costs nothing in a search that never backtracks.
 */
export class LongestPrefix {
  /**
   * The operation at which the best partial linearization gets stuck, as an index into the
   * operations sorted by return time. No extension of that linearization can include this
   * operation. It is -1 before the first call of {@link offer}.
   */
  break: number = -1;
  /**
   * With the operations sorted by return time, the index of the first one that the best partial
   * linearization does not contain.
   */
  front: number = 0;
  /** The ID (see `States`) of the model's state at the end of the best order found so far. */
  state: number = 0;
  private readonly operations: number[] = [];
  private returnedLength = 0;
  /**
   * The length of the common prefix of the search's current partial linearization and the best one
   * found so far. The operations in that prefix need not be copied again.
   */
  private shared = 0;

  /** The operations of the best partial linearization found so far, in order. */
  get order(): readonly number[] {
    return this.operations;
  }

  /**
   * Call this method before the search backtracks. It saves the search's current partial
   * linearization (`prefix`) if that is the best one so far.
   */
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

  /**
   * Call this method after the search has backtracked to a partial linearization of `length`
   * operations.
   */
  truncated(length: number): void {
    if (length < this.shared) this.shared = length;
  }
}
