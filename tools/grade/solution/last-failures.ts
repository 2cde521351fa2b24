/**
 * Decides which stored failures `grade` and `test` run first, which they repeat for
 * `--only-failed`, and which they forget.
 */
import type { TestResult } from '../../go/course/node-test-runner.ts';
import type { CourseTest } from '../../go/course/node-test-suite.ts';
import {
  hasSeed,
  isSeedRange,
  seedsIn,
  type SeedRange,
} from '../../../framework/definitions/define/seed-range.ts';
import { failedRun, type TestInvocation } from '../go/failure-report.ts';
import type { Grade, GradeRow } from '../grade-rows.ts';
import { readFailures, writeFailures, type StoredFailure } from './stored-failures.ts';
import type { GradeJob } from './job.ts';
import { sweptSeed } from '../../../framework/definitions/define/run-seed.ts';

/** Returns one stored failure per test, among those that a grade can repeat. */
export function storedFailures(solution: string): readonly StoredFailure[] {
  return readFailures(solution)
    .filter(({ seed, isStress }) => isStress !== true && isSeedRange(seed))
    .filter(({ name }, index, all) => all.findIndex((one) => one.name === name) === index);
}

/** Updates the stored failures of a solution from the rows of its latest grade. */
export function storeFailures(
  job: Omit<GradeJob, 'file' | 'name'>,
  grade: Grade,
  rows: readonly GradeRow[],
): void {
  if (grade.error !== undefined || grade.notJudged !== undefined) return;
  const { labs, range, repeated = [], isQuick = false } = job;
  const isWhole = labs.length === 0 && !grade.isInterrupted && !isQuick;
  // A failure stays until its seed runs again, or until a whole grade shows that its test is gone.
  const isSettled = ({ name, seed, folder, isStress, isUnrun }: StoredFailure): boolean => {
    const row = rows.find(({ test }) => test === name);
    if (row === undefined) return isWhole && folder === undefined;
    if (row.ran === 0 || isStress === true) return false;
    if (repeated.length > 0) return repeated.some((one) => one.name === name && one.seed === seed);
    return isUnrun === true || hasSeed({ ...range, last: range.first + row.ran - 1 }, seed);
  };
  const kept = readFailures(grade.file).filter((failure) => !isSettled(failure));
  const failures = rows.flatMap((row): StoredFailure[] => {
    const { test: name, isOfficial, ran } = row;
    // After an edit, only the whole search of a seed shows whether its failure is gone.
    const [seed] = (row.stricter ?? row).failed.map((one) => sweptSeed({ seed: one }));
    if (seed !== undefined) return [{ name, seed }];
    // Also store an official test that did not run, so that `--only-failed` runs it.
    const isUnrun = isQuick && isOfficial && ran === 0;
    return isUnrun && !kept.some((one) => one.name === name) ? [{ name, seed: '1', isUnrun }] : [];
  });
  writeFailures(grade.file, [...failures, ...kept]);
}

/** The stored failures of the course's Go tests, as `test` reads and updates them. */
export class LastFailures {
  private readonly invocation: TestInvocation;
  private failures: readonly StoredFailure[];

  constructor(invocation: TestInvocation) {
    this.invocation = invocation;
    this.failures = readFailures(invocation.path);
  }

  /** Returns the seeds with which a test failed when they were last run. */
  seedsOf(test: CourseTest): string[] {
    const own = this.failures.filter((one) => this.isOf(test, one) && one.isUnrun !== true);
    return [...new Set(own.map(({ seed }) => seed))];
  }

  /** Yields the seeds of a range, starting with those with which the test has failed. */
  *failedFirst(test: CourseTest, range: SeedRange): Generator<string> {
    const failed = new Set(this.seedsOf(test).filter((seed) => hasSeed(range, seed)));
    yield* failed;
    for (const seed of seedsIn(range)) if (!failed.has(seed)) yield seed;
  }

  /** Replaces what is known about the seeds that have just run. */
  update({ test, runs }: TestResult): void {
    const ran = new Set(runs.map(({ seed }) => seed));
    const others = this.failures.filter((one) => !this.isOf(test, one) || !ran.has(one.seed));
    const failed = runs.filter((run) => failedRun(run) !== undefined);
    if (failed.length === 0 && others.length === this.failures.length) return;
    this.failures = [...failed.map(({ seed }) => ({ ...this.identityOf(test), seed })), ...others];
    writeFailures(this.invocation.path, this.failures);
  }

  /** Includes the options in a test's identity, because the run of a seed depends on them. */
  private identityOf({ name, folder }: CourseTest): Omit<StoredFailure, 'seed'> {
    const { isRaced = false, isStress = false } = this.invocation;
    return { name: isRaced ? `${name} -race` : name, folder, isStress };
  }

  private isOf(test: CourseTest, failure: StoredFailure): boolean {
    const { name, folder = test.folder, isStress = false } = failure;
    const own = this.identityOf(test);
    return name === own.name && folder === own.folder && isStress === own.isStress;
  }
}
