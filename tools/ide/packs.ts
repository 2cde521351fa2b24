import type { Pack } from '../../framework/pack/pack.ts';
import { gradedTests, type GradedTest } from '../grade/grading.ts';
import { layersOf } from '../../scenarios/solution-exports.ts';
import { lab0 } from '../../scenarios/lab0-tasks/pack.ts';
import { labPacks } from '../../scenarios/labs.ts';

/** The labs that the page has, in order. */
export const packs: readonly Pack[] = [lab0, ...labPacks];

/** Returns all tests of a lab such as `3`, or of a part such as `3A`. */
export function testsOf(labOrPart: string): readonly GradedTest[] {
  return gradedTests(packs, [labOrPart], layersOf(packs, []));
}

/** Returns the part that a test belongs to, or the empty string for a test outside of the labs. */
export function partOf(test: string): string {
  const tests = packs.flatMap(({ lab }) => testsOf(String(lab)));
  return tests.find(({ name }) => name === test)?.part ?? '';
}
