/** Converts the rows of a grade or a suite to the test cases that all reporters share. */
import { statusOf, type GradeRow, type Grade } from '../grade-rows.ts';
import type { SuiteRow } from '../suite-rows.ts';
import {
  plainFailure,
  runFailure,
  type TestCase,
} from '../../../framework/report/export/test-case.ts';

const STRICTER = ' (stricter checks)';

/** Returns the case of a graded test, and a second one if only the stricter checks have failed. */
export function gradeCases(row: GradeRow): TestCase[] {
  const own = { suite: `${row.file}: ${row.part}`, name: row.test, ...gradeOutcome(row) };
  if (own.failure !== undefined || row.stricter === undefined) return [own];
  return [own, { suite: own.suite, name: row.test + STRICTER, ...gradeOutcome(row.stricter) }];
}

function gradeOutcome(row: GradeRow): Pick<TestCase, 'failure' | 'skipped'> {
  const { verdict, failures, compileErrors, missingExports, unearned, remark } = row;
  if (compileErrors !== undefined)
    return { failure: plainFailure('crash', 'compile error', compileErrors) };
  if (failures[0] !== undefined) return { failure: runFailure(failures[0]) };
  if (missingExports !== undefined)
    return { skipped: `the solution does not export ${missingExports.join(' and ')}` };
  if (row.ran === 0 && unearned !== undefined)
    return { skipped: `not run and no points, because ${unearned}` };
  if (row.ran === 0) return { skipped: row.notRun ?? row.unsupported ?? remark ?? 'not run' };
  if (verdict !== 'pass')
    return { failure: plainFailure(verdict, verdict, remark ?? statusOf(row)) };
  if (row.ran < row.seeds) return { skipped: `only ${row.ran} of ${row.seeds} seeds were run` };
  return unearned === undefined ? {} : { skipped: `no points, because ${unearned}` };
}

/** Returns a failed case if a solution has a problem that belongs to none of its tests. */
export function solutionCases({ file, error, notJudged, verdict, remarks }: Grade): TestCase[] {
  const drift = verdict === 'nondeterministic' ? remarks.join('\n') : undefined;
  const problem = error ?? notJudged ?? drift;
  if (!problem) return [];
  return [{ suite: file, name: 'all tests', failure: plainFailure(verdict, verdict, problem) }];
}

/** Like {@link gradeCases}, for a row of `suite`. */
export function suiteCases(row: SuiteRow): TestCase[] {
  const { part: suite, test: name, wallMs, verdict, failure, remarks, stricter } = row;
  const identity = { suite, name, wallMs };
  if (failure !== undefined) return [{ ...identity, failure: runFailure(failure) }];
  if (verdict !== 'pass')
    return [{ ...identity, failure: plainFailure(verdict, verdict, remarks.join('; ')) }];
  return [identity, ...(stricter ? suiteCases({ ...stricter, test: name + STRICTER }) : [])];
}
