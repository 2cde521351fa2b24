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
   * Describes the state that the object must have had while the operations of `block` took effect,
   * for example `the register must have held "a"`. A block is a group of operations that must be
   * adjacent in a linearization, such as a write and its reads.
   */
  describeState(block: number): string;
  /**
   * Explains why the object cannot return to an earlier state, for example `"a" was written only
   * once`. `block` identifies the group of operations that produced or observed that state.
   */
  describeInvariant(block: number): string;
  /**
   * Returns the index of a read whose result shows the order of the writes in `block`, such as a
   * read of a whole list. Returns NONE if there is no such read. A block is a group of operations
   * that must be adjacent in a linearization.
   */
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
  const contradiction =
    witness === NONE
      ? `, although ${phrases.describeInvariant(block)}`
      : describeOppositeOrder(wording.did(witness));
  return {
    kind: orderKind(wording.changes(earlier), wording.changes(later)),
    reason:
      `${wording.keyPrefix}${wording.hadDone(later)} (${wording.returnedAt(later)}) before ` +
      `${wording.did(earlier)} (${wording.calledAt(earlier)})${contradiction}`,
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

function describeOppositeOrder(clientReadBothWrites: string): string {
  return `, but ${clientReadBothWrites}, which shows the opposite order`;
}

function explainOverlap(
  held: number,
  other: number,
  zones: Zones,
  phrases: BlockPhrases,
): Evidence {
  const { wording } = phrases;
  const objectHeldOneState = describeInterval(held, zones, phrases);
  const objectHeldAnotherState = describeInterval(other, zones, phrases);
  const stateCannotRecur = phrases.describeInvariant(held);
  return {
    kind: 'two states at one time',
    reason:
      `${wording.keyPrefix}${objectHeldOneState}. But ${objectHeldAnotherState}. ` +
      `These intervals overlap, and ${stateCannotRecur}`,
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
  // The violation is that the object had to keep one state throughout an interval, but other
  // operations changed the state during that interval. If one of those operations ran entirely
  // inside the interval, mention only that one, which is easier to follow than mentioning two.
  const alone =
    returnAt[opened]! < zones.lastCall(held)
      ? opened
      : callAt[closed]! > zones.firstReturn(held)
        ? closed
        : NONE;
  const objectHeldOneState = describeInterval(held, zones, phrases);
  const objectHeldAnotherState = phrases.describeState(other);
  const [startTime, endTime] = [wording.callStamp(opened), wording.returnStamp(closed)];
  const operationsThatProveIt = `${wording.did(opened)}, and ${wording.did(closed)}`;
  const stateChanged =
    alone === NONE
      ? `${objectHeldAnotherState} at some point between time ${startTime} and time ${endTime} ` +
        `(${operationsThatProveIt})`
      : `${wording.did(alone)} (${wording.calledAt(alone)}, ${wording.returnedAt(alone)})`;
  const stateCannotRecur = phrases.describeInvariant(held);
  return {
    kind: 'state read after it was replaced',
    reason:
      `${wording.keyPrefix}${objectHeldOneState}. ` +
      `But within that interval, ${stateChanged}, and ${stateCannotRecur}`,
    culprit: zones.calledLast[held]!,
    operations: withoutNone([
      ...endsOf(held, zones),
      ...(alone === NONE ? [opened, closed] : [alone]),
    ]),
  };
}

/**
 * Describes a state of the object and the interval for which it must have lasted, for example `the
 * register must have held "a" from time 10 to time 50 (client 1 wrote "a", and later client 2 read
 * "a")`. `block` identifies the group of operations that produced or observed the state.
 */
function describeInterval(block: number, zones: Zones, phrases: BlockPhrases): string {
  const { wording } = phrases;
  const [first, last] = endsOf(block, zones);
  const start = first === NONE ? 'the start' : `time ${wording.returnStamp(first)}`;
  const end = `time ${wording.callStamp(last)}`;
  const proof =
    first === NONE ? wording.did(last) : `${wording.did(first)}, and later ${wording.did(last)}`;
  return `${phrases.describeState(block)} from ${start} to ${end} (${proof})`;
}

function endsOf(block: number, zones: Zones): readonly [number, number] {
  return [zones.returnsFirst[block]!, zones.calledLast[block]!];
}

function withoutNone(operations: readonly number[]): number[] {
  return [...new Set(operations)].filter((operation) => operation !== NONE);
}
