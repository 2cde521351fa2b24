import type { Implementation } from '../../framework/definitions/define/implementation.ts';
import type { JsonObject } from '../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { gradedTests, type GradedTest } from '../../tools/grade/grading.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { packs } from '../catalogue.ts';
import { courseLayers } from '../lab-components.ts';
import { registry } from './caught.ts';

/** Returns the tests that `grade` runs for these labs or parts. */
export function testsOf(parts: readonly string[]): readonly GradedTest[] {
  return gradedTests(packs, parts, courseLayers);
}

/** Changes to a graded test. */
interface TestChanges extends Pick<Partial<Scenario>, 'checkClasses'> {
  /** Parameters in addition to the test's own. */
  readonly params?: JsonObject;
}

/** Runs one seed of a graded test. */
export async function runGraded(
  { scenario, set, schedule }: GradedTest,
  seed: number | string,
  implementation: Implementation,
  { params: added, ...changes }: TestChanges = {},
): Promise<RunResult> {
  const settings = set.map((setting) => setting.split('='));
  const own = Object.fromEntries(settings.map(([key, value]) => [key!, Number(value)]));
  const changed = { ...registry.scenario(scenario), ...changes };
  const params = { ...own, ...added };
  return (await runScenario(changed, seed, { implementation, params, schedule })).result;
}

/** Runs the seeds from 1 to `seeds` of each test, and describes the runs that do not pass. */
export async function failuresOf(
  tests: readonly GradedTest[],
  implementation: Implementation,
  seeds: number,
): Promise<string[]> {
  const failures: string[] = [];
  for (const test of tests) {
    for (let seed = 1; seed <= seeds; seed++) {
      const { verdict, reason } = await runGraded(test, seed, implementation);
      if (verdict !== 'pass') failures.push(`${test.name}, seed ${seed}: ${reason}`);
    }
  }
  return failures;
}
