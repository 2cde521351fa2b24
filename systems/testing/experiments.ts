import { healingMs } from '../../framework/harness/experiment/load.ts';
import type { Run } from '../../framework/harness/run/run-plan.ts';
import { packs } from '../../scenarios/catalogue.ts';

/** The names of the systems of the reading list. */
export const systemNames: readonly string[] = packs
  .filter(({ file, contracts }) => file?.startsWith('systems/') === true && contracts !== undefined)
  .map(({ name }) => name);

/** Counts an experiment's operations that were due but not completed at `atMs`. */
export function backlogAt(atMs: number, { history }: Run): number {
  return history.filter(
    ({ dueUs = Infinity, completedUs = Infinity }) =>
      dueUs <= 1000 * atMs && completedUs > 1000 * atMs,
  ).length;
}

/** Counts the operations that completed between `fromMs` and the end of an experiment's time. */
export function servedSince(fromMs: number, { history, plan }: Run): number {
  const untilMs = healingMs(plan.params)!;
  return history.filter(
    ({ status, completedUs = -1 }) =>
      status === 'ok' && completedUs >= 1000 * fromMs && completedUs < 1000 * untilMs,
  ).length;
}
