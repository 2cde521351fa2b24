import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';
import { INITIAL_BLOCK } from './blocks/blocks.ts';
import type { Decision, Evidence } from '../model/decision.ts';
import { formatValue, type OperationText } from './operation-phrases.ts';
import { BlockObject } from './blocks/block-object.ts';

/** The effect of an operation on a register. */
export type ValueEffect =
  | { readonly kind: 'read' | 'write'; readonly value: unknown }
  /**
   * A compare-and-set, which changes the value from `from` to `to`. `held` is true if it succeeded,
   * false if it failed, and undefined if the result is unknown.
   */
  | {
      readonly kind: 'cas';
      readonly from: unknown;
      readonly to: unknown;
      readonly held: boolean | undefined;
    }
  /** An operation with no observable effect. */
  | { readonly kind: 'nothing' };

/**
 * Decides a register history in which each value is written only once. The operations are grouped
 * into blocks, which are sets of operations that must be contiguous in any linearization (see
 * `placeBlocks`). A write and its reads form one block, and a successful compare-and-set joins the
 * blocks of its old and new values.
 *
 * Returns undefined if a value that was read has several possible writers (the initial value counts
 * as one), or if a failed or unknown compare-and-set expected a value that the register may have
 * held.
 *
 * A pending operation is omitted unless its value was read. This is safe, because nothing observes
 * the register between that operation and the next write.
 */
export function decideUniqueValues<I, O>(
  part: Part<I, O>,
  initial: unknown,
  effectOf: (operation: Operation<I, O>) => ValueEffect,
): Decision | undefined {
  const register = new UniqueValues(part, initial, part.operations.map(effectOf));
  return register.decide(register.findWriters() ?? register.fillBlocks());
}

class UniqueValues extends BlockObject<ValueEffect> {
  private readonly initial: unknown;
  /** For each value, the first operation that may have written it. */
  private readonly writers = new Map<unknown, number>();
  /** The values that several operations may have written. */
  private readonly repeated = new Set<unknown>();
  /** Maps each value that the register must have held to an operation that observed it. */
  private readonly found = new Map<unknown, number>();
  /** For each value, the compare-and-set that replaced it. */
  private readonly replacedBy = new Map<unknown, number>();
  /**
   * For each block, the value that its first write wrote. A block is a write together with the
   * reads and compare-and-sets that depend on its value.
   */
  private readonly firstValues: unknown[];

  constructor(part: Part<unknown, unknown>, initial: unknown, effects: readonly ValueEffect[]) {
    super(part, effects);
    this.initial = initial;
    this.firstValues = [initial];
  }

  describeState(block: number): string {
    return `the register must have held ${formatValue(this.firstValues[block])}`;
  }

  describeInvariant(block: number): string {
    const overwrittenValue = formatValue(this.firstValues[block]);
    return block === INITIAL_BLOCK
      ? `no client wrote ${overwrittenValue} back`
      : `${overwrittenValue} was written only once`;
  }

  /**
   * Finds the write of each value that an operation observed. Returns evidence of a violation if a
   * value has no write, and `not applicable` if it has several.
   */
  findWriters(): Evidence | 'not applicable' | undefined {
    const { effects, writers, repeated, found } = this;
    for (const [operation, effect] of effects.entries()) {
      const value = writtenValueOf(effect);
      if (value === undefined) continue;
      if (writers.has(value.written)) repeated.add(value.written);
      else writers.set(value.written, operation);
    }
    for (const [operation, effect] of effects.entries()) {
      const value = expectedValueOf(effect);
      if (value === undefined || !this.returned(operation)) continue;
      // A Map would match NaN, but the model compares with `===`, where NaN equals nothing.
      if (Number.isNaN(value.found)) return 'not applicable';
      found.set(value.found, found.get(value.found) ?? operation);
    }
    // Iterating over a Map also visits the entries that the loop body adds to `found`.
    for (const [value, finder] of found) {
      const writer = writers.get(value);
      if (value === this.initial ? writer !== undefined : repeated.has(value))
        return 'not applicable';
      if (value === this.initial) continue;
      if (writer === undefined) return this.explainUnwrittenValue(value, finder);
      const effect = effects[writer]!;
      // The value that this compare-and-set writes was observed, so it must have succeeded, even if
      // its result is unknown.
      if (effect.kind === 'cas' && !found.has(effect.from)) found.set(effect.from, writer);
    }
    const looks = (effect: ValueEffect, operation: number): boolean =>
      this.returned(operation) && this.mayConstrain(effect);
    return effects.some(looks) ? 'not applicable' : undefined;
  }

  /**
   * Returns true for a compare-and-set that failed, or may have failed, although the register held
   * the expected value at some point in the history. Such a failure is legal only while the
   * register holds another value. This algorithm cannot choose such a time, so the general search
   * is needed.
   */
  private mayConstrain(effect: ValueEffect): boolean {
    if (effect.kind !== 'cas' || effect.held === true) return false;
    if (effect.held === undefined && this.found.has(effect.to)) return false;
    return this.writers.has(effect.from) || effect.from === this.initial;
  }

