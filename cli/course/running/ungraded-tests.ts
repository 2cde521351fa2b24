/** Chooses the scenarios of a lab or system that a sweep runs, although no grade scores them. */
import type { Pack } from '../../../framework/pack/pack.ts';
import type { UngradedTest } from '../../running/other-tests.ts';
import type { SkippedTest } from '../../../framework/definitions/files/other-tests.ts';

/** The seeds of an ungraded scenario for every hundred seeds of the sweep. */
const USUAL_SEEDS = 3;

/** The numbers of servers that the course's tests lack. A majority of them is a special case. */
const OTHER_SIZES = [1, 2, 4];

/** Returns the runs of a scenario of lab 3 or 4 at sizes that the course does not promise. */
export function resizedTests({ lab }: Pack, scenario: string): UngradedTest[] {
  if (lab !== 3 && lab !== 4) return [];
  return OTHER_SIZES.map((servers) => ({
    name: `${scenario} --servers ${servers}`,
    seeds: USUAL_SEEDS,
    resized: { scenario, servers },
  }));
}

/**
 * Returns the tests that complete a sweep of a reference implementation. For a system, these
 * include its variants, but neither its figures nor the scenarios that break an assumption.
 * @param isWanted returns true for a scenario that the sweep covers, but does not run yet
 */
export function ungradedTests(
  { lab, scenarios, unlisted = [], ungradedTests: table = {} }: Pack,
  isWanted: (scenario: string) => boolean,
): { readonly ungraded: UngradedTest[]; readonly skipped: SkippedTest[] } {
  const names = [...scenarios, ...unlisted.filter(({ name }) => name in table)]
    .filter(({ contract, expect }) => lab !== undefined || (contract && expect === 'pass'))
    .map(({ name }) => name)
    .filter(isWanted);
  return {
    ungraded: names
      .filter((name) => table[name]?.skippedAs === undefined)
      .map((name) => ({ name, seeds: table[name]?.seeds ?? USUAL_SEEDS }))
      .toSorted((a, b) => b.seeds - a.seeds),
    skipped: names.flatMap((test) => {
      const kind = table[test]?.skippedAs;
      return kind === undefined ? [] : { test, reason: `${test} is ${kind}` };
    }),
  };
}

/**
 * Returns those of a lab's ungraded tests that also apply to a user's solution.
 * @param reason why they cannot run, if the solution does not fit the lab's main scenario
 */
export function testsForSolution(
  { ungradedTests: table = {} }: Pack,
  tests: readonly UngradedTest[],
  reason: string | undefined,
): ReturnType<typeof ungradedTests> {
  const own = tests.filter(({ name }) => table[name]?.isForSolutions === true);
  if (reason === undefined) return { ungraded: own, skipped: [] };
  return { ungraded: [], skipped: own.map(({ name }) => ({ test: name, reason })) };
}
