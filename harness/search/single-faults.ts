/**
 * Numbers every single fault of one run, and divides the numbers among the rounds of a search. A
 * run repeats exactly up to its first fault, so each of these faults meets the site that it names.
 */
import { Streams } from '../../sim/index.ts';
import type { Plan } from '../define/plan.ts';
import { groupBy } from '../group-by.ts';
import { sum } from '../sum.ts';
import type { ObservedPlan } from './add-faults.ts';
import { longestFaultMs } from './durations.ts';
import { siteFaults, withSiteFault, type SiteFault } from './site-faults.ts';
import { stepName, type Site } from './sites.ts';

/** The largest number of single faults in a round. The other strategies have about as many runs. */
export const MAX_SINGLES_PER_ROUND = 45;

/** If this many full rounds suffice for all single faults, a default search tries them all. */
const QUICK_ROUNDS = 10;

/** A fault that lasts does so for this many times the run's longest timer, to outlast timeouts. */
const TIMERS_PER_FAULT = 4;

/** The shortest timer that is assumed, because code can also poll a clock for a deadline. */
const MIN_TIMER_MS = 100;

export class SingleFaults {
  /** The number of single faults, including those at the sites that a long run did not store. */
  readonly total: number;
  private readonly observed: ObservedPlan;
  private readonly ms: number;
  /** The faults in the order in which they are tried. */
  private readonly list: (readonly [SiteFault, Site])[] = [];
  /** The number of faults at the start of the list that get a full share of each round. */
  private readonly urgent: number;

  /** @param observed a run whose plan has no faults */
  constructor(observed: ObservedPlan) {
    const { plan, seen, tolerance } = observed;
    const timerMs = Math.max(MIN_TIMER_MS, ...seen.timersMs);
    this.observed = observed;
    this.ms = Math.min(longestFaultMs(tolerance, seen), TIMERS_PER_FAULT * timerMs);
    const pairs = siteFaults.flatMap((fault) =>
      [...seen.sites.groups.values()]
        .filter(({ stored: [site] }) => site!.kind === fault.siteKind)
        .filter(({ stored: [site] }) => withSiteFault(observed, fault, site!, this.ms))
        .map((group) => ({ fault, ...group })),
    );
    this.total = sum(pairs, ({ count }) => count);
    const random = new Streams(plan.streamSeed).stream('single faults');
    const steps = groupBy(
      pairs,
      ({ fault, stored: [site] }) => `${siteFaults.indexOf(fault)} ${stepName(site!)}`,
    );
    // Each turn takes one site for each fault and step of the code, so that rare steps come early.
    let queues = random.shuffle([...steps.values()]).map((alike) => {
      return [alike[0]!.fault, random.shuffle(alike.flatMap(({ stored }) => stored))] as const;
    });
    for (; queues.length > 0; queues = queues.filter(([, sites]) => sites.length > 0))
      for (const [fault, sites] of queues) this.list.push([fault, sites.pop()!]);
    this.urgent = this.total <= QUICK_ROUNDS * MAX_SINGLES_PER_ROUND ? this.total : steps.size;
  }

  /**
   * Returns the plan of a round's single fault, or undefined if the round has fewer of them.
   * @param index counts from 0
   */
  planOf(round: number, index: number): Plan | undefined {
    let first = 0;
    for (let n = 1; n < round && first < this.list.length; n++) first += this.shareOf(n, first);
    const entry = index < this.shareOf(round, first) ? this.list[first + index] : undefined;
    return entry && withSiteFault(this.observed, ...entry, this.ms);
  }

  /**
   * Returns the number of single faults in a round. The same fault at the same step rarely finds
   * something new, so it gets a small share at first, which grows in a long search.
   */
  private shareOf(round: number, first: number): number {
    if (round === 0) return 0;
    const share = first < this.urgent ? Infinity : Math.ceil(round / 2);
    return Math.min(MAX_SINGLES_PER_ROUND, share);
  }
}
