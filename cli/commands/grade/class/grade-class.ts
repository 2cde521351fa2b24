import { unjudged, unloadable, type Grade } from '../../../../report/grade/grade-rows.ts';
import { ExitCode } from '../../../../report/exit-code.ts';
import { isUsage } from '../../../terminal/errors.ts';
import { grade } from '../grade-file.ts';
import type { GradeJob } from '../job.ts';
import { both, FullTeller, type Teller } from '../tellers.ts';
import { codeIn } from './handed-in.ts';
import { KeptGrades } from './kept.ts';

/** What people have handed in, and how to grade it. */
export interface ClassJob {
  readonly names: readonly string[];
  /** What a file may export. */
  readonly layers: readonly string[];
  readonly job: Omit<GradeJob, 'file' | 'name'>;
  /** Take up the grades that an earlier command came to. */
  readonly isResumed: boolean;
}

/** Columns of a report. */
const REPORT_WIDTH = 100;

/** Errors that say nothing about a solution: there is no Go, or no room to build it. */
const OF_MACHINE: RegExp =
  /Install Go |signal: killed|no space left|cannot allocate memory|too many open files/;

/**
 * Grade one after the other. Each has a report of its own; what is wrong with one solution, or with
 * how it was handed in, is told of it, and the others are graded.
 */
export async function* gradeClass(
  { names, layers, job, isResumed }: ClassJob,
  interrupted: AbortSignal,
  teller: Teller,
): AsyncGenerator<Grade, void, void> {
  const { labs, range, pack } = job;
  const kept = new KeptGrades({ labs, range, pack });
  for (const name of names) {
    if (interrupted.aborted) return;
    const before = isResumed ? kept.find(name) : undefined;
    const found = before ?? (await gradeOne(name));
    teller.end(found);
    yield found;
  }

  async function gradeOne(name: string): Promise<Grade> {
    const report: string[] = [];
    const full = new FullTeller((text) => void report.push(text), REPORT_WIDTH);
    const found = await gradeCode(name, full);
    if (names.length === 1 || found.isInterrupted || found.notJudged !== undefined) return found;
    full.end(found);
    kept.keep(name, found, report);
    return found;
  }

  async function gradeCode(name: string, full: Teller): Promise<Grade> {
    let file: string;
    try {
      file = await codeIn(name, layers);
    } catch (error) {
      if (isUsage(error)) return unloadable(name, error.message);
      throw error;
    }
    const own = { ...job, file, name };
    const found = await grade(own, interrupted, both(teller.listen(own), full.listen(own)));
    const { error } = found;
    if (error !== undefined && OF_MACHINE.test(error)) return unjudged(name, error);
    if (names.length === 1 || !found.isInterrupted) return found;
    // Tests that were not run would count as failed.
    return {
      ...unjudged(name, 'interrupted'),
      isInterrupted: true,
      exitCode: ExitCode.interrupted,
    };
  }
}
