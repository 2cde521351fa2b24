import { shortReason } from '../../../../tools/go/course/explain.ts';
import type { TestResult } from '../../../../tools/go/course/node-test-runner.ts';
import {
  plainFailure,
  runFailure,
  type TestCase,
} from '../../../../framework/report/export/test-case.ts';
import {
  isUnsuccessful,
  repeatCommand,
  type TestInvocation,
} from '../../../../tools/grade/go/failure-report.ts';

/**
 * Converts the result of one of the course's tests for the reporters.
 * @param details the lines that explain the test's first failure
 */
export function testCaseOf(
  { test, runs, compileErrors }: TestResult,
  details: readonly string[],
  invocation: TestInvocation,
): TestCase {
  const identity = { suite: test.folder, name: test.name };
  if (compileErrors !== undefined)
    return { ...identity, failure: plainFailure('crash', 'compile error', compileErrors) };
  const run = runs.find(isUnsuccessful);
  if (run === undefined) {
    const hasPassed = runs.some(({ status }) => status === 'passed');
    return hasPassed ? identity : { ...identity, skipped: runs[0]?.reason ?? 'skipped' };
  }
  const verdict = run.status === 'failed' ? 'violation' : 'unknown';
  const repro = repeatCommand(invocation, test, run.seed);
  return {
    ...identity,
    failure: runFailure({ verdict, reason: shortReason(run), details, repro }),
  };
}
