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
  // An append counts as lost only if no operation observed its value. In that case the append is
  // alone in its group of operations (`other`). Test for this by checking that the group's first
  // operation to return is also its last operation to be called.
  if (append !== zones.calledLast[other] || phrases.isAppend?.(append) !== true) return undefined;
  if (timeline.callAt[append]! < zones.firstReturn(held)) return undefined;
  const { wording } = phrases;
  const last = zones.calledLast[held]!;
  const witness = wording.changes(last) ? phrases.witness?.(held) : last;
  if (witness === undefined || witness < 0) return undefined;
  const clientHadAppended = `${wording.hadDone(append)} (${wording.returnedAt(append)})`;
  const laterOperation = `${wording.did(last)} (${wording.calledAt(last)})`;
  const clientReadValue = wording.did(witness);
  const explanation =
    witness === last
      ? `${clientHadAppended} before ${laterOperation}, which lacks that append`
      : `${clientHadAppended} before ${laterOperation}, but ${clientReadValue}, ` +
        'which lacks the first append';
  return {
    kind: 'lost append',
    reason: wording.keyPrefix + explanation,
    culprit: witness,
    operations: [...new Set([append, last, witness])],
  };
}