  /**
   * Groups each write with the reads and compare-and-sets that depend on its value. Returns
   * evidence of a violation if two compare-and-sets replaced the same value, or if some form a
   * cycle.
   */
  fillBlocks(): Evidence | undefined {
    const { effects, blocks, found } = this;
    const readers = new Map<unknown, number[]>();
    for (const [operation, effect] of effects.entries()) {
      if (effect.kind === 'read') {
        if (!this.returned(operation)) continue;
        const others = readers.get(effect.value);
        if (others === undefined) readers.set(effect.value, [operation]);
        else others.push(operation);
      } else if (this.succeeded(effect, operation)) {
        const other = this.replacedBy.get(effect.from);
        if (other !== undefined) return this.explainDoubleReplacement(other, operation);
        this.replacedBy.set(effect.from, operation);
      } else if (effect.kind !== 'write' && this.returned(operation)) blocks.release(operation);
    }
    this.fillFrom(this.initial, INITIAL_BLOCK, 0, readers);
    for (const [operation, effect] of effects.entries()) {
      if (effect.kind !== 'write') continue;
      if (!this.returned(operation) && !found.has(effect.value)) continue;
      const block = blocks.open();
      this.firstValues[block] = effect.value;
      blocks.place(operation, block, 0);
      if (found.has(effect.value)) this.fillFrom(effect.value, block, 1, readers);
    }
    const cycle = [...this.replacedBy.values()].find((operation) => !blocks.has(operation));
    return cycle === undefined ? undefined : this.explainCycle(cycle);
  }

  /**
   * Follows a chain of compare-and-sets that starts at the value `first`. Adds to `block` the reads
   * of `first`, then the compare-and-set that replaced `first`, then the reads of the new value,
   * and so on. A block is a group of operations that must be adjacent in a linearization.
   */
  private fillFrom(
    first: unknown,
    block: number,
    firstRank: number,
    readers: ReadonlyMap<unknown, readonly number[]>,
  ): void {
    let value = first;
    for (let rank = firstRank; ; rank += 2) {
      for (const reader of readers.get(value) ?? []) this.blocks.place(reader, block, rank);
      const next = this.replacedBy.get(value);
      if (next === undefined) return;
      this.blocks.place(next, block, rank + 1);
      value = (this.effects[next] as { to: unknown }).to;
    }
  }

  private succeeded(
    effect: ValueEffect,
    operation: number,
  ): effect is Extract<ValueEffect, { kind: 'cas' }> {
    if (effect.kind !== 'cas') return false;
    return (
      (effect.held === true && this.returned(operation)) ||
      (effect.held === undefined && this.found.has(effect.to))
    );
  }

  private explainUnwrittenValue(value: unknown, finder: number): Evidence {
    const { wording } = this;
    const clientObservedValue = wording.did(finder);
    const explanation =
      this.effects[finder]!.kind === 'read'
        ? `${clientObservedValue}, which no client wrote`
        : `${clientObservedValue}, but no client wrote ${formatValue(value)}`;
    return {
      kind: 'value that nobody wrote',
      reason: wording.keyPrefix + explanation,
      culprit: finder,
      operations: [finder],
    };
  }

  private explainDoubleReplacement(first: number, second: number): Evidence {
    const { wording } = this;
    const { from } = this.effects[first] as { from: unknown };
    const writer = this.writers.get(from);
    const replacedValue = formatValue(from);
    const valueHeldOnlyOnce =
      writer === undefined
        ? `no client wrote ${replacedValue} back`
        : `${replacedValue} was written only once`;
    return {
      kind: 'value replaced twice',
      reason:
        `${wording.keyPrefix}${wording.did(first)}, and ${wording.did(second)}, ` +
        `but ${valueHeldOnlyOnce}`,
      culprit: second,
      operations: [...(writer === undefined ? [] : [writer]), first, second],
    };
  }

  private explainCycle(start: number): Evidence {
    const cycle = [start];
    // These compare-and-sets form a cycle, such as 1 to 2 and 2 to 1. Collect the cycle by moving
    // from each one to the writer of the value that it expected. Each value was written once and
    // replaced once, so this walk leads back to `start`.
    for (;;) {
      const { from } = this.effects[cycle.at(-1)!] as { from: unknown };
      const before = this.writers.get(from)!;
      if (before === start) break;
      cycle.push(before);
    }
    const compareAndSets = cycle.map((each) => this.wording.did(each)).join('; ');
    return {
      kind: 'values that come from each other',
      reason:
        `${this.wording.keyPrefix}${compareAndSets}: ` +
        'each compare-and-set expects the value that another one writes, so none can be first',
      culprit: start,
      operations: cycle,
    };
  }

  protected textOf(effect: ValueEffect): OperationText {
    return textOfValue(effect);
  }
}

/** Returns the phrases that describe a register operation. */
export function textOfValue(effect: ValueEffect): OperationText {
  switch (effect.kind) {
    case 'write':
      return { did: 'wrote', done: 'written', what: formatValue(effect.value), changes: true };
    case 'read':
      return { did: 'read', done: 'read', what: formatValue(effect.value), changes: false };
    case 'cas': {
      const what = `${formatValue(effect.from)} to ${formatValue(effect.to)}`;
      return { did: 'changed', done: 'changed', what, changes: true };
    }
    case 'nothing':
      return { did: 'did', done: 'done', what: 'nothing', changes: false };
  }
}

/**
 * Returns the value that an operation writes if it takes effect, or undefined if it writes nothing.
 */
export function writtenValueOf(effect: ValueEffect): { readonly written: unknown } | undefined {
  if (effect.kind === 'write') return { written: effect.value };
  if (effect.kind !== 'cas' || effect.held === false) return undefined;
  return { written: effect.to };
}

/** Returns the value that the register must have held to produce the operation's result. */
export function expectedValueOf(effect: ValueEffect): { readonly found: unknown } | undefined {
  if (effect.kind === 'read') return { found: effect.value };
  return effect.kind === 'cas' && effect.held === true ? { found: effect.from } : undefined;
}
