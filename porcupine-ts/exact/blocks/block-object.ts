import type { Part } from '../../history/partition.ts';
import { NEVER } from '../../history/timeline.ts';
import type { Decision, Evidence } from '../../model/decision.ts';
import { type OperationText, OperationPhrases } from '../operation-phrases.ts';
import { Blocks } from './blocks.ts';
import { type BlockPhrases, explainConflict } from './explain-conflict.ts';
import { explainLostAppend } from './lost-append.ts';
import { placeBlocks } from './place-blocks.ts';

/**
 * The result when the operations cannot be grouped for ordering. It is either evidence that they
 * are not linearizable, or `not applicable` if this algorithm cannot decide them and the general
 * search must run.
 */
export type Problem = Evidence | 'not applicable';

/**
 * Base class for exact checkers that group an object's operations into blocks, and then order the
 * blocks. A block is a set of operations that must be contiguous in any linearization, such as a
 * write and the reads of its value. Each subclass does the grouping for one type of object, such as
 * a register.
 */
export abstract class BlockObject<E> implements BlockPhrases {
  readonly blocks: Blocks;
  readonly wording: OperationPhrases;
  protected readonly part: Part<unknown, unknown>;
  /** The effect of each operation on the object. */
  protected readonly effects: readonly E[];

  constructor(part: Part<unknown, unknown>, effects: readonly E[]) {
    this.part = part;
    this.effects = effects;
    this.blocks = new Blocks(part.timeline);
    this.wording = new OperationPhrases(part, (operation) => this.textOf(effects[operation]!));
  }

  abstract describeState(block: number): string;
  abstract describeInvariant(block: number): string;
  protected abstract textOf(effect: E): OperationText;

  /**
   * Returns the verdict, once a subclass has grouped the operations into blocks (operations that
   * must be adjacent in a linearization). The verdict is `ok` if the blocks can be ordered in time.
   *
   * @param problem - set if the grouping failed. Evidence gives the verdict `illegal`, and `not
   * applicable` makes this method return undefined.
   */
  decide(problem: Problem | undefined): Decision | undefined {
    if (problem === 'not applicable') return undefined;
    if (problem !== undefined) return { verdict: 'illegal', ...problem };
    const { timeline } = this.part;
    const placement = placeBlocks(timeline, this.blocks);
    if ('order' in placement) return { verdict: 'ok', order: placement.order };
    const { conflict, zones } = placement;
    const lost = explainLostAppend(timeline, conflict, zones, this);
    return { verdict: 'illegal', ...(lost ?? explainConflict(timeline, conflict, zones, this)) };
  }

  protected returned(operation: number): boolean {
    return this.part.timeline.returnAt[operation] !== NEVER;
  }
}
