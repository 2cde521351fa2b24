/** Says how much a pass means: what the service has survived, and what was not demanded of it. */
import {
  periodOutcomes,
  type FaultPeriod,
  type PeriodOutcome,
} from '../../harness/judge/availability.ts';
import type { RunResult } from '../../harness/judge/result.ts';
import type { SweepSummary } from '../../harness/sweep/summary.ts';
import type { Occurrence } from '../../harness/sweep/survival.ts';
import { duration } from './measurements.ts';

/** With more waiting clients than this, a report only counts them. */
const MAX_NAMED_CLIENTS = 5;

/** Returns the limits of a pass that belong in its first line. */
export function runCaveats({
  isUnserved,
  unrecovered,
  availability,
  uncheckedResults,
}: RunResult): string[] {
  const stalledMs = isUnserved === true ? undefined : availability?.stalledMs;
  return [
    ...(isUnserved === true ? ['nothing was served'] : []),
    ...(stalledMs === undefined ? [] : [`the service stalled for ${duration(stalledMs)}`]),
    ...(unrecovered === undefined ? [] : ['recovery was not checked']),
    ...uncheckedCaveats(uncheckedResults),
  ];
}

/** Like {@link runCaveats}, for a sweep. */
export function sweepCaveats({
  unserved,
  survival,
  uncheckedResults,
}: Pick<SweepSummary, 'unserved' | 'survival' | 'uncheckedResults'>): string[] {
  const unrecovered = survival?.unrecovered?.seeds;
  const stalled = survival?.stalled;
  return [
    ...(unserved === undefined ? [] : [`nothing was served in ${seedsText(unserved)}`]),
    ...(stalled === undefined ? [] : [`the service stalled in ${seedsText(stalled)}`]),
    ...(unrecovered === undefined ? [] : [`recovery was not checked in ${seedsText(unrecovered)}`]),
    ...uncheckedCaveats(uncheckedResults),
  ];
}

function uncheckedCaveats(count: number | undefined): string[] {
  if (count === undefined) return [];
  return [`${count} ${count === 1 ? 'result was' : 'results were'} not checked`];
}

/** Explains why a run did not have to recover, and names the assumptions that it has broken. */
export function assumptionTexts({
  unrecovered,
  brokenAssumptions = [],
  reason,
}: Pick<RunResult, 'unrecovered' | 'brokenAssumptions' | 'reason'>): string[] {
  // A failure names the assumptions in its note.
  if (reason !== undefined && unrecovered === undefined) return [];
  return [
    ...(unrecovered === undefined ? [] : [`not checked: recovery, because ${unrecovered}`]),
    ...brokenAssumptions.map((text) => `note: the run breaks the assumption that ${text}`),
  ];
}

/** Names the faults that had no effect in any run of a sweep, with the first run's reasons. */
export function idleFaultTexts({ idleFaults = [], survival }: SweepSummary): string[] {
  return idleFaults.map((id) => {
    const reason = survival?.idleReasons?.[id];
    return `${id} had no effect in any seed${reason === undefined ? '' : ` (${reason})`}`;
  });
}

/** Formats the parameters of an experiment as `--set` takes them. */
export function settingsText({ settings = {} }: Pick<RunResult, 'settings'>): string {
  return Object.entries(settings)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ');
}

/**
 * Says how the service fared while the faults of a run lasted.
 * @param hasOwnFaults true if a cluster ran under its scenario's random mix of faults
 */
export function progressText(
  { availability, unrecovered }: RunResult,
  hasOwnFaults: boolean,
): string {
  if (availability === undefined)
    return hasOwnFaults && unrecovered === undefined
      ? 'the service recovered after the faults'
      : '';
  return availability.periods.map(periodText).join('; ');
}

function periodText(period: FaultPeriod): string {
  const { outcome, count, fromMs, untilMs, condition, waiting, servedBy } = period;
  const who = waiting.length > MAX_NAMED_CLIENTS ? `${waiting.length} clients` : waiting.join(', ');
  const length =
    outcome === 'served' ? '' : `for ${count > 1 ? 'up to ' : ''}${duration(untilMs - fromMs)} `;
  const groups = outcome === 'excused' && servedBy !== undefined ? groupsText(servedBy) : '';
  if (outcome === 'served' && 2 * period.longestWaitMs > untilMs - fromMs) {
    const wait = duration(period.longestWaitMs);
    return `the service answered after a wait of up to ${wait} while ${condition}`;
  }
  return sentence(outcome, who, `${length}while ${condition}${groups}`);
}

function groupsText(servedBy: Readonly<Record<string, number>>): string {
  const counts = Object.entries(servedBy).map(([group, count]) => `${count} by ${group}`);
  return counts.length > 1 ? ` (operations served meanwhile: ${counts.join(', ')})` : '';
}

function sentence(outcome: PeriodOutcome, who: string, when: string): string {
  const sentences: Record<PeriodOutcome, string> = {
    served: `the service kept working ${when}`,
    unserved: `not confirmed ${when}: ${who} waited, but not long enough to fail the run`,
    waived: `not confirmed ${when}: ${who} waited, which is allowed while a server is cut off`,
    excused: `not checked ${when}`,
  };
  return sentences[outcome];
}

/** Returns the paragraphs in which a sweep says what its passing runs have shown. */
export function sweepSurvivalTexts({ survival }: Pick<SweepSummary, 'survival'>): string[] {
  if (survival === undefined) return [];
  const progress = progressOfSweep({ survival }, periodOutcomes);
  const rows = {
    settings: settingsText(survival),
    checked: checkedOfSweep({ survival }),
    progress: progress.join('; '),
  };
  return [
    ...Object.entries(rows).flatMap(([label, text]) => (text === '' ? [] : `${label}: ${text}`)),
    ...sweepAssumptionTexts({ survival }),
  ];
}

/** Names the main checks of a sweep's passing runs, and counts the others. */
export function checkedOfSweep({ survival }: Pick<SweepSummary, 'survival'>): string {
  const { main = [], count = 0 } = survival?.checked ?? {};
  return [...main, ...(count > main.length ? [`${count - main.length} more`] : [])].join('; ');
}

/** Like {@link assumptionTexts}, for a sweep. */
export function sweepAssumptionTexts({ survival }: Pick<SweepSummary, 'survival'>): string[] {
  const { unrecovered, brokenAssumptions } = survival ?? {};
  return assumptionTexts({
    unrecovered: unrecovered && `${unrecovered.text} (first in seed ${unrecovered.seed})`,
    brokenAssumptions,
  });
}

/** Describes the periods of faults that had one of these outcomes in a sweep's passing runs. */
export function progressOfSweep(
  { survival }: Pick<SweepSummary, 'survival'>,
  outcomes: readonly PeriodOutcome[],
): string[] {
  return outcomes.flatMap((outcome) => {
    const found = survival?.periods[outcome];
    return found ? sentence(outcome, 'a client', occurrenceText(found)) : [];
  });
}

function occurrenceText({ seeds, seed, text, isUniform }: Occurrence): string {
  return `in ${seedsText(seeds)}${isUniform ? '' : `, as in seed ${seed}`} while ${text}`;
}

function seedsText(count: number): string {
  return `${count} seed${count === 1 ? '' : 's'}`;
}
