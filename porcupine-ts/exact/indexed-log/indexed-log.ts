import type { Part } from '../../history/partition.ts';
import { EXACTLY, INITIAL_BLOCK, NONE, NOT_LEFT, REACHED } from '../blocks/blocks.ts';
import type { Evidence } from '../../model/decision.ts';
import { formatValue, type OperationText } from '../operation-phrases.ts';
import { fillHoles, type Hole } from './fill-holes.ts';
import { BlockObject } from '../blocks/block-object.ts';

/** The effect of an operation on a log. Indices start at 1. */
export type LogEffect =
  /** `index` is undefined if the append's result is unknown. */
  | { readonly kind: 'append'; readonly value: unknown; readonly index: number | undefined }
  /** `value` is null if there was no entry at the index. */
  | { readonly kind: 'get'; readonly value: unknown; readonly index: number }
  | { readonly kind: 'read'; readonly values: readonly unknown[] }
  /** An operation with no observable effect. */
  | { readonly kind: 'nothing' };

/** Derives a log's entries from the operations, and orders the operations by log index. */
export class IndexedLog extends BlockObject<LogEffect> {
  /** The index of the log's first entry in the user's numbering. It is used only in messages. */
  private readonly firstIndex: number;
  /** The minimum number of entries that the log must have reached, according to the results. */
  private length: number = 0;
  /** For each one-based log index, an operation whose result shows the value of that entry. */
  private revealedBy: Int32Array = new Int32Array(0);
  /** For each one-based log index, the append that wrote that entry. */
  private claimed: Int32Array = new Int32Array(0);
  private values: unknown[] = [];

  constructor(part: Part<unknown, unknown>, effects: readonly LogEffect[], firstIndex: number) {
    super(part, effects);
    this.firstIndex = firstIndex;
  }

  describeState(): string {
    return 'the log grew';
  }

  describeInvariant(): string {
    return 'a log only grows, and has no holes';
  }

  qualifies(): boolean {
    return this.effects.every((effect, operation) => {
      if (effect.kind !== 'append' && effect.kind !== 'get') return true;
      if (effect.index === undefined) return !this.returned(operation);
      return Number.isInteger(effect.index);
    });
  }

