/** Repeats a run to find where its tasks wait. */
import { describeThrown } from '../../../sim/index.ts';
import { settledEvent } from '../../definitions/recording/settled-event.ts';
import type { TaskDump } from '../../definitions/recording/task.ts';
import type { Job, JobReport } from './job.ts';
import { MAX_CUT_SHARE, type Repeatable } from './record-run.ts';

type Replay = Pick<JobReport, 'result' | 'tasks'> | undefined;

/** The tasks of a longer stall are listed only on request, because that takes half a minute. */
const MAX_WATCHED_EVENTS = 1_000_000;

/** Ending the replay of a stall early takes a further run, so it must save this many events. */
export const MIN_SAVED_EVENTS = 2000;

/** Returns the event at which a replay of a stall can end, if that saves enough. */
export function lastEventOfStall(run: Pick<JobReport, 'result' | 'trace'>): number | undefined {
  const { events } = run.result;
  const latest = Math.min(events - MIN_SAVED_EVENTS, MAX_CUT_SHARE * events);
  const event = settledEvent(run);
  return event !== undefined && event < latest ? event : undefined;
}

/**
 * Returns the tasks of a stall at its end, or, given its trace, once its loop has repeated.
 * @param isRequested true to watch even a very long run
 */
export async function dumpStall(
  runs: { run(job: Job): Promise<Replay> },
  run: Repeatable & { readonly trace?: JobReport['trace'] | undefined },
  isRequested: boolean = false,
): Promise<TaskDump | undefined> {
  const { result, trace } = run;
  const lastEvent = run.lastEvent ?? (trace && lastEventOfStall({ result, trace }));
  if (!isRequested && (lastEvent ?? result.events) > MAX_WATCHED_EVENTS)
    return `the run has ${result.events} events. To list them, use replay --explain`;
  return await dumpTasks(runs, { ...run, lastEvent });
}

/**
 * Returns the suspended tasks at the end of a run, or after its `lastEvent`. Never throws, because
 * the run's verdict stands either way. Returns undefined if interrupted.
 */
export async function dumpTasks(
  runs: { run(job: Job): Promise<Replay> },
  { result, plan, lastEvent = Infinity }: Repeatable,
): Promise<TaskDump | undefined> {
  const from = plan === undefined ? { seed: result.seed } : { plan };
  const isPart = lastEvent < result.events;
  const maxEvents = isPart ? lastEvent : result.events + 1;
  const job = { from, isTraced: false, tracesConsole: true, maxEvents };
  try {
    const watched = await runs.run({ ...job, dumpsTasks: true });
    // The digest of a part is not known, so a run without the watch has to provide it.
    const plain = isPart ? (await runs.run(job))?.result : result;
    if (watched === undefined || plain === undefined) return undefined;
    const { tasks = [], result: again } = watched;
    if (again.digest === '') return 'the run exceeded a limit when they were watched';
    if (again.digest !== plain.digest) return 'the run does not repeat';
    return { tasks, atUs: 1000 * again.simMs };
  } catch (error) {
    return `of an internal error: ${describeThrown(error).message}`;
  }
}
