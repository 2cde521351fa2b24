import type { Timeline } from '../../history/timeline.ts';
import type { Evidence } from '../../model/decision.ts';
import type { BlockPhrases } from './explain-conflict.ts';
import type { Conflict } from './place-blocks.ts';
import type { Zones } from './zones.ts';

/**
 * Returns the explanation "an append was lost" if the conflict has that form: an append completed,
 * and a later operation does not reflect it. Otherwise returns undefined.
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
  // An append counts as lost only if no operation observed it. In that case it is the only
  // operation in its block (a group of operations that must be adjacent in a linearization), so
  // the first return and the last call of the block both belong to it.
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
