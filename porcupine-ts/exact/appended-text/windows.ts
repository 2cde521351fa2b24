import type { Timeline } from '../../history/timeline.ts';
import { NONE } from '../blocks/blocks.ts';

/**
 * An operation whose result shows the stored string: a get, or an append that returned the previous
 * string.
 */
export interface Reader {
  readonly operation: number;
  /** The length of the string that the operation observed. */
  readonly length: number;
  /** True if the operation is an append that returned the previous string, and false for a get. */
  readonly appends: boolean;
}

/**
 * Limits on when an append took effect. The append is identified by the offset at which its value
 * starts in the stored string.
 */
export interface Window {
  /**
   * The index of an operation that must have taken effect before the append that this window
   * describes, or NONE. The append cannot have returned before that operation was called.
   */
  readonly after: number;
  /**
   * The index of an operation that must have taken effect after the append that this window
   * describes. The append must have been called before that operation returned.
   */
  readonly before: number;
  /**
   * The index of an append whose own result proves that it is the one that this window describes,
   * or NONE. For example, an append that returned the previous string "ab" must have written at
   * offset 2.
   */
  readonly claimedBy: number;
}

/**
 * Derives time limits for each append from the reads of the string. For example, if one get
 * returned "a" and another returned "ab", then "b" was appended between those two gets. One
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
   * The appends are examined in the order in which their values appear in the string. Among the
   * operations that must precede the next append to be examined, this is the one called last.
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

  /**
   * Records that `operation` must take effect before all appends that `at` is asked about later.
   */
  add(operation: number): void {
    const { callAt } = this.timeline;
    if (this.calledLast === NONE || callAt[operation]! > callAt[this.calledLast]!) {
      this.calledLast = operation;
    }
  }
}
