/** Answers a question about the early events of a long run, without repeating all of the run. */
import type { Job, JobReport } from '../../../framework/harness/job/job.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { withoutLongLoop } from '../../../framework/definitions/recording/settled-event.ts';
import type { TraceFilter } from '../../../framework/report/trace/filter.ts';
import type { Recording } from '../../options/subject.ts';
import { isUnchanged } from '../../running/drift.ts';
import type { Runs } from '../../runs.ts';

/** A shorter run is repeated whole, which also tests that it is deterministic. */
const MIN_EVENTS = 50_000;

/** The run continues for this many events, in which a later reply or task may follow. */
const LATER_EVENTS = 1000;

/**
 * Runs a job until shortly after an event, and returns that part with the saved result. Returns
 * undefined if that saves little, or if the code has changed, so that the result may differ.
 */
export async function runUntil(
  runs: Pick<Runs, 'run'>,
  job: Job,
  event: number,
  saved: Recording | undefined,
): Promise<JobReport | undefined> {
  const maxEvents = event + LATER_EVENTS;
  const { events = 0 } = saved?.outcome ?? {};
  if (events < Math.max(MIN_EVENTS, 2 * maxEvents)) return;
  const part = await savedPart(runs, job, maxEvents, saved);
  const note = `only the first ${maxEvents} events were repeated. The verdict is the saved one.`;
  if (part !== undefined) process.stderr.write(`Note: ${note}\n`);
  return part;
}

/** Runs a job, and leaves out the long loop of a hang unless a filter names a time in that loop. */
export async function runUntilLoop(
  runs: Pick<Runs, 'run'>,
  job: Job,
  { fromMs = 0, untilMs = fromMs }: TraceFilter,
  saved: Recording | undefined,
): Promise<JobReport | undefined> {
  const hasMoment = ({ trace }: JobReport): boolean =>
    1000 * untilMs <= (trace.numbers.timeUs.at(-1) ?? 0);
  const lastEvent = saved?.lastTracedEvent;
  const early = lastEvent && (await savedPart(runs, job, lastEvent, saved));
  if (early && hasMoment(early)) return { ...early, lastEvent };
  const whole = await runs.run({ ...job, omitsLoop: untilMs === 0 });
  const part = whole && withoutLongLoop(whole);
  return part && hasMoment(part) ? part : whole;
}

/** Returns the first events of a run with its saved result, unless the code has changed. */
async function savedPart(
  runs: Pick<Runs, 'run'>,
  job: Job,
  maxEvents: number,
  saved: Recording | undefined,
): Promise<JobReport | undefined> {
  // A shrunk plan has no digest, because the result next to it is that of the original run.
  if (!saved?.digest) return;
  const part = await runs.run({ ...job, maxEvents });
  if (part === undefined || part.result.events < maxEvents || !isUnchanged(saved, part)) return;
  // A fault that has had no effect so far may have one in the rest of the run.
  return { ...part, result: saved.outcome as RunResult, idleFaults: [], unmatchedOverrides: 0 };
}
