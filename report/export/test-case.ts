/** The results of `test`, `grade`, `suite` and `sweep`, in the form that all reporters share. */
import { statusOf, type GradeRow, type Grade } from '../../harness/grade/grade-rows.ts';
import type { GradeFailure } from '../../harness/grade/outcome.ts';
import type { SuiteRow } from '../../harness/grade/suite-rows.ts';
import type { Verdict } from '../../harness/judge/verdict.ts';
import { checkLabel } from '../failed-check.ts';

/** One test, or one seed of a sweep. It has passed unless `failure` or `skipped` is set. */
export interface TestCase {
  /** The group of the test, such as a scenario, a Go package, or a part of a lab. */
  readonly suite: string;
  readonly name: string;
  /** Undefined if the time was not measured. */
  readonly wallMs?: number | undefined;
  readonly failure?: CaseFailure | undefined;
  /** Why the test did not run, or does not count. */
  readonly skipped?: string | undefined;
}

export interface CaseFailure {
  readonly verdict: Verdict;
  /** The name of the failed check, or another short classification. */
  readonly type: string;
  readonly message: string;
  /** The message, followed by details and by the command that repeats the failure. */
  readonly text: string;
}

/** Returns a failure that does not belong to one run, such as a compile error. */
export function plainFailure(verdict: Verdict, type: string, message: string): CaseFailure {
  return { verdict, type, message, text: message };
}

/** Describes a run that did not end as expected. */
export function runFailure(run: Omit<GradeFailure, 'seed'>): CaseFailure {
  const { verdict, check, reason = '', where, details = [], repro } = run;
  const message = reason === '' ? `unexpected ${verdict}` : reason;
  const place = where === undefined ? [] : `at ${where}`;
  // Repeat the message in the text, because GitLab shows only the text.
  const text = [message, place, details, checkLabel(run) ?? [], repro].flat().join('\n');
  return { verdict, type: check ?? verdict, message, text };
}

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

export function caseStatus({ failure, skipped }: TestCase): 'passed' | 'failed' | 'skipped' {
  if (failure !== undefined) return 'failed';
  return skipped === undefined ? 'passed' : 'skipped';
}

/** Returns a summary such as `12 passed, 1 failed, 0 skipped`. */
export function caseCounts(cases: readonly TestCase[]): string {
  return ['passed', 'failed', 'skipped']
    .map((status) => `${cases.filter((one) => caseStatus(one) === status).length} ${status}`)
    .join(', ');
}

/** Returns the failed case that stands for a command which could not run all of its tests. */
export function commandFailure(message: string): TestCase {
  const failure = plainFailure('crash', 'incomplete', message);
  return { suite: 'faultlab', name: 'all tests', failure };
}
