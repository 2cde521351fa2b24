import type { Timeline } from '../../history/timeline.ts';
import type { Evidence } from '../../model/decision.ts';
import type { BlockPhrases } from './explain-conflict.ts';
import type { Conflict } from './place-blocks.ts';
import type { Zones } from './zones.ts';

/**
 * Checks whether an ordering conflict is a lost append: an append completed, and a later operation
 * does not reflect it. Returns an explanation in those terms if so, and otherwise undefined.
 */
export function explainLostAppend(
  timeline: Timeline,
  conflict: Conflict,
  zones: Zones,
  phrases: BlockPhrases,
): Evidence | undefined {
  if (conflict.kind !== 'inside') return undefined;
  const { held, other } = conflict;
  const append = zones.returnsFirst[other]!;
  // Report a lost append only if no operation observed the appended value. Such an append forms a
  // group (block) of its own, so it must be both the first operation of the block to return and the
  // last to be called.
  if (append !== zones.calledLast[other] || phrases.isAppend?.(append) !== true) return undefined;
  if (timeline.callAt[append]! < zones.firstReturn(held)) return undefined;
  const { wording } = phrases;
  const last = zones.calledLast[held]!;
  const witness = wording.changes(last) ? phrases.witness?.(held) : last;
  if (witness === undefined || witness < 0) return undefined;
  const lost = `${wording.hadDone(append)} (${wording.return(append)}) before `;
  const seen =
    witness === last
      ? `${wording.did(last)} (${wording.call(last)}), which lacks that append`
      : `${wording.did(last)} (${wording.call(last)}), but ${wording.did(witness)}, ` +
        'which lacks the first append';
  return {
    kind: 'lost append',
    reason: wording.where + lost + seen,
    culprit: witness,
    operations: [...new Set([append, last, witness])],
  };
}
