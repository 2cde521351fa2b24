/** Answers `replay --event` for an early event of a long run, without repeating all of the run. */
import type { Job, JobReport } from '../../../framework/harness/job/job.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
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
  // A shrunk plan has no digest, because the result next to it is that of the original run.
  if (!saved?.digest || events < Math.max(MIN_EVENTS, 2 * maxEvents)) return;
  const part = await runs.run({ ...job, maxEvents });
  if (part === undefined || part.result.events < maxEvents || !isUnchanged(saved, part)) return;
  process.stderr.write(
    `Note: only the first ${maxEvents} events were repeated. The verdict is the saved one.\n`,
  );
  // A fault that has had no effect so far may have one in the rest of the run.
  return { ...part, result: saved.outcome as RunResult, idleFaults: [], unmatchedOverrides: 0 };
}
