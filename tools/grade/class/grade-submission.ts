import { unjudged, unloadable, type Grade } from '../grade-rows.ts';
import { isUsage } from '../../../framework/common/usage-error.ts';
import { grade } from '../solution/grade-file.ts';
import type { GradeHost, GradeJob, GradeListener } from '../solution/job.ts';
import { findSolution } from './submissions.ts';

/** One submission, and the settings for grading it. It is plain data, for another process. */
export interface Submission {
  readonly name: string;
  /** The export names, such as `makeRaft`, that mark a TypeScript file as a solution. */
  readonly layers: readonly string[];
  readonly job: Omit<GradeJob, 'file' | 'name'>;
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
  { name, layers, job }: Submission,
  interrupted: AbortSignal,
  listener: GradeListener,
): Promise<Grade> {
  const result = await findSolution(name, layers).then(
    (file) => grade(host, { ...job, name, file }, interrupted, listener),
    (error: unknown) => {
      if (!isUsage(error)) throw error;
      return unloadable(name, error.message);
    },
  );
  const { error = '' } = result;
  return MACHINE_ERRORS.some((pattern) => pattern.test(error)) ? unjudged(name, error) : result;
}
