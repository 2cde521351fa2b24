import {
  junitCase,
  junitFile,
  junitSuite,
  junitSuites,
  otherTestCases,
} from '../../framework/report/export/junit.ts';
import type { TestCase } from '../../framework/report/export/test-case.ts';
import { writeFile } from '../../framework/common/node-write-file.ts';
import type { Reporter } from './reporter.ts';
import { namedSummary } from '../../framework/report/compare/comparison.ts';
import type { OtherRun } from '../../framework/harness/sweep/other-tests.ts';

/** Writes a JUnit XML file when the command ends. */
export function junitReporter(file: string): Reporter {
  const suites: string[] = [];
  let seeds: TestCase[] = [];
  let others: OtherRun[] = [];
  return {
    onSweepStart: () => void ([seeds, others] = [[], []]),
    onOtherRun: (run) => void others.push(run),
    onRun: (result) => void seeds.push(junitCase(result)),
    onSweepEnd(sweep) {
      const summary = namedSummary(sweep);
      const cases = seeds.map((one) => ({ ...one, suite: summary.scenario }));
      suites.push(junitSuite(summary, cases), ...junitSuites(otherTestCases(summary, others)));
    },
    onClose: ({ tests }) => writeFile(file, junitFile([...suites, ...junitSuites(tests)])),
  };
}
