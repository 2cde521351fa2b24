import { KeptGrades } from '../../../../../tools/grade/class/kept.ts';
import { unjudged, type Grade } from '../../../../../tools/grade/grade-rows.ts';
import { ExitCode } from '../../../../../framework/definitions/judge/exit-code.ts';
import { studentReporter } from '../../../reporters/student.ts';
import { together, type Reporter } from '../../../../reporters/reporter.ts';
import {
  gradeSubmission,
  type Submission,
} from '../../../../../tools/grade/class/grade-submission.ts';
import { host } from '../host.ts';
import { gradeIsolated } from './isolated.ts';

/** The submissions of a class, and the settings for grading them. */
export interface ClassJob extends Omit<Submission, 'name'> {
  readonly names: readonly string[];
  /** True to reuse the grades that an earlier command saved. */
  readonly isResumed: boolean;
  /** True to grade each submission in its own process. */
  readonly isIsolated: boolean;
}

/**
 * Grades the submissions one at a time, and saves a report for each. An error in one submission
 * becomes its grade and does not affect the others.
 */
export async function* gradeClass(
  { names, isResumed, isIsolated, ...common }: ClassJob,
  interrupted: AbortSignal,
  reporter: Reporter,
): AsyncGenerator<Grade, void, void> {
  const { labs, requiresLabs, range, pack, reference, tests, extraMs, timeoutMs } = common.job;
  const settings = { labs, requiresLabs, range, pack, reference, tests, extraMs, timeoutMs };
  const kept = new KeptGrades(settings);
  for (const name of names) {
    if (interrupted.aborted) return;
    // The report of a single solution is printed while it runs, so it cannot be resumed.
    const before = isResumed && names.length > 1 ? kept.find(name) : undefined;
    if (before !== undefined) reporter.onGradeResume?.(before);
    const found = before?.grade ?? (await gradeOne(name));
    reporter.onGradeEnd?.(found);
    yield found;
  }

  async function gradeOne(name: string): Promise<Grade> {
    const grader = isIsolated ? gradeIsolated : gradeSubmission.bind(undefined, host);
    if (names.length === 1) return await grader({ ...common, name }, interrupted, reporter);
    const student = studentReporter(({ rows, durationsMs, report, adapt }) => {
      kept.keep(name, { grade: found, rows, durationsMs }, [adapt(report)]);
    });
    const found = await grader({ ...common, name }, interrupted, together(reporter, student));
    // Give no score to an interrupted grade, because the tests that did not run would count as
    // failed.
    if (found.isInterrupted || (interrupted.aborted && found.notJudged !== undefined)) {
      const exitCode = ExitCode.interrupted;
      return { ...unjudged(name, 'interrupted'), isInterrupted: true, exitCode };
    }
    if (found.notJudged === undefined) student.onGradeEnd?.(found);
    return found;
  }
}
