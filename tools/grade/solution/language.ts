/** The decisions of a scenario stage that depend on the language of the solution. */
import { isFolder } from '../../../framework/loader/user-code/node-source-folder.ts';
import type { GradeRow } from '../grade-rows.ts';
import type { GradedTest } from '../grading.ts';
import type { SeedTally, Unrun } from '../outcome.ts';
import type { SeedResults } from '../run-test.ts';
import { isAboutSolution, type Runner } from './job.ts';

export interface Language {
  /** Returns true for an error that ends only one test. Any other error ends the grade. */
  readonly isAboutCode: (error: unknown) => error is Error;
  /** See `Schedule.unrunAfter`. */
  unrunAfter(error: Error, test: GradedTest, runner: Runner): Unrun | undefined;
  /** Returns why a test cannot run after these rows of its lab, or undefined if it can. */
  whyNotRun?(test: GradedTest, earlier: readonly GradeRow[]): Unrun | undefined;
  /** Adds the explanation of the first failure to a test's results. */
  withDetails?(tally: SeedTally, test: GradedTest, results: SeedResults): Promise<SeedTally>;
}

/** The plan of a TypeScript solution already says which tests need a file that does not compile. */
export function typeScriptLanguage(file: string): Language {
  return {
    // The other files of a folder may still work.
    isAboutCode: (error): error is Error => isAboutSolution(error) && isFolder(file),
    // After an error in a run, the next test with the same layers may not call that code.
    unrunAfter: ({ message }, _test, { isOpen }) =>
      isOpen ? { kind: 'notCompiled', errors: message } : undefined,
  };
}
