/**
 * Lists every single fault of one run, and tries them one at a time. A run repeats exactly up to
 * the added fault, so each of these faults meets the site that it names.
 */
import { Streams, type World } from '../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import type { SingleFaultCount } from '../define/search-extent.ts';
import { groupBy } from '../group-by.ts';
import { isAsExpected } from '../judge/result.ts';
import { longestFaultMs } from './durations.ts';
import { excludedFaults } from './excluded-faults.ts';
import { Observer } from './observer.ts';
import { withoutStallCheck, type Runner, type SearchRun } from './runner.ts';
import { siteFaults, withSiteFault, type SiteFault } from './site-faults.ts';
import { stepName, type Site } from './sites.ts';

/** A fault that lasts does so for this many times the run's longest timer, to outlast timeouts. */
const TIMERS_PER_FAULT = 4;

/** The shortest timer that is assumed, because code can also poll a clock for a deadline. */
const MIN_TIMER_MS = 100;

/** One fault at one site of a run. */
interface Single {
  readonly base: SearchRun;
  readonly fault: SiteFault;
  readonly site: Site;
}

export class SingleFaults {
  /** The count before any fault has been tried. */
  readonly count: SingleFaultCount;
  private readonly ms: number;
  /** The faults in the order in which they are tried. */
  private readonly list: Single[] = [];

  /**
   * @param base a run that has passed
   * @param durable if a crash loses the unsynced writes of `base`, a run in which it keeps them
   */
  constructor(base: SearchRun, durable?: SearchRun) {
    const { plan, seen, tolerance } = base;
    const timerMs = Math.max(MIN_TIMER_MS, ...seen.timersMs);
    this.ms = Math.min(longestFaultMs(tolerance, seen), TIMERS_PER_FAULT * timerMs);
    const steps = this.stepsOf(base, siteFaults);
    if (durable !== undefined && seen.hasVolatileWrites) {
      const crashes = siteFaults.filter(({ setting }) => setting === 'crash');
      steps.push(...this.stepsOf(durable, crashes));
    }
    const random = new Streams(plan.streamSeed).stream('single faults');
    // Each turn takes one site for each fault and step of the code, so that rare steps come early.
    let queues = random.shuffle(steps).map((alike) => random.shuffle(alike));
    for (; queues.length > 0; queues = queues.filter((queue) => queue.length > 0))
      for (const queue of queues) this.list.push(queue.pop()!);
    const excluded = excludedFaults(base);
    this.count = { tried: 0, total: this.list.length, ...(excluded.length > 0 && { excluded }) };
  }

  /** Returns the tolerated faults of a run, grouped by the fault and the step of the code. */
  private stepsOf(observed: SearchRun, faults: readonly SiteFault[]): Single[][] {
    const base = { ...observed, plan: withoutStallCheck(observed) };
    // Only other faults and `maxMs` can rule out a fault at some of the sites of a group.
    const areSitesAlike =
      base.plan.faults.length === 0 && base.tolerance.limits.autoFaults.maxMs === undefined;
    return faults.flatMap((fault) => {
      const applies = (site: Site): boolean =>
        site.kind === fault.siteKind && withSiteFault(base, fault, site, this.ms) !== undefined;
      const singles = [...base.seen.sites.groups.values()]
        .flatMap(({ stored }) => {
          if (!areSitesAlike) return stored.filter(applies);
          return applies(stored[0]!) ? stored : [];
        })
        .map((site) => ({ base, fault, site }));
      return [...groupBy(singles, ({ site }) => stepName(site)).values()];
    });
  }

  /**
   * Tries the fault at a position of the list, if there is one. That takes a second run if a late
   * message turns out to arrive only after the checks.
   * @param labels the fields that say where in the search the plan has come from
   */
  async *runs(
    index: number,
    labels: Pick<Plan, 'seed' | 'strategy'>,
    runner: Runner,
  ): AsyncGenerator<SearchRun, void, void> {
    if (this.list[index] === undefined) return;
    const { base, fault, site } = this.list[index];
    const run = async (plan: Plan): Promise<SearchRun> => {
      let seen = new Observer();
      const attach = (world: World): void => void (seen = new Observer().attach(world, {}));
      const done = await runner.run(plan, site.kind === 'message' ? { attach } : {});
      return { plan, run: done, seen, tolerance: base.tolerance };
    };
    const plan = { ...withSiteFault(base, fault, site, this.ms)!, ...labels };
    // A delay can postpone the checks, but a copy changes nothing until it arrives.
    let last = await run(fault.setting === 'duplicate' ? beforeChecks(plan, site, base) : plan);
    const earlier = fault.setting === 'delay' ? beforeChecks(plan, site, last) : plan;
    if (earlier !== plan && isAsExpected(last.run.result)) {
      yield last;
      last = await run(earlier);
    }
    const { total } = this.count;
    const singleFaults = hasTakenEffect(this.list[index], last)
      ? { tried: 1, total }
      : { tried: 0, total: total - 1, ineffective: 1 };
    yield { ...last, singleFaults };
  }
}

/** Returns a plan whose late message or copy arrives before the checks of a run, at the latest. */
function beforeChecks(plan: Plan, site: Site, { seen, run }: SearchRun): Plan {
  const added = plan.overrides.at(-1);
  if (site.kind !== 'message' || typeof added?.fate !== 'object') return plan;
  const { delayUs, copyLaterUs } = added.fate;
  const checksUs = seen.checkTime.after(site.atUs + site.delayUs + 1, run.healedMs) ?? Infinity;
  const maxUs = checksUs - site.atUs - 1;
  if (delayUs + (copyLaterUs ?? 0) <= maxUs) return plan;
  const fate =
    copyLaterUs === undefined
      ? { delayUs: maxUs }
      : { ...added.fate, copyLaterUs: maxUs - delayUs };
  return { ...plan, overrides: [...plan.overrides.slice(0, -1), { ...added, fate }] };
}

function hasTakenEffect({ base, site }: Single, { plan, run }: SearchRun): boolean {
  if (!isAsExpected(run.result)) return true;
  if (site.kind !== 'message') return !run.idleFaults.includes(plan.faults.at(-1)!.id);
  // A message that is still in flight at the end of both runs has changed nothing.
  return (
    Math.round(1000 * Math.max(base.run.result.simMs, run.result.simMs)) >= site.atUs + site.delayUs
  );
}
