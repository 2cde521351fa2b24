/** Finds the point at which the shrinker's trials of a hang can end. */
import { storedCheckName } from '../../definitions/define/stored-check-names.ts';
import { UNFINISHED } from '../../definitions/define/verdict.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { settledEvent } from '../../definitions/recording/settled-event.ts';
import type { JobReport } from '../job/job.ts';

/** The trials of a hang with at most this many events run to the full limit. */
const SHORT_EVENTS = 1000;

/** Returns true for a long run that has reached the scenario's own limit. */
export function isLongHang({ check, signature = '', events }: RunResult): boolean {
  const isAtLimit = check === storedCheckName('the run finishes') && signature.includes(UNFINISHED);
  return isAtLimit && events > SHORT_EVENTS;
}

/** Returns the point from which a traced hang only repeats itself, if that is early. */
export function hangLoop(
  run: Pick<JobReport, 'result' | 'trace' | 'lastEvent'> | undefined,
): { readonly event: number; readonly ms: number } | undefined {
  if (run === undefined || !isLongHang(run.result)) return undefined;
  const event = run.lastEvent ?? settledEvent(run);
  if (event === undefined || 2 * event > run.result.events) return undefined;
  const { event: events, timeUs } = run.trace.numbers;
  return { event, ms: timeUs[events.indexOf(event)]! / 1000 };
}
