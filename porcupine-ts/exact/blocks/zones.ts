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
   * For each group of operations, the one that returned first. {@link NONE} for the group of the
   * initial state, which starts before any operation.
   */
  readonly returnsFirst: Int32Array;
  /** For each group of operations, the one that was called last. {@link NONE} if there is none. */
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

  /** Returns true if the group with index `block` has no operations. */
  isEmpty(block: number): boolean {
    return this.calledLast[block] === NONE;
  }

  /**
   * Returns the time of the first return in a group of operations, or -1 for the group of the
   * initial state.
   */
  firstReturn(block: number): number {
    const first = this.returnsFirst[block]!;
    return first === NONE ? -1 : this.timeline.returnAt[first]!;
  }

  /** Returns the time of the last call in a group of operations, or -1 if the group is empty. */
  lastCall(block: number): number {
    const last = this.calledLast[block]!;
    return last === NONE ? -1 : this.timeline.callAt[last]!;
  }

  /**
   * Returns true if one operation of a group returned before another was called. The group then
   * cannot take effect at one instant, and lasts at least from its first return to its last call.
   */
  isForward(block: number): boolean {
    return this.firstReturn(block) < this.lastCall(block);
  }
}
