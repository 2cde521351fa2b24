/** Collects how a service has fared in the periods of a run, for the report of a pass. */
import type { HistoryLine } from '../../../definitions/define/history.ts';
import {
  periodOutcomes,
  type Availability,
  type FaultPeriod,
  type PeriodOutcome,
} from '../../../definitions/judge/availability.ts';
import type { IntervalUs } from '../../../definitions/measure/outages.ts';
import { longestStallMs } from './stalls.ts';

type OnePeriod = Omit<FaultPeriod, 'count' | 'totalMs'>;

export class PeriodLog {
  /** The times with faults that left enough servers. Each has the same servers throughout. */
  private readonly survivable: (IntervalUs & { readonly healthy: string })[] = [];
  private readonly examples = new Map<PeriodOutcome, FaultPeriod>();

  /** Counts a period, and keeps it if it is the best example of its outcome. */
  add(period: OnePeriod): void {
    const before = this.examples.get(period.outcome);
    this.examples.set(period.outcome, {
      ...(before === undefined || isMoreTelling(period, before) ? period : before),
      count: (before?.count ?? 0) + 1,
      totalMs: (before?.totalMs ?? 0) + period.untilMs - period.fromMs,
    });
  }

  /** Records a time with faults in which some client could reach enough servers. */
  addSurvivable(fromMs: number, untilMs: number, servers: readonly string[]): void {
    const interval = { fromUs: 1000 * fromMs, untilUs: 1000 * untilMs };
    const [healthy, last] = [servers.join(), this.survivable.at(-1)];
    const continues = last?.healthy === healthy && last.untilUs === interval.fromUs;
    const { fromUs } = continues ? this.survivable.pop()! : interval;
    this.survivable.push({ ...interval, fromUs, healthy });
  }

  /** @param history the clients' operations. A batch job has none. */
  availability(limitMs: number, history: readonly HistoryLine[] | undefined): Availability {
    const periods = periodOutcomes.flatMap((outcome) => this.examples.get(outcome) ?? []);
    const stalledMs = history && longestStallMs(history, this.survivable);
    return { limitMs, periods, ...(stalledMs && { stalledMs }) };
  }
}

/** Prefers the heaviest loss that a service has survived, and otherwise the longer period. */
function isMoreTelling(a: OnePeriod, b: OnePeriod): boolean {
  if (a.outcome === 'served' && a.lostNodes !== b.lostNodes) return a.lostNodes > b.lostNodes;
  return a.untilMs - a.fromMs > b.untilMs - b.fromMs;
}
