/**
 * Searches the plans near a regression. A shrunk plan needs exact timing, so one more random draw
 * or message in the code can make it pass although the bug is still there.
 */
import { profiles, Streams, type FaultAction, type Random } from '../../../../sim/index.ts';
import { delayMs } from '../../../definitions/define/combined-faults.ts';
import type { Plan } from '../../../definitions/define/plan.ts';
import { isPremise, type PlanEntry } from '../../../definitions/define/premises.ts';
import { settingsFor } from '../../../definitions/define/searched-faults.ts';
import { AIMED, PlanLimiter, type FaultLimits } from '../../../definitions/define/tolerance.ts';
import type { ExpectedFailure } from '../../../definitions/files/regression-file.ts';
import { isAsExpected } from '../../../definitions/judge/result.ts';
import { exceedsTimeLimit, withoutTimeLimits } from '../../../definitions/judge/time-limits.ts';
import { WAIT_CHECK } from '../../../definitions/judge/wait.ts';
import { compareWithSaved } from '../saved-failure.ts';
import type { JobReport } from '../../job/job.ts';
import { wholeUs } from '../../shrink/internal/numbers.ts';
import { hasDuplicates } from '../../shrink/internal/overrides.ts';
import { isRefusal } from '../../shrink/trial-run.ts';
import { isBuiltinChange } from '../../../common/user-code-error.ts';

/** The default number of nearby plans. */
export const NEARBY_PLANS = 200;

/** With the default number of plans, the search also ends after this many events in all. */
const MAX_EVENTS = 2_000_000;

/** The duration of the faults that stand in for single messages. */
const WIDENED_MS = 5000;

/** Options of {@link searchNearby}. */
export interface NearbySearch<R> {
  readonly plan: Plan;
  readonly expected: ExpectedFailure;
  /** The number of plans to try. Default: {@link NEARBY_PLANS}, or fewer if the runs are long. */
  readonly count?: number | undefined;
  /** What the protocol tolerates. Moved and stretched faults must stay within these limits. */
  readonly limits: FaultLimits | undefined;
  /** Runs a plan. Resolves with undefined if interrupted. */
  run(plan: Plan): Promise<R | undefined>;
}

/**
 * Returns the number of plans in which the saved check ran, and the first run that failed like the
 * regression. If there is none, returns the first run that failed in another way.
 */
export async function searchNearby<R extends Pick<JobReport, 'result' | 'limits'>>({
  plan,
  expected,
  count,
  limits = { autoFaults: {}, nodes: [] },
  run,
}: NearbySearch<R>): Promise<{ readonly tried: number; readonly found?: R }> {
  const tolerance = new PlanLimiter(limits, plan);
  // The user has chosen time limits for the saved faults. Longer ones may rightly exceed them.
  let unlimited = withoutTimeLimits(plan);
  let tried = 0;
  let other: R | undefined;
  let eventsLeft = count === undefined ? MAX_EVENTS : Infinity;
  for (let i = 1; i <= (count ?? NEARBY_PLANS) && eventsLeft > 0; i++) {
    const keepsFaults = i % 4 === 1;
    const nearby = keepsFaults ? reseeded(plan, i) : movedPlan(unlimited, i, tolerance);
    if (!tolerance.allows(nearby)) continue;
    try {
      const found = await run(nearby);
      if (found === undefined) break;
      if (!keepsFaults && exceedsTimeLimit(found.result)) {
        unlimited = withoutTimeLimits(unlimited, found.result);
        continue;
      }
      if (!tolerance.allowsRun(found)) continue;
      if (hasSavedCheck(nearby, expected)) tried++;
      eventsLeft -= found.result.events;
      if (compareWithSaved(expected, found.result) !== 'different') return { tried, found };
      if (!isAsExpected(found.result)) other ??= found;
      // Each hang takes seconds.
      if (found.result.check === 'hang') break;
    } catch (error) {
      // Stretched faults may exceed the scenario's budget. Such a plan is not counted.
      if (!isRefusal(error) || isBuiltinChange(error)) throw error;
    }
  }
  return other === undefined ? { tried } : { tried, found: other };
}

/** Returns false if the saved check is a time limit that a plan with moved faults has lost. */
function hasSavedCheck(plan: Plan, { signature }: ExpectedFailure): boolean {
  const { maxWaitMs, unusedInvariants = [] } = plan;
  const omitted = maxWaitMs === undefined ? [...unusedInvariants, WAIT_CHECK] : unusedInvariants;
  return !omitted.some((check) => `${signature}: `.startsWith(`${check}: `));
}

