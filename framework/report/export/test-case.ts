/** The results of `test`, `grade`, `suite` and `sweep`, in the form that all reporters share. */
import type { RunFailure } from '../../definitions/judge/run-failure.ts';
import type { Verdict } from '../../definitions/define/verdict.ts';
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
export function runFailure(
  run: Omit<RunFailure, 'seed'> & {
    readonly where?: string | undefined;
    readonly details?: readonly string[] | undefined;
  },
): CaseFailure {
  const { verdict, check, reason = '', where, details = [], repro } = run;
  const message = reason === '' ? `unexpected ${verdict}` : reason;
  const place = where === undefined ? [] : `at ${where}`;
  // Repeat the message in the text, because GitLab shows only the text.
  const text = [message, place, details, checkLabel(run) ?? [], repro].flat().join('\n');
  return { verdict, type: check ?? verdict, message, text };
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
