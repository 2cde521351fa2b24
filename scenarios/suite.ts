import type { CourseCatch, CourseFigure, Pack } from '../framework/pack/pack.ts';
import type { Scenario } from '../framework/definitions/define/scenario.ts';

/** One of the course's tests, as listed by `faultlab suite`. */
export interface SuiteTest {
  /** The test name, such as `TestInitialElection3A`. */
  readonly test: string;
  readonly scenario: Scenario;
  readonly lab: number;
  /** The lab part, such as `3A`, or just the lab number if the lab has no parts. */
  readonly part: string;
  /** The course's published measurements for this test, if any. */
  readonly course: CourseFigure | undefined;
}

/** Returns the course's tests from all packs, in their official order. */
export function suiteOf(packs: readonly Pack[]): readonly SuiteTest[] {
  return packs.flatMap(({ lab, scenarios, gradedTests = [], courseFigures = {} }) =>
    gradedTests.flatMap(([name, part]) => {
      const scenario = scenarios.find((one) => one.name === name);
      if (lab === undefined || scenario?.test === undefined) return [];
      return [{ test: scenario.test, scenario, lab, part, course: courseFigures[scenario.test] }];
    }),
  );
}

/** Returns the tests that belong to a lab (`3`) or a lab part (`3C`, case-insensitive). */
export function ofLab(tests: readonly SuiteTest[], name: string): readonly SuiteTest[] {
  const wanted = name.toUpperCase();
  return tests.filter(({ lab, part }) => wanted === String(lab) || wanted === part);
}

/** Returns the names that {@link ofLab} accepts, such as `2`, `3` and `3A`. */
export function labsAndParts(tests: readonly SuiteTest[]): readonly string[] {
  return [...new Set(tests.flatMap(({ lab, part }) => [String(lab), part]))];
}

/** Summarizes how often the course's own Go test suite caught a bug. */
export function courseText({ passes, caught, seconds }: CourseCatch): string {
  const after = seconds === undefined ? '' : `, after ${seconds} s`;
  return `the course's Go tests caught it in ${caught} of ${passes} six-minute runs${after}`;
}
