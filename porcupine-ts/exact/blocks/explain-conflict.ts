import type { Timeline } from '../../history/timeline.ts';
import type { Evidence } from '../../model/decision.ts';
import type { OperationPhrases } from '../operation-phrases.ts';
import { NONE } from './blocks.ts';
import type { Conflict } from './place-blocks.ts';
import type { Zones } from './zones.ts';

/** The phrases that an object type provides for explaining a conflict between blocks. */
export interface BlockPhrases {
  readonly words: OperationPhrases;
  /** Describes the state during a block, for example `the register held "a"`. */
  held(block: number): string;
  /** Explains why the block's state cannot recur, for example `"a" was written once`. */
  law(block: number): string;
  /** Returns an operation that observed all of the block's changes in order, if there is one. */
  witness?(block: number): number;
  isAppend?(operation: number): boolean;
}

/** Turns a conflict into a readable explanation. */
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
  const { words } = phrases;
  const bothChange = words.changes(earlier) && words.changes(later);
  const witness = bothChange ? (phrases.witness?.(block) ?? NONE) : NONE;
  const why = witness === NONE ? phrases.law(block) : `but ${words.did(witness)}`;
  return {
    kind: orderKind(words.changes(earlier), words.changes(later)),
    reason:
      `${words.where}${words.hadDone(later)} (${words.return(later)}) before ` +
      `${words.did(earlier)} (${words.call(earlier)}); ${why}`,
    culprit: earlier,
    operations: known([later, earlier, witness]),
  };
}

/** Returns the violation kind for two operations whose real-time order contradicts their ranks. */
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
  const { words } = phrases;
  return {
    kind: 'two states at one time',
    reason:
      `${words.where}${during(held, zones, phrases)}, and ${during(other, zones, phrases)}; ` +
      phrases.law(held),
    culprit: zones.calledLast[held]!,
    operations: known([...endsOf(held, zones), ...endsOf(other, zones)]),
  };
}

function explainInside(
  { callAt, returnAt }: Timeline,
  held: number,
  other: number,
  zones: Zones,
  phrases: BlockPhrases,
): Evidence {
  const { words } = phrases;
  const opened = zones.calledLast[other]!;
  const closed = zones.returnsFirst[other]!;
  // Prefer naming one operation that lies wholly inside, which is clearer than two that overlap.
  const alone =
    returnAt[opened]! < zones.lastCall(held)
      ? opened
      : callAt[closed]! > zones.firstReturn(held)
        ? closed
        : NONE;
  const between =
    alone === NONE
      ? `${phrases.held(other)} at some time from ${words.callStamp(opened)} ` +
        `(${words.did(opened)}) to ${words.returnStamp(closed)} (${words.did(closed)})`
      : `in between ${words.did(alone)} (${words.call(alone)}, ${words.return(alone)})`;
  return {
    kind: 'state read after it was replaced',
    reason: `${words.where}${during(held, zones, phrases)}, but ${between}; ${phrases.law(held)}`,
    culprit: zones.calledLast[held]!,
    operations: known([...endsOf(held, zones), ...(alone === NONE ? [opened, closed] : [alone])]),
  };
}

/**
 * Describes a block's forward zone, for example `the register held "a" from 10 at the latest
 * (client 1 wrote "a") to 50 at the earliest (client 2 read "a")`.
 */
function during(block: number, zones: Zones, phrases: BlockPhrases): string {
  const { words } = phrases;
  const [first, last] = endsOf(block, zones);
  const start =
    first === NONE
      ? 'the start'
      : `${words.returnStamp(first)} at the latest (${words.did(first)})`;
  const end = `${words.callStamp(last)} at the earliest (${words.did(last)})`;
  return `${phrases.held(block)} from ${start} to ${end}`;
}

function endsOf(block: number, zones: Zones): readonly [number, number] {
  return [zones.returnsFirst[block]!, zones.calledLast[block]!];
}

function known(operations: readonly number[]): number[] {
  return [...new Set(operations)].filter((operation) => operation !== NONE);
}
