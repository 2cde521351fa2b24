import type { OfficialKill } from './kill-matrix.ts';

/** Formats a seed count. Null means that more than `maxSeeds` are needed. */
export function seedCountText(seeds: number | null, maxSeeds: number): string {
  return seeds === null ? `>${maxSeeds}` : String(seeds);
}

/**
 * Returns `shown` if the checks could inspect the servers' state, `hidden` if they could not, and
 * `-` if the scenario has no such option.
 */
export function viewText(view: boolean | null): string {
  if (view === null) return '-';
  return view ? 'shown' : 'hidden';
}

/** Summarizes how well the official tests catch a bug. */
export function officialText(official: OfficialKill): string {
  const { killed, test, check, seeds, found, passes, wallMs } = official;
  const wall = `${(wallMs / 1000).toFixed(2)} s`;
  if (!killed) return `missed in ${passes} passes (${wall} each)`;
  return (
    `caught in ${found} of ${passes} passes; ${test} failed the check "${check}" ` +
    `after ${seeds} test runs (${wall})`
  );
}
