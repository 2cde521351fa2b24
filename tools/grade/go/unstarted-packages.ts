/** Finds the tests that grade a Go package which is missing, or is still the course's skeleton. */
import type { LabModule } from '../../go/build/node-module.ts';
import { TEST_PACKAGES } from '../../go/build/course-packages.ts';
import type { CourseTest } from '../../go/course/node-test-suite.ts';
import type { GradedTest } from '../grading.ts';
import { gradedTestOf, PACKAGES } from '../solution/stages.ts';

/** Sets `unearned` on a scenario if the student has not started the package that it grades. */
export function markUnstarted(test: GradedTest, { edition, started }: LabModule): GradedTest {
  const folders = PACKAGES[test.component];
  if (folders === undefined || folders.some((folder) => started.includes(folder))) return test;
  return { ...test, unearned: reasonFor(folders[edition >= 2025 ? 0 : 1]) };
}

/**
 * Returns the tests of unstarted packages. The official tests of a package come from the course's
 * test files, or from their ports if the files are missing too.
 * @param scenarios ports and additional scenarios
 */
export function unstartedTests(
  module: LabModule,
  courseTests: readonly CourseTest[],
  scenarios: readonly GradedTest[],
): GradedTest[] {
  const official = courseTests
    .filter(({ isStarted }) => !isStarted)
    .map((test) => {
      const { folder, solution = folder } = TEST_PACKAGES.find(
        (one) => one.folder === test.folder,
      )!;
      return { ...gradedTestOf(test, {}), unearned: reasonFor(solution) };
    });
  const hasTestFile = ({ isOfficial, unearned }: GradedTest): boolean =>
    isOfficial && official.some((test) => test.unearned === unearned);
  const others = scenarios
    .map((test) => markUnstarted(test, module))
    .filter((test) => test.unearned !== undefined && !hasTestFile(test));
  return [...official, ...others];
}

function reasonFor(folder: string): string {
  return `the package ${folder} is missing or not started`;
}
