/**
 * The first stage of a grade: chooses the tests of a TypeScript solution, and decides which of them
 * can earn points. `run-graded.ts` runs the tests, and `score.ts` scores their outcomes.
 */
import {
  componentsOf,
  layersOfComponents,
} from '../../framework/definitions/define/lab-component.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import { authorshipOf, withAuthorship, type Authorship } from './authorship.ts';
import { gradedTests, type GradedTest } from './grading.ts';
import { labsOf, layersOf, solutionExports } from '../../scenarios/solution-exports.ts';
import { MAX_SCORE_WITHOUT_PROTOCOL } from './score.ts';
import type { CodeInfo } from '../../framework/loader/user-code/code-info.ts';

/** The options that select the tests of a grade. */
export interface TestSelection {
  /** Labs, parts of labs or systems. If empty, every lab that the solution implements is graded. */
  readonly labs: readonly string[];
  /** True if the tests of `labs` count toward the score even if the solution lacks their code. */
  readonly requiresLabs?: boolean;
  /** The lab components in which the reference implementation replaces the solution's code. */
  readonly reference?: readonly string[] | undefined;
}

/** The tests that grade a solution. */
export interface TestPlan {
  /** The solution, without the exports that the reference implementation replaces. */
  readonly code: CodeInfo;
  readonly authorship: readonly Authorship[];
  /** The tests to run, in the order of the report. */
  readonly tests: readonly GradedTest[];
  /** The tests of required labs for which the solution has no code. They earn no points. */
  readonly missing: readonly GradedTest[];
}

export function planTests(
  packs: readonly Pack[],
  code: CodeInfo,
  { labs, requiresLabs = false, reference }: TestSelection,
): TestPlan {
  const replaced = layersOfComponents(componentsOf(packs), reference);
  const exported = code.exported.filter((name) => !replaced.includes(name));
  const chosen = gradedTests(packs, labs.length > 0 ? labs : labsOf(packs, exported), exported);
  const authorship = authorshipOf(packs, chosen, code, reference);
  const sources = code.sources!.filter(({ layer }) => exported.includes(layer));
  const tests = withAuthorship(packs, chosen, authorship, sources).map((test) =>
    withConsensusCap(packs, test, code),
  );
  const missing = missingTests(packs, requiresLabs ? labs : [], tests, code, reference);
  return { code: { ...code, exported }, authorship, tests, missing };
}

/** Limits the points of a system whose task is consensus, if its files import Faultlab's Raft. */
function withConsensusCap(
  packs: readonly Pack[],
  test: GradedTest,
  { sources = [] }: CodeInfo,
): GradedTest {
  const { isConsensusLab, contracts = {} } =
    packs.find(({ name }) => name === test.component) ?? {};
  if (isConsensusLab !== true) return test;
  const imports = sources.filter(({ layer }) => layer in contracts).flatMap((one) => one.imports);
  const imported = packs
    .flatMap(({ consensusExports = [] }) => consensusExports)
    .find((name) => imports.includes(name));
  if (imported === undefined) return test;
  const task = 'the task is to implement consensus';
  const reason = `${task}, but the code runs Faultlab's Raft with ${imported}`;
  return { ...test, cap: { score: MAX_SCORE_WITHOUT_PROTOCOL, reason } };
}

/**
 * Returns the tests of `labs` that would run none of the solution's code. Each says in `unearned`
 * why it earns no points.
 * @param planned the tests that do run
 * @param reference the components that `--reference` replaces
 */
function missingTests(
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
