/**
 * Shrinks a cluster of `clustersFor`. Every fault and option slows each run, so all that can be
 * removed goes first. The times of the remaining faults then get a few coarse steps, because a
 * search for the smallest value of one number takes dozens of runs.
 */
import { hasTargets, type ClusterSize } from '../../../scenarios/driven/neighbours.ts';
import type { PacedFault } from '../../../scenarios/driven/paced-faults.ts';

/** The drawn options of one run. */
export type Drawn = ClusterSize & { readonly seed: number; readonly faults: readonly PacedFault[] };

/** The position of a step among the removals, or among the changes of times. */
export interface Step {
  readonly isRemoval: boolean;
  readonly index: number;
}

export const FIRST_STEP: Step = { isRemoval: true, index: 0 };

/** A fault's duration is halved down to about this, in ms. */
const SHORT_MS = 200;

/**
 * Returns the clusters that are one step simpler, in the order in which to try them.
 * @param last the step that has produced `drawn`. The steps before it have just been tried without
 * success, so they come later.
 */
export function simplerClusters(
  drawn: Drawn,
  fixed: ClusterSize,
  last: Step,
): (readonly [Drawn, Step])[] {
  const removals = numbered(smallerClusters(drawn, fixed), true);
  const retimings = numbered(retimedClusters(drawn), false);
  return last.isRemoval
    ? [...removals.slice(last.index), ...removals.slice(0, last.index), ...retimings]
    : [...retimings.slice(last.index), ...removals];
}

/** Numbers the distinct clusters. */
function numbered(clusters: Iterable<Drawn>, isRemoval: boolean): (readonly [Drawn, Step])[] {
  const distinct = new Map(Array.from(clusters, (one) => [JSON.stringify(one), one]));
  return Array.from(distinct.values(), (one, index) => [one, { isRemoval, index }]);
}

/** Yields the clusters with fewer options, faults or clients. */
function* smallerClusters(drawn: Drawn, fixed: ClusterSize): Generator<Drawn> {
  const { seed, faults, ...settings } = drawn;
  const withSettings = (own: ClusterSize): Drawn => ({
    seed,
    ...own,
    faults: faults.filter((fault) => !isOfRecipe(fault) || hasTargets({ ...own, ...fixed }, fault)),
  });
  const entries = Object.entries(settings);
  if (entries.length > 1) yield { seed, faults: [] };
  if (!faults.every(isOfRecipe)) yield { ...drawn, faults: faults.filter(isOfRecipe) };
  for (const i of entries.keys()) yield withSettings(Object.fromEntries(entries.toSpliced(i, 1)));
  for (let size = faults.length; size > 0; size >>= 1)
    for (let end = faults.length; end > 0; end -= size)
      yield { ...drawn, faults: faults.filter((_, i) => i >= end || i < end - size) };
  for (const name of ['neighbours', 'controllers'] as const)
    for (let count = 1; count < (settings[name] ?? 0); count++)
      yield withSettings({ ...settings, [name]: count });
}

/** Yields the clusters in which one fault starts without a delay, or lasts half as long. */
function* retimedClusters(drawn: Drawn): Generator<Drawn> {
  for (const [i, fault] of drawn.faults.entries()) {
    const { atMs, untilMs } = fault;
    const lastsMs = untilMs - atMs;
    const withTimes = (times: Partial<Pick<PacedFault, 'atMs' | 'untilMs'>>): Drawn => ({
      ...drawn,
      faults: drawn.faults.with(i, { ...fault, ...times }),
    });
    if (atMs > 0 && !isOfRecipe(fault)) yield withTimes({ atMs: 0, untilMs: lastsMs });
    if (lastsMs > SHORT_MS) yield withTimes({ untilMs: atMs + Math.ceil(lastsMs / 2) });
  }
}

/** Returns true for a fault of the cluster's past, and false for one that is aimed at the body. */
export function isOfRecipe({ isOptional }: PacedFault): boolean {
  return isOptional === true;
}
