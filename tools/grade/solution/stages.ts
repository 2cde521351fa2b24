/** The stages in which a grade runs its tests. */
import { TEST_PACKAGES } from '../../go/build/course-packages.ts';
import type { CourseTest, TestSuite } from '../../go/course/node-test-suite.ts';
import type { GradedTest } from '../grading.ts';
import type { Authorship } from '../authorship.ts';
import type { CodeInfo } from '../../../framework/loader/user-code/code-info.ts';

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
  /** The names of the tests that need a part which is not written yet. Default: none. */
  readonly unwritten?: readonly string[];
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

/**
 * The package that earns the points of each component. Before 2025, the labs had no lock and no
 * separate replicated state machine, so those scenarios count toward the lab's only package.
 */
export const PACKAGES: Readonly<Record<string, readonly [since2025: string, before: string]>> = {
  mapreduce: ['mr', 'mr'],
  kv: ['kvsrv1', 'kvsrv'],
  lock: ['kvsrv1/lock', 'kvsrv'],
  raft: ['raft1', 'raft'],
  rsm: ['kvraft1/rsm', 'kvraft'],
  kvraft: ['kvraft1', 'kvraft'],
  shardkv: ['shardkv1/shardgrp', 'shardkv'],
};

/** Converts a test from the course's Go files to the type that the report uses for all tests. */
export function gradedTestOf(
  test: CourseTest,
  { isRaced = false }: Pick<CourseStage, 'isRaced'>,
): GradedTest {
  const { folder, lab, part } = test;
  const flag = isRaced ? ' -race' : '';
  const [name, scenario] = [`${test.name}${flag}`, `go test${flag} ./${folder}`];
  const solution = TEST_PACKAGES.find((one) => one.folder === folder)?.solution ?? folder;
  const owners = Object.keys(PACKAGES).filter((owner) => PACKAGES[owner]!.includes(solution));
  const component = owners.find((owner) => owner === solution) ?? owners[0] ?? folder;
  const goTest = isRaced ? 'race' : 'plain';
  return { name, scenario, lab, part, component, goTest, isOfficial: !isRaced, set: [], weight: 1 };
}

/** Returns the tests of a stage in the form that the report uses. */
export function testsOf(stage: Stage): readonly GradedTest[] {
  return 'suite' in stage ? stage.tests.map((test) => gradedTestOf(test, stage)) : stage.tests;
}
