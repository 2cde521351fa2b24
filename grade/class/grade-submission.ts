import { unjudged, unloadable, type Grade } from '../grade-rows.ts';
import { isUsage } from '../../harness/judge/usage-error.ts';
import { grade } from '../solution/grade-file.ts';
import type { GradeHost, GradeJob, GradeListener } from '../solution/job.ts';
import { shrinkFirstFailure } from '../solution/shrink-failure.ts';
import { findSolution } from './submissions.ts';

/** One submission, and the settings for grading it. It is plain data, for another process. */
export interface Submission {
  readonly name: string;
  /** The export names, such as `makeRaft`, that mark a TypeScript file as a solution. */
  readonly layers: readonly string[];
  readonly job: Omit<GradeJob, 'file' | 'name'>;
  /** True to shrink a failure before its grade is reported, because the JSON describes both. */
  readonly shrinksFirst: boolean;
}

/** Errors of the machine, such as a missing Go or a full disk, which must not lower a score. */
const MACHINE_ERRORS: readonly RegExp[] = [
  /Install Go |Use a release from Go/,
  /signal: killed|no space left|cannot allocate memory|too many open files/,
  /the disk is full|quota exceeded|: cannot be written/,
];

/** Finds the solution in a submission, and grades it. The caller reports the grade's end. */
export async function gradeSubmission(
  host: GradeHost,
  { name, layers, job, shrinksFirst }: Submission,
  interrupted: AbortSignal,
  listener: GradeListener,
): Promise<Grade> {
  const result = await findSolution(name, layers).then(
    async (file) => {
      const own = { ...job, name, file };
      const graded = await grade(host, own, interrupted, listener);
      return shrinksFirst ? await shrinkFirstFailure(host, graded, own, interrupted) : graded;
    },
    (error: unknown) => {
      if (!isUsage(error)) throw error;
      return unloadable(name, error.message);
    },
  );
  const { error = '' } = result;
  return MACHINE_ERRORS.some((pattern) => pattern.test(error)) ? unjudged(name, error) : result;
}
