import { addingDemands, allowing, asSingleRun } from '../../framework/definitions/judge/demands.ts';
import { asRegression } from '../../framework/definitions/judge/excused-demands.ts';
import type { JobReport } from '../../framework/harness/job/job.ts';
import type { Subject } from '../options/subject.ts';

/** Returns the report of the one run that a command's argument names, which may be `vacuous`. */
export function judgedAlone<R extends JobReport>({ expected, recorded }: Subject, report: R): R {
  const { result } = report;
  if (expected !== undefined) return { ...report, result: asRegression(result) };
  // A plan does not say which of its faults the user has named, but its saved result does.
  const saved = recorded?.digest === result.digest ? recorded.outcome.demands : undefined;
  const named = saved?.filter(({ topic }) => topic === 'fault') ?? [];
  const allowed = allowing(addingDemands(result, named), recorded?.outcome.allowedByCaller);
  return { ...report, result: asSingleRun(allowed) };
}
