// Explains why blocks of operations cannot be ordered. A block is a set of operations that must be
// contiguous in any linearization, such as a write and the reads of its value.

import type { Timeline } from '../../history/timeline.ts';
import type { Evidence } from '../../model/decision.ts';
import type { OperationPhrases } from '../operation-phrases.ts';
import { NONE } from './blocks.ts';
import type { Conflict } from './place-blocks.ts';
import type { Zones } from './zones.ts';

/**
 * The phrases that each type of object, such as a register, provides to explain why its blocks
 * (groups of operations that must be adjacent) cannot be ordered.
 */
export interface BlockPhrases {
  readonly wording: OperationPhrases;
  /**
   * Describes the state that a group of adjacent operations (`block`) requires, for example `the
   * register must have held "a"`.
   */
  describeState(block: number): string;
  /**
   * Explains why the object cannot return to the state that a group of operations (`block`)
   * requires, once it has left that state, for example `"a" was written only once`.
   */
  describeInvariant(block: number): string;
  /** Returns a read whose result shows the order of all writes in a group, or NONE if none does. */
  witness?(block: number): number;
  isAppend?(operation: number): boolean;
}

/** Explains in words why the operations cannot be ordered. */
export function explainConflict(
  timeline: Timeline,
  conflict: Conflict,
  zones: Zones,
  phrases: BlockPhrases,
): Evidence {
  if (conflict.kind === 'order') return explainOrder(conflict, phrases);
  const { held, other } = conflict;
  if (conflict.kind === 'overlap') return explainOverlap(held, other, zones, phrases);
  return explainInside(timeline, held, other, zones, phrases);
}

function explainOrder(
  { block, earlier, later }: Extract<Conflict, { kind: 'order' }>,
  phrases: BlockPhrases,
): Evidence {
  const { wording } = phrases;
  const bothChange = wording.changes(earlier) && wording.changes(later);
  const witness = bothChange ? (phrases.witness?.(block) ?? NONE) : NONE;
  const why =
    witness === NONE
      ? `, although ${phrases.describeInvariant(block)}`
      : `, but ${wording.did(witness)}, which shows the opposite order`;
  return {
    kind: orderKind(wording.changes(earlier), wording.changes(later)),
    reason:
      `${wording.where}${wording.hadDone(later)} (${wording.return(later)}) before ` +
      `${wording.did(earlier)} (${wording.call(earlier)})${why}`,
    culprit: earlier,
    operations: withoutNone([later, earlier, witness]),
  };
}

/**
 * Returns the violation kind for two operations that ran in the opposite order to the one that
 * their results require.
 */
function orderKind(earlierChanges: boolean, laterChanges: boolean): string {
  if (earlierChanges) return laterChanges ? 'effects out of order' : 'effect seen before its cause';
  return laterChanges ? 'old state read after a change' : 'old state read after a newer one';
}

function explainOverlap(
  held: number,
  other: number,
  zones: Zones,
  phrases: BlockPhrases,
): Evidence {
  const { wording } = phrases;
  return {
    kind: 'two states at one time',
    reason:
      `${wording.where}${describeInterval(held, zones, phrases)}. But ` +
      `${describeInterval(other, zones, phrases)}. ` +
      `These intervals overlap, and ${phrases.describeInvariant(held)}`,
    culprit: zones.calledLast[held]!,
    operations: withoutNone([...endsOf(held, zones), ...endsOf(other, zones)]),
  };
}

function explainInside(
  { callAt, returnAt }: Timeline,
  held: number,
  other: number,
  zones: Zones,
  phrases: BlockPhrases,
): Evidence {
  const { wording } = phrases;
  const opened = zones.calledLast[other]!;
  const closed = zones.returnsFirst[other]!;
  // If one operation was both called and completed during the interval in which the object had to
  // keep its state, name only that operation. This is easier to follow than naming two operations
  // that each overlap the interval.
  const alone =
    returnAt[opened]! < zones.lastCall(held)
      ? opened
      : callAt[closed]! > zones.firstReturn(held)
        ? closed
        : NONE;
  const conflictingEvent =
    alone === NONE
      ? `${phrases.describeState(other)} at some point between ${wording.callStamp(opened)} and ` +
        `${wording.returnStamp(closed)} (${wording.did(opened)}, and ${wording.did(closed)})`
      : `${wording.did(alone)} (${wording.call(alone)}, ${wording.return(alone)})`;
  return {
    kind: 'state read after it was replaced',
    reason:
      `${wording.where}${describeInterval(held, zones, phrases)}. ` +
      `But within that interval, ${conflictingEvent}, ` +
      `and ${phrases.describeInvariant(held)}`,
    culprit: zones.calledLast[held]!,
    operations: withoutNone([
      ...endsOf(held, zones),
      ...(alone === NONE ? [opened, closed] : [alone]),
    ]),
  };
}

/**
 * Describes the interval during which the state that a group of operations (`block`) requires must
 * have lasted, for example `the register must have held "a" from 10 to 50 (client 1 wrote "a", and
 * later client 2 read "a")`.
 */
function describeInterval(block: number, zones: Zones, phrases: BlockPhrases): string {
  const { wording } = phrases;
  const [first, last] = endsOf(block, zones);
  const start = first === NONE ? 'the start' : wording.returnStamp(first);
  const proof =
    first === NONE ? wording.did(last) : `${wording.did(first)}, and later ${wording.did(last)}`;
  return `${phrases.describeState(block)} from ${start} to ${wording.callStamp(last)} (${proof})`;
}

function endsOf(block: number, zones: Zones): readonly [number, number] {
  return [zones.returnsFirst[block]!, zones.calledLast[block]!];
}

function withoutNone(operations: readonly number[]): number[] {
  return [...new Set(operations)].filter((operation) => operation !== NONE);
}