function reseeded(plan: Plan, index: number): Plan {
  return { ...plan, streamSeed: `nearby-${index}` };
}

/** Returns the plan with other random streams, and with slightly other faults. */
function movedPlan(plan: Plan, index: number, tolerance: PlanLimiter): Plan {
  const { maxMs = Infinity } = tolerance.limits.autoFaults;
  const random = new Streams(plan.streamSeed).stream(`nearby/${index}`);
  const isFixed = (entry: PlanEntry): boolean => isPremise(entry, tolerance.limits.premises);
  const named = plan.overrides.filter((one) => one.untilHeal === true && !isFixed(one));
  if (index % 4 === 3 && plan.flushOnHeal === true && named.length > 0)
    return widened(reseeded(plan, index), named, maxMs, random);
  // The first profile that a steady one stands in for is the one that only adds jitter.
  const jittery = [...profiles.values()].find(({ steady }) => steady === plan.profile);
  const hasJitter = random.chance(1, 3) && jittery !== undefined && tolerance.allowsJitter(jittery);
  const moved = {
    ...reseeded(plan, index),
    profile: hasJitter ? jittery.name : plan.profile,
    faults: plan.faults.map((fault) =>
      isFixed(fault) ? fault : nearbyFault(fault, maxMs, random),
    ),
    overrides: plan.overrides.map((one) =>
      isFixed(one) ? one : { ...one, n: nudged(one.n, 0, 2, random) },
    ),
  };
  // An override that lands on the message of another would replace it, even if that is a premise.
  return hasDuplicates(moved.overrides) ? { ...moved, overrides: plan.overrides } : moved;
}

/**
 * Replaces each message that shrinking has named with a fault on a share of the messages of its
 * type and link. The fault still applies if the code now sends more or fewer messages before it.
 */
function widened(plan: Plan, named: Plan['overrides'], maxMs: number, random: Random): Plan {
  const faults = named.map((one, i): FaultAction => {
    const { link, type } = one;
    const [from, to] = link.split('>');
    const times = { atMs: 0, untilMs: Math.min(maxMs, WIDENED_MS) };
    const ppm = random.pick([250_000, 500_000]);
    const some = {
      id: `${AIMED}nearby-${plan.faults.length + i}`,
      from,
      to,
      types: [type],
      ppm,
      ...times,
    };
    const [kind] = settingsFor(one);
    if (kind === 'loss') return { ...some, kind };
    const ms = Math.min(maxMs, Math.ceil(delayMs(one)));
    if (kind === 'duplicate') return { ...some, kind, laterMs: [0, ms] };
    return { ...some, kind: 'delay', extraMs: [ms, Math.min(maxMs, 2 * ms)] };
  });
  const overrides = plan.overrides.filter((one) => !named.includes(one));
  return { ...plan, faults: [...plan.faults, ...faults], overrides };
}

function nearbyFault(fault: FaultAction, maxMs: number, random: Random): FaultAction {
  // Shrinking has made each duration as short as possible, so most changes make it longer.
  const stretched = (ms: number): number => {
    // A message would be lost during a restart that is no longer instant.
    if (ms < 1) return ms;
    const longer = Math.ceil((ms * random.between(80, 150)) / 100) + random.below(3);
    return Math.min(Math.max(ms, maxMs), longer);
  };
  const byMs = random.pick([1, 3, 3 + Math.ceil(fault.atMs / 5)]);
  const atMs = wholeUs(nudged(fault.atMs, 0, byMs, random));
  const { untilMs } = fault;
  const end =
    untilMs === undefined ? {} : { untilMs: wholeUs(atMs + stretched(untilMs - fault.atMs)) };
  const moved = { ...fault, atMs, ...end };
  const range = ([low, high]: readonly [number, number]): [number, number] => {
    const next = stretched(high);
    return [low === high ? next : Math.min(low, next), next];
  };
  if (moved.kind === 'delay') return { ...moved, extraMs: range(moved.extraMs) };
  if (moved.kind === 'duplicate' && moved.laterMs !== undefined)
    return { ...moved, laterMs: range(moved.laterMs) };
  if (moved.kind !== 'crash-point' || moved.call === undefined) return moved;
  const call = nudged(moved.call, 1, 3 + Math.ceil(moved.call / 4), random);
  return { ...moved, atMs: fault.atMs, call, downMs: stretched(moved.downMs) };
}

/** Returns `value` half of the time, and otherwise a value that differs by at most `by`. */
function nudged(value: number, min: number, by: number, random: Random): number {
  return random.chance(1, 2) ? value : Math.max(min, value + random.between(-by, by));
}
