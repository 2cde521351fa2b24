import type { GradedTest } from '../../../harness/grade/grading.ts';
import type { RunResult } from '../../../harness/judge/result.ts';
import type { SeedRange } from '../../../harness/define/seed-range.ts';
import type { GradeRow } from '../../../report/grade/grade-rows.ts';
import { WorkersClosed } from '../../../harness/workers/node-workers.ts';
import type { CodeInfo } from '../../../harness/run/job.ts';

/** What to grade, and how. */
export interface GradeJob {
  /** The code: a file, or a folder with a module in Go. */
  readonly file: string;
  /** What the user calls it: of an archive, its own name. */
  readonly name: string;
  /** Systems of the user's. */
  readonly pack: readonly string[] | undefined;
  /** Labs, parts of labs or systems; none = the labs whose layers the file exports. */
  readonly labs: readonly string[];
  /** Seeds of an official test; scenarios beyond may have several times as many. */
  readonly range: SeedRange;
  readonly jobs: number;
  /** How many kinds of failures are shrunk. */
  readonly shrunk: number;
}

/** Told of a grade that goes on. */
export interface GradeListener {
  begin?(tests: readonly GradedTest[], code: CodeInfo): void;
  result?(test: GradedTest, at: number, done: number): void;
  row?(row: GradeRow): void;
  /** The tests are over; what is left may take its time. */
  doing?(what: string): void;
}

/** The last run that was done, for whoever wants to see it done again. */
export interface LastRun {
  readonly test: GradedTest;
  readonly result: RunResult;
}

/** What was not done because somebody interrupted it comes to this. */
export function unlessClosed<T>(instead: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof WorkersClosed) return instead;
    throw error;
  };
}
