import { healingMs } from '../../framework/harness/experiment/load.ts';
import type { Run } from '../../framework/harness/run/run-plan.ts';
import { packs } from '../../scenarios/catalogue.ts';

/** The names of the systems of the reading list. */
export const systemNames: readonly string[] = packs
  .filter(({ file, contracts }) => file?.startsWith('systems/') === true && contracts !== undefined)
  .map(({ name }) => name);

/** Counts the operations that completed between `fromMs` and the end of an experiment's time. */
export function servedSince(fromMs: number, { history, plan }: Run): number {
  const untilMs = healingMs(plan.params)!;
  return history.filter(
    ({ status, completedUs = -1 }) =>
      status === 'ok' && completedUs >= 1000 * fromMs && completedUs < 1000 * untilMs,
  ).length;
}
