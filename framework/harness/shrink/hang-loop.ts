/** Finds the time at which the shrinker's trials of a hang can end. */
import { storedCheckName } from '../../definitions/define/stored-check-names.ts';
import { UNFINISHED } from '../../definitions/define/verdict.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { MIN_LOOP_EVENTS, withoutLongLoop } from '../../definitions/recording/settled-event.ts';
import type { JobReport } from '../job/job.ts';

/** Returns true for a long run that has reached the scenario's own limit. */
export function isLongHang({ check, signature = '', events }: RunResult): boolean {
  const isAtLimit = check === storedCheckName('the run finishes') && signature.includes(UNFINISHED);
  return isAtLimit && events > MIN_LOOP_EVENTS;
}

/** Returns the time in ms from which a traced hang only repeats itself, if there is one. */
export function hangLoopMs(
  run: Pick<JobReport, 'result' | 'trace'> | undefined,
): number | undefined {
  const part = run && isLongHang(run.result) ? withoutLongLoop(run) : undefined;
  return part?.lastEvent && part.trace.numbers.timeUs.at(-1)! / 1000;
}
