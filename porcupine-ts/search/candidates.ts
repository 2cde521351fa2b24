import { NEVER, type Timeline } from '../history/timeline.ts';

/** Returned when there is no further operation that could be linearized next. */
export const NONE = -1;

/**
 * The operations that are not linearized yet, in two linked lists. The **candidates** are those
 * that could be linearized next, because no remaining operation returned before their call.
 *
 * One list holds the calls and returns of completed operations in time order, and its candidates
 * are the calls before its first return (Wing & Gong 1993, Lowe 2017). The other holds the calls of
 * pending operations. These are tried last, because most never took effect, and trying them first
 * would explore all their subsets before the obvious order.
 *
 * A removed entry keeps its links (Knuth's dancing links), so removals can be undone cheaply in
 * reverse order, and iteration can continue from an entry that was just removed.
 */
export class Candidates {
  private readonly operationCount: number;
  private readonly next: Int32Array;
  private readonly previous: Int32Array;
  /** For each operation, 1 if it is pending (never returned), and otherwise 0. */
  private readonly pending: Uint8Array;
  private readonly timeline: Timeline;
  private readonly returnedHead: number;
  private readonly pendingHead: number;

  constructor(timeline: Timeline) {
    const n = timeline.operationCount;
    this.operationCount = n;
    this.timeline = timeline;
    this.returnedHead = 2 * n;
    this.pendingHead = 2 * n + 1;
    this.next = new Int32Array(2 * n + 2);
    this.previous = new Int32Array(2 * n + 2);
    this.pending = Uint8Array.from(timeline.returnAt, (position) => (position === NEVER ? 1 : 0));
    this.build(timeline.entries);
  }

  /** Returns the first completed operation that could be linearized next, or {@link NONE}. */
  firstReturned(): number {
    return this.callOrNone(this.next[this.returnedHead]!);
  }

  /**
   * Iterates over the completed operations that could be linearized next. Returns the one after
   * `operation`, or {@link NONE}. This works even if `operation` has just been removed.
   */
  nextReturned(operation: number): number {
    return this.callOrNone(this.next[operation]!);
  }

  /**
   * Returns the first operation that could be linearized next. `front` is the index in
   * `Timeline.byReturn` of the earliest-returning operation that is not linearized yet.
   */
  first(front: number): number {
    const operation = this.firstReturned();
    return operation === NONE ? this.pendingFrom(this.pendingHead, front) : operation;
  }

  /**
   * Iterates over the operations that could be linearized next. Returns the one after `operation`,
   * or {@link NONE}.
   */
  after(operation: number, front: number): number {
    if (this.pending[operation] === 1) return this.pendingFrom(operation, front);
    const following = this.nextReturned(operation);
    return following === NONE ? this.pendingFrom(this.pendingHead, front) : following;
  }

  /** Removes an operation from the linked lists of remaining operations, once it is linearized. */
  remove(operation: number): void {
    // Unlink the operation's return before its call. The call keeps its `next` link so that
    // iteration can continue from it, and that link must not point to the removed return.
    if (this.pending[operation] === 0) this.unlink(this.operationCount + operation);
    this.unlink(operation);
  }

  /** Restores the most recently removed operation. */
  restore(operation: number): void {
    this.relink(operation);
    if (this.pending[operation] === 0) this.relink(this.operationCount + operation);
  }

  private build(entries: Int32Array): void {
    let lastReturned = this.returnedHead;
    let lastPending = this.pendingHead;
    for (const entry of entries) {
      if (entry < this.operationCount && this.pending[entry] === 1) {
        this.link(lastPending, entry);
        lastPending = entry;
      } else {
        this.link(lastReturned, entry);
        lastReturned = entry;
      }
    }
    this.link(lastReturned, this.returnedHead);
    this.link(lastPending, this.pendingHead);
  }

  private callOrNone(entry: number): number {
    return entry < this.operationCount ? entry : NONE;
  }

  /**
   * Returns the pending operation that follows `entry` in the linked list, if real-time order
   * allows it to be linearized next. That is so if it was called before the return of
   * `byReturn[front]`, the earliest-returning operation that is not linearized yet.
   */
  private pendingFrom(entry: number, front: number): number {
    const operation = this.next[entry]!;
    if (operation === this.pendingHead) return NONE;
    const { callAt, returnAt, byReturn } = this.timeline;
    return callAt[operation]! < returnAt[byReturn[front]!]! ? operation : NONE;
  }

  private link(from: number, to: number): void {
    this.next[from] = to;
    this.previous[to] = from;
  }

  private unlink(entry: number): void {
    this.link(this.previous[entry]!, this.next[entry]!);
  }

  private relink(entry: number): void {
    this.next[this.previous[entry]!] = entry;
    this.previous[this.next[entry]!] = entry;
  }
}
