/** The stages in which a grade runs its tests. */
import type { CourseTest, TestSuite } from '../../../go/course/node-test-suite.ts';
import type { GradedTest } from '../../../harness/grade/grading.ts';
import type { CodeInfo } from '../../../harness/run/job.ts';
import type { Authorship } from '../../../harness/grade/authorship.ts';

/** Tests from the course's own test files, which run on the deterministic Go runtime. */
export interface CourseStage {
  readonly file: string;
  readonly suite: TestSuite;
  readonly tests: readonly CourseTest[];
  /** True to run the tests under the race detector. They then count as additional tests. */
  readonly isRaced?: boolean;
}

/** Ports of the official tests, or additional scenarios, which run in the simulator. */
export interface ScenarioStage {
  readonly file: string;
  readonly tests: readonly GradedTest[];
}

export type Stage = CourseStage | ScenarioStage;

export interface GradePlan {
  readonly code: CodeInfo;
  /** Whose code runs in each component of the labs. */
  readonly authorship?: readonly Authorship[];
  /** The official tests of all labs come first, and then the additional scenarios. */
  readonly stages: readonly Stage[];
  /** Notes for the user that say which tests decide the verdict, and which are not run. */
  readonly notes: readonly string[];
  /** The official tests that no stage has, because their ports do not apply to Go. */
  readonly omitted?: readonly GradedTest[];
  /** The tests of required labs that no stage has, for lack of code. They earn no points. */
  readonly missing?: readonly GradedTest[];
}

/** Converts a test from the course's Go files to the type that the report uses for all tests. */
export function gradedTestOf(
  test: CourseTest,
  { isRaced = false }: Pick<CourseStage, 'isRaced'>,
): GradedTest {
  const { folder, lab, part } = test;
  const flag = isRaced ? ' -race' : '';
  const [name, scenario] = [`${test.name}${flag}`, `go test${flag} ./${folder}`];
  return { name, scenario, lab, part, isOfficial: !isRaced, set: [], weight: 1 };
}

/** Returns the tests of a stage in the form that the report uses. */
export function testsOf(stage: Stage): readonly GradedTest[] {
  return 'suite' in stage ? stage.tests.map((test) => gradedTestOf(test, stage)) : stage.tests;
}
