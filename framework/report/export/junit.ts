import { isAsExpected, type RunResult } from '../../definitions/judge/result.ts';
import { sweptSeed } from '../../definitions/define/run-seed.ts';
import type { SweepSummary } from '../../harness/sweep/summary.ts';
import { attributes, escaped } from './xml.ts';
import { sum } from '../../common/sum.ts';
import { plainFailure, runFailure, type TestCase } from './test-case.ts';
import { failureOf } from '../../definitions/judge/run-failure.ts';
import type { OtherRun } from '../../harness/sweep/other-tests.ts';

/** Converts one seed of a sweep to a test case. */
export function junitCase(result: RunResult): TestCase {
  const { scenario: suite, wallMs, expected, story = [] } = result;
  // A case keeps its name from one commit to the next, wherever its search ends.
  const identity = { suite, name: `seed ${sweptSeed(result)}`, wallMs };
  if (isAsExpected(result)) return identity;
  const details = [
    ...(expected === 'pass' ? [] : [`expected: ${expected}`]),
    ...story.map(({ timeUs, who, text }) => `${timeUs / 1000} ms  ${who}  ${text}`),
  ];
  return { ...identity, failure: runFailure({ ...failureOf(result), details }) };
}

/**
 * Formats a sweep as a JUnit test suite with one test case per seed. A vacuous, interrupted or
 * nondeterministic sweep gets an extra failing test case.
 */
export function junitSuite(
  { scenario, tooLow, drift, isInterrupted }: SweepSummary,
  seeds: readonly TestCase[],
): string {
  const missing = [
    ...tooLow.map((text) => `vacuous: ${text}`),
    ...(drift === undefined ? [] : [drift]),
    ...(isInterrupted ? ['the sweep was interrupted'] : []),
  ];
  if (missing.length === 0) return suiteElement(scenario, seeds);
  const failure = plainFailure('vacuous', 'the whole sweep', missing.join('; '));
  return suiteElement(scenario, [...seeds, { suite: scenario, name: 'all seeds', failure }]);
}

/** Returns one test case for each run between a sweep's seeds, and for each test without a run. */
export function otherTestCases(
  { scenario, otherTests }: SweepSummary,
  runs: readonly OtherRun[],
): TestCase[] {
  const { notReached = [], skipped = [] } = otherTests ?? {};
  const suite = `${scenario}: other tests`;
  return [
    ...runs
      .filter((run) => run.skipped === undefined)
      .map(({ test, seed, failure }) => ({
        suite,
        name: `${test}, seed ${seed}`,
        failure: failure && runFailure(failureOf(failure)),
      })),
    ...notReached.map((name) => ({ suite, name, skipped: 'the sweep ended before its turn' })),
    ...skipped.map(({ test, reason }) => ({ suite, name: test, skipped: `because ${reason}` })),
  ];
}

/** Formats test cases as one JUnit test suite per group, for {@link junitFile}. */
export function junitSuites(cases: readonly TestCase[]): string[] {
  const suites = Map.groupBy(cases, ({ suite }) => suite);
  return Array.from(suites, ([name, own]) => suiteElement(name, own));
}

/** Wraps formatted test suites in a JUnit XML document. */
export function junitFile(suites: readonly string[]): string {
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n${suites.join('')}</testsuites>\n`;
}

function suiteElement(name: string, cases: readonly TestCase[]): string {
  const count = (tag: string): number => cases.filter((one) => tagOf(one) === tag).length;
  const suite = {
    name,
    tests: cases.length,
    failures: count('failure'),
    errors: count('error'),
    skipped: count('skipped'),
    time: inSeconds(sum(cases, ({ wallMs = 0 }) => wallMs)),
  };
  return `  <testsuite${attributes(suite)}>\n${cases.map(caseElement).join('')}  </testsuite>\n`;
}

/** Returns the element that gives a case's result. A case that has passed has none. */
function tagOf({ failure, skipped }: TestCase): string | undefined {
  if (failure !== undefined) return failure.verdict === 'crash' ? 'error' : 'failure';
  return skipped === undefined ? undefined : 'skipped';
}

function caseElement(test: TestCase): string {
  const { suite, name, wallMs = 0, failure, skipped } = test;
  const head = attributes({ classname: suite, name, time: inSeconds(wallMs) });
  const tag = tagOf(test);
  if (tag === undefined) return `    <testcase${head}/>\n`;
  const { type, message = skipped, text = '' } = failure ?? {};
  const inner = `<${tag}${attributes({ message, type })}>${escaped(text)}</${tag}>`;
  return `    <testcase${head}>${inner}</testcase>\n`;
}

function inSeconds(ms: number): string {
  return (ms / 1000).toFixed(3);
}
