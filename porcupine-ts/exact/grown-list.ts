import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';
import { INITIAL_BLOCK, NONE } from './blocks/blocks.ts';
import type { Decision, Evidence } from '../model/decision.ts';
import { formatValue, type OperationText } from './operation-phrases.ts';
import { BlockObject } from './blocks/block-object.ts';

/** The effect of an operation on an append-only list. */
export type ListEffect =
  | { readonly kind: 'append'; readonly value: unknown }
  | { readonly kind: 'read'; readonly values: readonly unknown[] }
  /** An operation with no observable effect. */
  | { readonly kind: 'nothing' };

/**
 * Decides a history of an initially empty, append-only list. The operations are grouped into
 * blocks, which are sets of operations that must be contiguous in any linearization (see
 * `placeBlocks`). Every list that was read must be a prefix of the longest one, so the first block
 * holds all reads and all appends whose element was read. Each other append forms a later block of
 * its own.
 *
 * Returns undefined if an element that was read could come from more than one append.
 *
 * A pending append is omitted unless its element was read. For n operations whose reads return m
 * elements in total, this function takes O(n log n + m) time.
 */
export function decideGrownList<I, O>(
  part: Part<I, O>,
  effectOf: (operation: Operation<I, O>) => ListEffect,
): Decision | undefined {
  const list = new GrownList(part, part.operations.map(effectOf));
  return list.decide(list.findDisagreement() ?? list.fillBlocks());
}

class GrownList extends BlockObject<ListEffect> {
  /** The read that returned the longest list. */
  private longest: number = NONE;

  constructor(part: Part<unknown, unknown>, effects: readonly ListEffect[]) {
    super(part, effects);
    for (const [operation, effect] of effects.entries()) {
      if (effect.kind !== 'read' || !this.returned(operation)) continue;
      if (this.longest === NONE || effect.values.length > this.elements.length) {
        this.longest = operation;
      }
    }
  }

  describeState(block: number): string {
    return block === INITIAL_BLOCK
      ? `the list must have been a prefix of ${formatValue(this.elements)}`
      : 'the list must have had an additional element';
  }

  describeInvariant(): string {
    return 'a list only grows';
  }

  witness(block: number): number {
    return block === INITIAL_BLOCK ? this.longest : NONE;
  }

  isAppend(operation: number): boolean {
    return this.effects[operation]!.kind === 'append';
  }

  /**
   * Finds two reads that disagree, such as [1, 2] and [1, 3]: neither list is a prefix of the
   * other.
   */
  findDisagreement(): Evidence | undefined {
    const { elements, longest, wording } = this;
    for (const [operation, effect] of this.effects.entries()) {
      if (effect.kind !== 'read' || !this.returned(operation)) continue;
      const { values } = effect;
      if (values === elements) continue;
      for (let place = 0; place < values.length; place++) {
        if (values[place] === elements[place]) continue;
        const clientReadOneList = wording.did(longest);
        const clientReadAnotherList = wording.did(operation);
        return {
          kind: 'lists that disagree',
          reason:
            `${wording.keyPrefix}${clientReadOneList}, and ${clientReadAnotherList}: ` +
            `neither is a prefix of the other, because element ${place + 1} is ` +
            `${formatValue(elements[place])} in the first and ` +
            `${formatValue(values[place])} in the second`,
          culprit: operation,
          operations: [longest, operation],
        };
      }
    }
    return undefined;
  }

  fillBlocks(): Evidence | 'not applicable' | undefined {
    const { blocks, effects } = this;
    const problem = this.placeAppends();
    if (problem !== undefined) return problem;
    for (const [operation, effect] of effects.entries()) {
      if (!this.returned(operation)) continue;
      if (effect.kind === 'nothing') blocks.release(operation);
      else if (effect.kind === 'read') {
        blocks.place(operation, INITIAL_BLOCK, 2 * effect.values.length);
      } else if (!blocks.has(operation)) blocks.place(operation, blocks.open(), 0);
    }
    return undefined;
  }

  /**
   * For each element of the longest list that was read, finds the append that wrote it. Requires
   * those appends to take effect in the order of the list.
   */
  private placeAppends(): Evidence | 'not applicable' | undefined {
    const { blocks, elements } = this;
    const appends = new Map<unknown, number>();
    const repeated = new Set<unknown>();
    for (const [operation, effect] of this.effects.entries()) {
      if (effect.kind !== 'append') continue;
      if (appends.has(effect.value)) repeated.add(effect.value);
      else appends.set(effect.value, operation);
    }
    for (const [place, element] of elements.entries()) {
      const append = appends.get(element);
      // A Map would match NaN, but the model compares with `===`, where NaN equals nothing.
      if (repeated.has(element) || Number.isNaN(element)) return 'not applicable';
      if (append === undefined) {
        return this.explainImpossibleRead(
          'element that nobody appended',
          place + 1,
          (clientReadList, value) =>
            `${clientReadList}, containing ${value}, which no client appended`,
        );
      }
      if (blocks.has(append)) {
        return this.explainImpossibleRead(
          'element read twice',
          place + 1,
          (clientReadList, value) =>
            `${clientReadList}, containing ${value} twice, although it was appended only once`,
        );
      }
      blocks.place(append, INITIAL_BLOCK, 2 * place + 1);
    }
    return undefined;
  }

  /** Explains why no read can have returned the first `length` elements of the longest list. */
  private explainImpossibleRead(
    kind: string,
    length: number,
    describe: (clientReadList: string, element: string) => string,
  ): Evidence {
    const { longest, wording } = this;
    const element = this.elements[length - 1];
    let reader = longest;
    let shortest = this.elements.length;
    for (const [operation, effect] of this.effects.entries()) {
      if (effect.kind !== 'read' || !this.returned(operation)) continue;
      if (effect.values.length < length || effect.values.length >= shortest) continue;
      reader = operation;
      shortest = effect.values.length;
    }
    return {
      kind,
      reason: wording.keyPrefix + describe(wording.did(reader), formatValue(element)),
      culprit: reader,
      operations: [reader],
    };
  }

  private get elements(): readonly unknown[] {
    const effect = this.effects[this.longest];
    return effect?.kind === 'read' ? effect.values : [];
  }

  protected textOf(effect: ListEffect): OperationText {
    if (effect.kind === 'append') {
      return { did: 'appended', done: 'appended', what: formatValue(effect.value), changes: true };
    }
    const what = effect.kind === 'read' ? formatValue(effect.values) : 'nothing';
    return { did: 'read', done: 'read', what, changes: false };
  }
}
