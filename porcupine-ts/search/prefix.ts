import { Candidates } from './candidates.ts';
import { NEVER, type Timeline } from '../history/timeline.ts';
import { assignSlots } from './slots.ts';

/**
 * A partial linearization: the operations linearized so far, and those that could come next.
 *
 * The set of linearized operations is stored compactly as a number, `front`, and a bit mask. With
 * the operations sorted by return time, the first `front` are all linearized, and the next one is
 * not. Every other linearized operation must be concurrent with that next one, so the mask needs
 * only one bit per concurrent operation. Compare Wing & Gong 1993, and Lowe 2017, which keeps one
 * bit for every operation.
 */
export class Prefix {
  /**
   * With the operations sorted by return time (`Timeline.byReturn`), the index of the first one
   * that is not linearized yet.
   */
  front: number = 0;
  /** Number of operations linearized. */
  length: number = 0;
  /** Number of pending operations that are linearized. */
  pendingLength: number = 0;
  /**
   * Shows which of the operations in progress are linearized. Each such operation is assigned one
   * bit (its slot, see `Slots`), which is set if the operation is linearized.
   */
  readonly mask: Int32Array;
  /**
   * The number of words at the start of `mask` whose bits belong to completed operations. The
   * remaining words are for pending operations.
   */
  readonly returnedWords: number;
  readonly candidates: Candidates;

  private readonly timeline: Timeline;
  private readonly slotOf: Int32Array;
  /** Operations linearized, in order. */
  private readonly order: Int32Array;
  /** For each operation, 1 if it is linearized, and otherwise 0. */
  private readonly placed: Uint8Array;
  /**
   * For each operation in `order`, the value that the field `front` had before that operation was
   * linearized. Backtracking restores `front` from it.
   */
  private readonly frontBefore: Int32Array;

  constructor(timeline: Timeline) {
    this.timeline = timeline;
    const slots = assignSlots(timeline);
    this.slotOf = slots.of;
    this.mask = new Int32Array(slots.words);
    this.returnedWords = slots.returnedWords;
    this.candidates = new Candidates(timeline);
    this.order = new Int32Array(timeline.operationCount);
    this.placed = new Uint8Array(timeline.operationCount);
    this.frontBefore = new Int32Array(timeline.operationCount);
  }

  /** True if every completed operation is linearized. Pending ones need not be. */
  get complete(): boolean {
    return this.front === this.timeline.returnedCount;
  }

  /** Returns true if the operation is linearized. */
  has(operation: number): boolean {
    return this.placed[operation] === 1;
  }

  /** Returns true if the operation could be linearized next. */
  isCandidate(operation: number): boolean {
    if (this.placed[operation] === 1) return false;
    const { callAt, returnAt, byReturn } = this.timeline;
    return callAt[operation]! < returnAt[byReturn[this.front]!]!;
  }

  /** Returns the operation at a position in the order. */
  at(place: number): number {
    return this.order[place]!;
  }

  /** The operations linearized, in order. */
  toArray(): number[] {
    return Array.from(this.order.subarray(0, this.length));
  }

  /**
   * Appends an operation to the partial linearization. Real-time order must allow it to come next.
   */
  push(operation: number): void {
    const { byReturn, returnAt, returnedCount } = this.timeline;
    const slotOf = this.slotOf;
    this.order[this.length] = operation;
    this.frontBefore[this.length] = this.front;
    this.length++;
    this.placed[operation] = 1;
    if (returnAt[operation] === NEVER) this.pendingLength++;
    this.candidates.remove(operation);
    this.setSlot(slotOf[operation]!);
    while (this.front < returnedCount) {
      const slot = slotOf[byReturn[this.front]!]!;
      if (!this.hasSlot(slot)) break;
      // `front` now records that this operation is linearized, so its bit in the mask is no longer
      // needed. Clear the bit, because a later operation will reuse it.
      this.clearSlot(slot);
      this.front++;
    }
  }

  /** Removes operations from the end until `length` are left. */
  truncate(length: number): void {
    const { byReturn, returnAt } = this.timeline;
    const slotOf = this.slotOf;
    while (this.length > length) {
      this.length--;
      const operation = this.order[this.length]!;
      const frontBefore = this.frontBefore[this.length]!;
      while (this.front > frontBefore) {
        this.front--;
        this.setSlot(slotOf[byReturn[this.front]!]!);
      }
      this.clearSlot(slotOf[operation]!);
      this.placed[operation] = 0;
      if (returnAt[operation] === NEVER) this.pendingLength--;
      this.candidates.restore(operation);
    }
  }

  private hasSlot(slot: number): boolean {
    return ((this.mask[slot >>> 5]! >>> (slot & 31)) & 1) === 1;
  }

  private setSlot(slot: number): void {
    this.mask[slot >>> 5]! |= 1 << (slot & 31);
  }

  private clearSlot(slot: number): void {
    this.mask[slot >>> 5]! &= ~(1 << (slot & 31));
  }
}
