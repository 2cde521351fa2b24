import type { Timeline } from '../../history/timeline.ts';
import type { Evidence } from '../../model/decision.ts';
import type { BlockPhrases } from './explain-conflict.ts';
import type { Conflict } from './place-blocks.ts';
import type { Zones } from './zones.ts';

/**
 * Explains a conflict as a lost append, if an append completed and a later operation does not
 * reflect it. Otherwise returns undefined.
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
  // The other block must consist of just one append that was never observed.
  if (append !== zones.calledLast[other] || phrases.isAppend?.(append) !== true) return undefined;
  if (timeline.callAt[append]! < zones.firstReturn(held)) return undefined;
  const { words } = phrases;
  const last = zones.calledLast[held]!;
  const witness = words.changes(last) ? phrases.witness?.(held) : last;
  if (witness === undefined || witness < 0) return undefined;
  const lost = `${words.hadDone(append)} (${words.return(append)}) before `;
  const seen =
    witness === last
      ? `${words.did(last)} without it (${words.call(last)})`
      : `${words.did(last)} (${words.call(last)}), but ${words.did(witness)}`;
  return {
    kind: 'lost append',
    reason: words.where + lost + seen,
    culprit: witness,
    operations: [...new Set([append, last, witness])],
  };
}
