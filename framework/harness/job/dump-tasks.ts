/** Repeats a run to find where its tasks wait. */
import { describeThrown } from '../../../sim/index.ts';
import type { TaskDump } from '../../definitions/recording/task.ts';
import type { Job, JobReport } from './job.ts';
import type { Repeatable } from './record-run.ts';

type Replay = Pick<JobReport, 'result' | 'tasks'> | undefined;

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