  /**
   * Determines the value at each log index. Returns evidence of a violation if two operations
   * report different values for one index.
   */
  findEntries(): Evidence | undefined {
    const { effects, wording } = this;
    let witness = NONE;
    let appends = 0;
    for (const [operation, effect] of effects.entries()) {
      if (effect.kind === 'append') appends++;
      if (!this.returned(operation)) continue;
      const { index, length } = reachOf(effect);
      if (index < 1) return this.explainIndexTooLow(operation);
      if (length > this.length) {
        this.length = length;
        witness = operation;
      }
    }
    if (this.length > appends) {
      const clientSawEntryAtHighIndex = wording.did(witness);
      return {
        kind: 'more entries than appends',
        reason:
          `${wording.keyPrefix}${clientSawEntryAtHighIndex}, ` +
          `but the history has only ${appends} ${appends === 1 ? 'append' : 'appends'}`,
        culprit: witness,
        operations: [witness],
      };
    }
    this.revealedBy = new Int32Array(this.length + 1).fill(NONE);
    this.claimed = new Int32Array(this.length + 1).fill(NONE);
    this.values = Array.from(this.claimed, () => undefined);
    for (const [operation, effect] of effects.entries()) {
      const problem = this.returned(operation) ? this.take(operation, effect) : undefined;
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  /** Orders all operations by the length that the log had when they took effect. */
  fillBlock(): Evidence | undefined {
    const { blocks, claimed } = this;
    const problem = this.claimHoles();
    if (problem !== undefined) return problem;
    for (let index = 1; index <= this.length; index++) {
      blocks.place(claimed[index]!, INITIAL_BLOCK, 2 * index - 1);
    }
    for (const [operation, effect] of this.effects.entries()) {
      if (!this.returned(operation) || effect.kind === 'append') continue;
      if (effect.kind === 'read') {
        blocks.place(operation, INITIAL_BLOCK, 2 * effect.values.length, EXACTLY);
      } else if (effect.kind === 'get' && effect.value !== null) {
        blocks.place(operation, INITIAL_BLOCK, 2 * effect.index, REACHED);
      } else if (effect.kind === 'get' && effect.index >= 1 && effect.index <= this.length) {
        blocks.place(operation, INITIAL_BLOCK, 2 * effect.index - 2, NOT_LEFT);
      } else blocks.release(operation);
    }
    return undefined;
  }

  private take(operation: number, effect: LogEffect): Evidence | undefined {
    switch (effect.kind) {
      case 'append':
        return (
          this.claim(operation, effect.index!) ??
          this.recordValue(operation, effect.index!, effect.value)
        );
      case 'get':
        if (effect.value === null) return undefined;
        return this.recordValue(operation, effect.index, effect.value);
      case 'read':
        return this.recordValues(operation, effect.values);
      case 'nothing':
        return undefined;
    }
  }

  private recordValues(operation: number, read: readonly unknown[]): Evidence | undefined {
    const { values, revealedBy } = this;
    for (let index = 1; index <= read.length; index++) {
      const value = read[index - 1];
      // For speed, skip a log entry whose value is already recorded. This loop runs once per entry
      // of every read, so it can run far more often than there are operations.
      if (values[index] === value && revealedBy[index] !== NONE) continue;
      const problem = this.recordValue(operation, index, value);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  private claim(operation: number, index: number): Evidence | undefined {
    const { claimed, wording } = this;
    const other = claimed[index]!;
    claimed[index] = operation;
    if (other === NONE) return undefined;
    const clientAppendedAtIndex = wording.did(other);
    const clientAppendedAtSameIndex = wording.did(operation);
    return {
      kind: 'two appends at one index',
      reason:
        `${wording.keyPrefix}${clientAppendedAtIndex}, and ${clientAppendedAtSameIndex}, ` +
        'but an index holds only one entry',
      culprit: operation,
      operations: [other, operation],
    };
  }

  private recordValue(operation: number, index: number, value: unknown): Evidence | undefined {
    const { revealedBy, values, wording } = this;
    const other = revealedBy[index]!;
    if (other === NONE) {
      revealedBy[index] = operation;
      values[index] = value;
      return undefined;
    }
    if (values[index] === value) return undefined;
    const clientSawOneValue = wording.did(other);
    const clientSawAnotherValue = wording.did(operation);
    const atIndex = this.at(index);
    return {
      kind: 'two values at one index',
      reason:
        `${wording.keyPrefix}${clientSawOneValue}, and ${clientSawAnotherValue}: the entry ` +
        `${atIndex} cannot be both ${formatValue(values[index])} and ${formatValue(value)}`,
      culprit: operation,
      operations: [other, operation],
    };
  }

  /** Assigns a pending append to each entry that must exist but that no completed append wrote. */
  private claimHoles(): Evidence | undefined {
    const { claimed, effects, revealedBy } = this;
    if (!claimed.subarray(1).includes(NONE)) return undefined;
    const { callAt } = this.part.timeline;
    const fillers = effects.flatMap((effect, operation) =>
      effect.kind === 'append' && !this.returned(operation)
        ? [{ operation, value: effect.value, callAt: callAt[operation]! }]
        : [],
    );
    const first = this.firstBeyond();
    const holes: Hole[] = [];
    for (let index = 1; index <= this.length; index++) {
      if (claimed[index] !== NONE) continue;
      const found = revealedBy[index] === NONE ? undefined : { value: this.values[index] };
      holes.push({ index, found, deadline: this.part.timeline.returnAt[first[index]!]! });
    }
    const filled = fillHoles(holes, fillers);
    if ('empty' in filled)
      return this.explainUnfilledIndex(filled.empty, first[filled.empty.index]!);
    for (const [nth, { index }] of holes.entries()) claimed[index] = filled[nth]!;
    return undefined;
  }

  /**
   * For each log index i, returns the earliest-returning operation whose result proves that the log
   * had at least i entries.
   */
  private firstBeyond(): Int32Array {
    const { returnAt } = this.part.timeline;
    const first = new Int32Array(this.length + 1).fill(NONE);
    for (const [operation, effect] of this.effects.entries()) {
      if (!this.returned(operation)) continue;
      const { length } = reachOf(effect);
      const other = first[length]!;
      if (other === NONE || returnAt[operation]! < returnAt[other]!) first[length] = operation;
    }
    for (let index = this.length - 1; index >= 0; index--) {
      const here = first[index]!;
      const beyond = first[index + 1]!;
      if (here === NONE || returnAt[beyond]! < returnAt[here]!) first[index] = beyond;
    }
    return first;
  }

  private explainUnfilledIndex({ index, found }: Hole, first: number): Evidence {
    const { wording } = this;
    const revealedBy = this.revealedBy[index]!;
    const entry = found === undefined ? 'an entry' : formatValue(found.value);
    const clientSawLogReachIndex = `${wording.did(first)} (${wording.returnedAt(first)})`;
    const atIndex = this.at(index);
    return {
      kind: 'entry that nobody appended',
      reason:
        `${wording.keyPrefix}${clientSawLogReachIndex}, so the log had ${entry} ${atIndex}, ` +
        'but no append that was called by then can have written it',
      culprit: first,
      operations: revealedBy === NONE || revealedBy === first ? [first] : [revealedBy, first],
    };
  }

  private explainIndexTooLow(operation: number): Evidence {
    const { keyPrefix } = this.wording;
    const clientUsedLowIndex = this.wording.did(operation);
    return {
      kind: 'entry before the first',
      reason: `${keyPrefix}${clientUsedLowIndex}, but the log starts at a higher index`,
      culprit: operation,
      operations: [operation],
    };
  }

  protected textOf(effect: LogEffect): OperationText {
    switch (effect.kind) {
      case 'append': {
        const at = effect.index === undefined ? '' : ` ${this.at(effect.index)}`;
        return {
          did: 'appended',
          done: 'appended',
          what: formatValue(effect.value) + at,
          changes: true,
        };
      }
      case 'get': {
        const what = effect.value === null ? 'nothing' : formatValue(effect.value);
        return {
          did: 'found',
          done: 'found',
          what: `${what} ${this.at(effect.index)}`,
          changes: false,
        };
      }
      case 'read':
        return { did: 'read', done: 'read', what: formatValue(effect.values), changes: false };
      case 'nothing':
        return { did: 'read', done: 'read', what: 'an unknown value', changes: false };
    }
  }

  private at(index: number): string {
    return `at index ${index - 1 + this.firstIndex}`;
  }
}

/**
 * Returns the minimum log length that an operation's result implies, and the index that the
 * operation refers to (1 if it refers to none).
 */
function reachOf(effect: LogEffect): { readonly length: number; readonly index: number } {
  if (effect.kind === 'read') return { length: effect.values.length, index: 1 };
  if (effect.kind === 'append') return { length: effect.index!, index: effect.index! };
  if (effect.kind === 'nothing' || effect.value === null) return { length: 0, index: 1 };
  return { length: effect.index, index: effect.index };
}
