import type { Plan } from '../../framework/definitions/define/plan.ts';
import type { JobReport } from '../../framework/harness/job/job.ts';
import type { Shrunk } from '../../framework/harness/shrink/shrink-plan.ts';
import { shrinkRun, type Runs } from '../../framework/harness/shrink/shrink-run.ts';
import { sizeText } from '../../framework/report/text/shrink.ts';
import { ProgressLine } from '../terminal/progress.ts';

/** Shrinks a failing plan in a worker. If interrupted, returns the smallest plan so far. */
export async function shrinkRuns(
  runs: Runs,
  failed: JobReport & { readonly plan: Plan },
  maxRuns: number,
  interrupted: AbortSignal,
): Promise<Shrunk> {
  const status = new ProgressLine();
  const shrunk = await shrinkRun(runs, failed, {
    maxRuns,
    isStopped: () => interrupted.aborted,
    seen: ({ runs: done, size }) => {
      status.show(`${runs.info.name}  run ${done} of ${maxRuns}: ${sizeText(size)}`);
    },
  });
  status.stop();
  return shrunk;
}
