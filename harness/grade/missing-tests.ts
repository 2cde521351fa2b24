/** Finds the tests of the requested labs for which a TypeScript solution has no code. */
import type { Pack } from '../define/pack.ts';
import type { CodeInfo } from '../run/job.ts';
import { authorshipOf, withAuthorship } from './authorship.ts';
import { gradedTests, layersOf, solutionExports, type GradedTest } from './grading.ts';

/**
 * Returns the tests of `labs` that would run none of the solution's code. Each says in `unearned`
 * why it earns no points.
 * @param planned the tests that do run
 * @param reference the components that `--reference` replaces
 */
export function missingTests(
  packs: readonly Pack[],
  labs: readonly string[],
  planned: readonly GradedTest[],
  code: CodeInfo,
  reference?: readonly string[],
): GradedTest[] {
  const scenarios = new Set(planned.map(({ scenario }) => scenario));
  const ofLabs = gradedTests(packs, labs, layersOf(packs, [])).filter(
    ({ lab, scenario }) => lab !== undefined && !scenarios.has(scenario),
  );
  const ofSystems = packs
    .filter(({ lab, name }) => lab === undefined && labs.includes(name))
    .filter((pack) => !pack.scenarios.some(({ name }) => scenarios.has(name)))
    .flatMap(({ name }) =>
      gradedTests(packs, [name], solutionExports(packs, [name]))
        .filter(({ missingExports, isRequired }) => missingExports === undefined || isRequired)
        .map((test) => ({ ...test, unearned: `the solution has no code for ${name}` })),
    );
  const authorship = authorshipOf(packs, ofLabs, code, reference);
  return [...withAuthorship(packs, ofLabs, authorship, []), ...ofSystems];
}
