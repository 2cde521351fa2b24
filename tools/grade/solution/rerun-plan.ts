/** Changes the plan of a grade according to the failures of the previous grade. */
import type { GradedTest } from '../grading.ts';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import type { GradeJob } from './job.ts';
import { gradedTestOf, testsOf, type GradePlan, type Stage } from './stages.ts';
import { NO_STORED_FAILURE } from './stored-failures.ts';

/**
 * Moves earlier failures and their labs to the front. For Go, all official tests still precede the
 * additional ones, which depend on their results. For `--only-failed`, it also drops the tests that
 * passed, except that a quick grade continues with Faultlab's scenarios.
 * @throws UserCodeError if `--only-failed` leaves a scored grade without a test
 */
export function withStoredFailures(plan: GradePlan, job: GradeJob): GradePlan {
  const { isQuick = false, repeated = [], earlier = [] } = job;
  const failed = new Set([...repeated, ...earlier].map(({ name }) => name));
  if (failed.size === 0) return plan;
  const arranged = <T>(
    tests: readonly T[],
    graded: (test: T) => GradedTest,
    keepsScenarios: boolean,
  ): T[] => {
    const rank = (test: T): number => Number(!failed.has(graded(test).name));
    const labs = tests.toSorted((a, b) => rank(a) - rank(b)).map((test) => graded(test).lab);
    // A quick grade prints one summary per lab, so the tests of a lab stay together.
    const group = (test: T): number => (isQuick ? labs.indexOf(graded(test).lab) : 0);
    return tests
      .filter(
        (test) =>
          repeated.length === 0 || rank(test) === 0 || (keepsScenarios && !graded(test).isOfficial),
      )
      .toSorted((a, b) => group(a) - group(b) || rank(a) - rank(b));
  };
  const priorityOf = (stage: Stage): number =>
    Number(testsOf(stage).some(({ name, isOfficial }) => isOfficial && failed.has(name)));
  const ordered = plan.stages.toSorted((a, b) => priorityOf(b) - priorityOf(a));
  const stages = ordered.map((stage) =>
    'suite' in stage
      ? { ...stage, tests: arranged(stage.tests, (test) => gradedTestOf(test, stage), false) }
      : { ...stage, tests: arranged(stage.tests, (test) => test, isQuick) },
  );
  if (repeated.length === 0) return { ...plan, stages };
  if (!isQuick && stages.every(({ tests }) => tests.length === 0)) {
    throw new UserCodeError(NO_STORED_FAILURE);
  }
  const passed = isQuick ? 'official tests' : 'tests';
  return {
    ...plan,
    stages,
    notes: [...plan.notes, `Not run: the ${passed} that did not fail last time.`],
  };
}
