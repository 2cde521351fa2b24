import type { JobReport } from '../../harness/job/job.ts';
import { idleReason } from '../../definitions/judge/idle-reason.ts';

/** Maximum number of fault IDs to print. */
const MAX_IDS = 8;

/** Returns warnings about the overrides and faults of a plan that had no effect. */
export function unmatchedTexts({
  plan,
  result,
  unmatchedOverrides,
  idleFaults,
}: Pick<JobReport, 'plan' | 'result' | 'unmatchedOverrides' | 'idleFaults'>): string[] {
  const texts: string[] = [];
  if (unmatchedOverrides > 0) {
    const total = plan?.overrides.length ?? unmatchedOverrides;
    // Shrinking that stopped early can leave overrides that match nothing.
    texts.push(`${unmatchedOverrides} of ${total} message faults matched no message`);
  }
  const count = idleFaults.length;
  if (count > 0) {
    const faults = plan?.faults ?? [];
    const byReason = Map.groupBy(idleFaults.slice(0, MAX_IDS), (id) => {
      const fault = faults.find((action) => action.id === id);
      return result.idleReasons?.[id] ?? (fault && idleReason(fault, result.simMs));
    });
    const named = [...byReason].map(([why, ids]) =>
      why === undefined ? ids.join(', ') : `${ids.join(' and ')} (${why})`,
    );
    const more = count > MAX_IDS ? ` and ${count - MAX_IDS} more` : '';
    const which = `${named.join(', ')}${more}`;
    // The plan does not say how many faults the scenario's script has injected.
    const isPlanned = idleFaults.every((id) => faults.some((action) => action.id === id));
    const share = isPlanned ? `${count} of ${faults.length} faults` : `${count} of the faults`;
    // Only state the fact. It does not prove that the code has changed, because the same faults may
    // have had no effect in the recorded run either.
    texts.push(`${share} had no effect: ${which}`);
  }
  return texts;
}
