/**
 * Aims one more fault at a random site of a run. Most bugs need a fault between two particular
 * steps, which a fault at a random time rarely hits.
 */
import type { Random } from '../../../sim/index.ts';
import type { AutoFaultKind } from '../../definitions/define/auto-faults.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { ObservedPlan } from './internal/add-faults.ts';
import { logUniform, longestFaultMs } from './internal/durations.ts';
import { exposedTargets } from './exposure.ts';
import { siteFaults, withSiteFault } from './internal/site-faults.ts';
import { stepName, type AimPoint } from './internal/sites.ts';

/**
 * Returns the kinds of fault for one sequence of runs. Half of the sequences use only two draws of
 * a kind, because a bug often needs the same kind several times (swarm testing).
 */
export function drawKinds(observed: ObservedPlan, random: Random): readonly AutoFaultKind[] {
  const kinds = [...new Set(siteFaults.map(({ setting }) => setting))].filter(
    (kind) => exposedTargets(observed, kind).length > 0,
  );
  // Crashes are drawn twice as often, because they have the most places to be aimed at.
  if (kinds.includes('crash')) kinds.push('crash');
  if (kinds.length === 0 || random.chance(1, 2)) return kinds;
  return [random.pick(kinds), random.pick(kinds)];
}

/** An attempt fails if it picks a node that its fault may not affect, so several are made. */
const ATTEMPTS = 40;

/**
 * Returns the plan with one more fault, and the time of that fault. Returns undefined if the run
 * offers nothing to aim at.
 * @param kinds the kinds to choose from
 * @param fromUs the time of the previous fault. An earlier fault would move the site of that one.
 */
export function withAimedFault(
  observed: ObservedPlan,
  kinds: readonly AutoFaultKind[],
  random: Random,
  fromUs: number = 0,
): { readonly plan: Plan; readonly atUs: number } | undefined {
  const { seen, tolerance } = observed;
  const open = [...seen.sites.groups.values()]
    .map(({ stored }) => stored.filter(({ atUs }) => atUs >= fromUs))
    .filter((sites) => sites.length > 0);
  const byKind = Map.groupBy(open, ([first]) => first!.kind);
  const timersMs = [...seen.timersMs].toSorted((a, b) => b - a);
  for (let attempt = 0; attempt < ATTEMPTS && kinds.length > 0; attempt++) {
    const kind = random.pick(kinds);
    const fault = random.pick(siteFaults.filter(({ setting }) => setting === kind));
    const groups = byKind.get(fault.siteKind);
    if (groups === undefined) continue;
    const site = pickSite(groups, random);
    const ms = drawDuration(timersMs, longestFaultMs(tolerance, seen), random);
    const plan = withSiteFault(observed, fault, site, ms);
    if (plan !== undefined) return { plan, atUs: site.atUs };
  }
  return undefined;
}

/**
 * Picks a step of the code and then one of its sites, so that heartbeats do not crowd out the rare
 * messages of an election or a recovery. Early sites are preferred, because they overlap the
 * previous fault and leave time for the consequences to show.
 */
function pickSite(groups: readonly (readonly AimPoint[])[], random: Random): AimPoint {
  const steps = [...Map.groupBy(groups, ([first]) => stepName(first!)).values()];
  const sites = random.pick(random.pick(steps));
  return random.chance(1, 2) ? random.pick(sites) : sites[logUniform(sites.length, random) - 1]!;
}

/**
 * Draws a duration in ms. Some are a little longer than one of the run's timers. The others cover
 * all scales, because a deadline that the code compares with a clock has no timer.
 * @param timersMs the durations of the run's timers, longest first
 */
function drawDuration(timersMs: readonly number[], limitMs: number, random: Random): number {
  const [longestMs = 0] = timersMs;
  if (longestMs === 0 || random.chance(2, 3)) return logUniform(limitMs, random);
  const timerMs = random.chance(1, 2) ? longestMs : random.pick(timersMs);
  return Math.min(limitMs, timerMs + logUniform(2 * Math.min(timerMs, limitMs), random));
}
