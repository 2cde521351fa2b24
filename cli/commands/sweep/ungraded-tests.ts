/** Chooses the scenarios that test the parts of our labs and systems that no student writes. */
import type { Pack } from '../../../framework/pack/pack.ts';
import type { UngradedTest } from '../../running/other-tests.ts';
import type { SkippedTest } from '../../../framework/definitions/files/other-tests.ts';

/** The seeds of an ungraded scenario for every hundred seeds of the sweep. */
const USUAL_SEEDS = 3;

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
