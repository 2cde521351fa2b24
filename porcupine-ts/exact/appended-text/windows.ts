import type { Timeline } from '../../history/timeline.ts';
import { NONE } from '../blocks/blocks.ts';

/** An operation that observed the string. */
export interface Reader {
  readonly operation: number;
  /** Length of the string that it observed. */
  readonly length: number;
  /** True if the operation is an append that returned the previous string, and false for a get. */
  readonly appends: boolean;
}

/** The time bounds on the append that extended the string at some offset. */
export interface Window {
  /**
   * An operation that took effect before the append, so the append cannot have returned before this
   * operation was called. NONE if there is no such operation.
   */
  readonly after: number;
  /**
   * An operation that took effect after the append, so the append must have been called before this
   * operation returned.
   */
  readonly before: number;
  /**
   * An append whose returned previous value ends exactly at the window's offset in the string. Its
   * own value must therefore start at that offset. NONE if there is no such append.
   */
  readonly claimedBy: number;
}

/**
 * Derives when each append must have happened from the operations that observed the string. One
 * instance covers the appends between one put and the next.
 */
export class Windows {
  private readonly timeline: Timeline;
  private readonly readers: readonly Reader[];
  /**
   * `readers` is sorted by the length of the string that each operation observed. `returnsFirst[i]`
   * is the operation that returned first among `readers[i]` and all later elements.
   */
  private readonly returnsFirst: Int32Array;
  private next: number = 0;
  /**
   * Of the operations that must take effect before the next append, the one that was called last.
   */
  private calledLast: number;

  /**
   * @param readers - the operations that observed the string, sorted by the length that they saw
   */
  constructor(timeline: Timeline, put: number, readers: readonly Reader[]) {
    this.timeline = timeline;
    this.readers = readers;
    this.calledLast = put;
    this.returnsFirst = new Int32Array(readers.length);
    let first = NONE;
    for (let nth = readers.length - 1; nth >= 0; nth--) {
      const { operation } = readers[nth]!;
      const { returnAt } = timeline;
      if (first === NONE || returnAt[operation]! < returnAt[first]!) first = operation;
      this.returnsFirst[nth] = first;
    }
  }

  /**
   * Returns the time bounds on the append whose value starts at offset `length`. The offset must
   * increase from one call to the next.
   */
  at(length: number): Window {
    let claimedBy = NONE;
    for (; this.next < this.readers.length; this.next++) {
      const reader = this.readers[this.next]!;
      if (reader.length > length) break;
      if (!reader.appends) this.add(reader.operation);
      else if (reader.length === length) claimedBy = reader.operation;
    }
    return { after: this.calledLast, before: this.returnsFirst[this.next]!, claimedBy };
  }

  /** Records that an operation takes effect before the next append. */
  add(operation: number): void {
    const { callAt } = this.timeline;
    if (this.calledLast === NONE || callAt[operation]! > callAt[this.calledLast]!) {
      this.calledLast = operation;
    }
  }
}
