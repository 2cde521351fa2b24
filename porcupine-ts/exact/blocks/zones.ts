import type { Timeline } from '../../history/timeline.ts';
import { type Blocks, INITIAL_BLOCK, NONE } from './blocks.ts';

/**
 * The earliest return and the latest call among the operations of each block, which is a group of
 * operations that must be adjacent in a linearization. The interval between the two is called the
 * block's zone. `placeBlocks` uses it to decide when the block can take effect.
 */
export class Zones {
  readonly count: number;
  /**
   * For each block (a group of operations such as a write and its reads), the operation that
   * returned first. {@link NONE} for the block that reads the initial state, because that state
   * exists before any operation.
   */
  readonly returnsFirst: Int32Array;
  /**
   * For each block (a group of operations such as a write and its reads), the operation that was
   * called last. {@link NONE} if the block is empty.
   */
  readonly calledLast: Int32Array;
  private readonly timeline: Timeline;

  constructor(timeline: Timeline, { count, of }: Blocks) {
    this.count = count;
    this.timeline = timeline;
    this.returnsFirst = new Int32Array(count).fill(NONE);
    this.calledLast = new Int32Array(count).fill(NONE);
    const { callAt, returnAt } = timeline;
    for (let operation = 0; operation < of.length; operation++) {
      const block = of[operation]!;
      if (block === NONE) continue;
      const last = this.calledLast[block]!;
      if (last === NONE || callAt[operation]! > callAt[last]!) this.calledLast[block] = operation;
      if (block === INITIAL_BLOCK) continue;
      const first = this.returnsFirst[block]!;
      if (first === NONE || returnAt[operation]! < returnAt[first]!) {
        this.returnsFirst[block] = operation;
      }
    }
  }

  /** Returns true if no operation has been assigned to the group of operations numbered `block`. */
  isEmpty(block: number): boolean {
    return this.calledLast[block] === NONE;
  }

  /**
   * Returns the time of the earliest return in a block, which is a group of operations such as a
   * write and its reads. Returns -1 for the block that reads the initial state, because that state
   * exists before any operation.
   */
  firstReturn(block: number): number {
    const first = this.returnsFirst[block]!;
    return first === NONE ? -1 : this.timeline.returnAt[first]!;
  }

  /**
   * Returns the time of the latest call in a block, which is a group of operations such as a write
   * and its reads. Returns -1 if the block is empty.
   */
  lastCall(block: number): number {
    const last = this.calledLast[block]!;
    return last === NONE ? -1 : this.timeline.callAt[last]!;
  }

  /**
   * Returns true if one operation of a block returned before another was called. A block is a group
   * of operations such as a write and its reads. If the result is true, the block cannot take
   * effect at one instant, and lasts at least from its first return to its last call.
   */
  isForward(block: number): boolean {
    return this.firstReturn(block) < this.lastCall(block);
  }
}
