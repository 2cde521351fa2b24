import type { CourseFigure, Pack } from '../../framework/harness/pack/pack.ts';
import type { Scenario } from '../../framework/harness/define/scenario.ts';

/** One of the course's tests, as listed by `faultlab suite`. */
export interface SuiteTest {
  /** The test name, such as `TestInitialElection3A`. */
  readonly test: string;
  readonly scenario: Scenario;
  readonly lab: number;
  /** The lab part, such as `3A`, or just the lab number if the test name has no part. */
  readonly part: string;
  /** The course's published measurements for this test, if any. */
  readonly course: CourseFigure | undefined;
}

/** Returns the course's tests from all packs, in their official order. */
export function suiteOf(packs: readonly Pack[]): readonly SuiteTest[] {
  return packs.flatMap(({ lab, scenarios, courseFigures = {} }) =>
    scenarios.flatMap((scenario) => {
      const { test } = scenario;
      if (lab === undefined || test === undefined) return [];
      return [{ test, scenario, lab, part: partOf(test, lab), course: courseFigures[test] }];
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

/** Returns the lab part at the end of a test name. For example, `TestPersist13C` is in 3C. */
function partOf(test: string, lab: number): string {
  const part = test.slice(-2);
  return /^\d[A-Z]$/.test(part) && part.startsWith(String(lab)) ? part : String(lab);
}
