/** Sums up what the passing runs of a sweep have survived. */
import { periodOutcomes, type PeriodOutcome } from '../../definitions/judge/availability.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { LONG_WAIT_MS, type Wait } from '../../definitions/judge/wait.ts';

/** A statement that holds for some seeds, in the words of the first one. */
export interface Occurrence {
  readonly seeds: number;
  readonly seed: string;
  readonly text: string;
  /** True if the text is the same for all of these seeds. */
  readonly isUniform: boolean;
  /** For periods in which progress was not checked, their length in all of these seeds, in ms. */
  readonly totalMs?: number | undefined;
  /** For such periods, why the first seed's was not checked. */
  readonly reason?: string | undefined;
}

/** The counterparts of a result's fields, over the runs that passed. */
export interface Survival extends Pick<
  RunResult,
  'settings' | 'setup' | 'idleReasons' | 'checked' | 'brokenAssumptions'
> {
  /** The longest wait in any of these runs. */
  readonly longestWait?: (Wait & { readonly seed: string }) | undefined;
  /** The number of runs that served something, but had a wait of more than 3 s. */
  readonly longWaits?: number | undefined;
  /** For each outcome, the seeds that had such a period, and the condition of the cluster. */
  readonly periods: Partial<Record<PeriodOutcome, Occurrence>>;
  /** The limit for progress during faults, in ms. Undefined if that progress was not checked. */
  readonly limitMs?: number | undefined;
  /** The number of runs that served something, but stalled for most of a long fault. */
  readonly stalled?: number | undefined;
  readonly unrecovered?: Occurrence | undefined;
  readonly healedProfile?: Occurrence | undefined;
}

/** Adds a result. Returns undefined for as long as no result has any of the fields. */
export function addSurvival(before: Survival | undefined, result: RunResult): Survival | undefined {
  const { seed, availability, unrecovered, healedProfile, checked, settings } = result;
  // A failure names its assumptions itself.
  const { brokenAssumptions = [] } = result.verdict === 'pass' ? result : {};
  if (
    (availability ?? unrecovered ?? healedProfile ?? checked ?? brokenAssumptions[0]) === undefined
  )
    return before;
  const add = (known: Occurrence | undefined, text: string | undefined): Occurrence | undefined => {
    if (text === undefined) return known;
    if (known === undefined) return { seeds: 1, seed, text, isUniform: true };
    return { ...known, seeds: known.seeds + 1, isUniform: known.isUniform && known.text === text };
  };
  const periods = periodOutcomes.map((outcome) => {
    const period = availability?.periods.find((one) => one.outcome === outcome);
    const known = before?.periods[outcome];
    const found = add(known, period?.condition);
    if (period === undefined || (outcome !== 'excused' && outcome !== 'waived'))
      return [outcome, found] as const;
    const totalMs = (known?.totalMs ?? 0) + (period.totalMs ?? period.untilMs - period.fromMs);
    return [outcome, { ...found!, totalMs, reason: (known ?? period).reason }] as const;
  });
  // The run with the fewest checks speaks for the sweep, so that it claims none too many.
  const hasFewer = (checked?.count ?? Infinity) < (before?.checked?.count ?? Infinity);
  const hasStalled = availability?.stalledMs !== undefined && result.isUnserved !== true;
  return {
    ...addWait(before, result),
    settings,
    setup: result.setup,
    idleReasons: before?.idleReasons ?? result.idleReasons,
    stalled: hasStalled ? (before?.stalled ?? 0) + 1 : before?.stalled,
    checked: hasFewer ? checked : before?.checked,
    limitMs: availability?.limitMs,
    periods: Object.fromEntries(periods),
    unrecovered: add(before?.unrecovered, unrecovered),
    healedProfile: add(before?.healedProfile, healedProfile),
    brokenAssumptions: [...new Set([...(before?.brokenAssumptions ?? []), ...brokenAssumptions])],
  };
}

function addWait(
  { longestWait, longWaits }: Partial<Survival> = {},
  { longestWait: wait, seed, isUnserved }: RunResult,
): Pick<Survival, 'longestWait' | 'longWaits'> {
  if (wait === undefined) return { longestWait, longWaits };
  return {
    longestWait: wait.ms > (longestWait?.ms ?? -1) ? { ...wait, seed } : longestWait,
    longWaits: wait.ms > LONG_WAIT_MS && isUnserved !== true ? (longWaits ?? 0) + 1 : longWaits,
  };
}
