import {
  unjudged,
  unloadable,
  type Grade,
  type GradeRow,
} from '../../../../harness/grade/grade-rows.ts';
import { ExitCode } from '../../../../harness/judge/exit-code.ts';
import { isUsage } from '../../../terminal/errors.ts';
import { grade } from '../grade-file.ts';
import type { GradeJob, GradeListener } from '../job.ts';
import { combined, TableReporter, type GradeReporter } from '../reporters.ts';
import { findSolution } from './submissions.ts';
import { KeptGrades } from './kept.ts';
import { shrinkFirstFailure } from '../shrink-failures.ts';
import { forStudent } from './student-report.ts';

/** The submissions of a class, and the settings for grading them. */
export interface ClassJob {
  readonly names: readonly string[];
  /** The export names, such as `makeRaft`, that mark a TypeScript file as a solution. */
  readonly layers: readonly string[];
  readonly job: Omit<GradeJob, 'file' | 'name'>;
  /** True to reuse the grades that an earlier command saved. */
  readonly isResumed: boolean;
  /** True to shrink a failure before its grade is reported, because the JSON describes both. */
  readonly shrinksFirst: boolean;
}

/** The line width of a saved report. */
const REPORT_WIDTH = 100;

/** Errors of the machine, such as a missing Go or a full disk, which must not lower a score. */
const MACHINE_ERRORS: readonly RegExp[] = [
  /Install Go |Use a release from Go/,
  /signal: killed|no space left|cannot allocate memory|too many open files/,
  /the disk is full|quota exceeded|: cannot be written/,
];

const isMachineError = (message: string): boolean =>
  MACHINE_ERRORS.some((pattern) => pattern.test(message));

/**
 * Grades the submissions one at a time, and saves a report for each. An error in one submission
 * becomes its grade and does not affect the others.
 */
export async function* gradeClass(
  { names, layers, job, isResumed, shrinksFirst }: ClassJob,
  interrupted: AbortSignal,
  reporter: GradeReporter,
): AsyncGenerator<Grade, void, void> {
  const { labs, requiresLabs, range, pack, reference, tests, extraMs, timeoutMs } = job;
  const settings = { labs, requiresLabs, range, pack, reference, tests, extraMs, timeoutMs };
  const kept = new KeptGrades(settings);
  for (const name of names) {
    if (interrupted.aborted) return;
    const before = isResumed ? kept.find(name) : undefined;
    if (before !== undefined) reporter.resume?.(before.rows);
    const found = before?.grade ?? (await gradeOne(name));
    reporter.end(found);
    yield found;
  }

  async function gradeOne(name: string): Promise<Grade> {
    const report: string[] = [];
    const rows: GradeRow[] = [];
    const full = new TableReporter((text) => void report.push(text), REPORT_WIDTH);
    const own = { ...job, name, file: name };
    const found = await findSolution(name, layers).then(
      (file) => {
        own.file = file;
        return gradeCode(own, combined(full.listen(own), { row: (row) => void rows.push(row) }));
      },
      (error: unknown) => {
        if (!isUsage(error)) throw error;
        return (isMachineError(error.message) ? unjudged : unloadable)(name, error.message);
      },
    );
    if (names.length === 1 || found.isInterrupted || found.notJudged !== undefined) return found;
    // The student does not receive the saved runs.
    full.end({ ...found, kinds: found.kinds.map((kind) => ({ ...kind, folder: undefined })) });
    kept.keep(
      name,
      { grade: found, rows },
      report.map((text) => forStudent(text, own)),
    );
    return found;
  }

  async function gradeCode(own: GradeJob, listener: GradeListener): Promise<Grade> {
    const { name } = own;
    const graded = await grade(own, interrupted, combined(reporter.listen(own), listener));
    const found = shrinksFirst ? await shrinkFirstFailure(graded, own, interrupted) : graded;
    const { error } = found;
    if (error !== undefined && isMachineError(error)) return unjudged(name, error);
    if (names.length === 1 || !found.isInterrupted) return found;
    // Give no score to an interrupted grade, because the tests that did not run would count as
    // failed.
    return {
      ...unjudged(name, 'interrupted'),
      isInterrupted: true,
      exitCode: ExitCode.interrupted,
    };
  }
}
