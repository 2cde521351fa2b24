/** Chooses the graded tests that a sweep of a lab or system runs in addition to its scenario. */
import { findModules } from '../../../framework/go/build/node-module.ts';
import { isGoCode } from '../../../framework/go/wasm/node-loader.ts';
import { stubOfPart } from '../../../tools/grade/course-steps.ts';
import { scenariosForGo } from '../../../tools/grade/go/go-scenarios.ts';
import { markUnstarted } from '../../../tools/grade/go/unstarted-packages.ts';
import {
  gradedTests,
  layersOf,
  packWithScenario,
  scenarioNamed,
  solutionExports,
  type GradedTest,
} from '../../../tools/grade/grading.ts';
import { planTests } from '../../../tools/grade/plan.ts';
import { mainScenariosOf, type Pack } from '../../../framework/harness/define/pack.ts';
import type { CodeInfo } from '../../../framework/harness/run/job.ts';
import { findStubs } from '../../../framework/harness/user-code/node-stubs.ts';
import { userFile } from '../../../framework/harness/user-code/node-user-code.ts';
import { catalogueFor } from '../../../scenarios/node-on-demand.ts';
import { cannotRun, notWritten, type HuntPlan } from '../../running/hunt.ts';
import type { Runs } from '../../runs.ts';

/** A test, and the reason why it is skipped, if it is. */
interface Candidate {
  readonly test: GradedTest;
  readonly reason?: string | undefined;
}

/** Returns undefined if the scenario's pack has no other graded test. */
export async function planHunt(runs: Runs): Promise<HuntPlan | undefined> {
  const { impl } = runs.options;
  const main = runs.info.name;
  const { packs } = await (runs.options.pack === undefined
    ? catalogueFor({ scenario: main, impl })
    : import('../../../scenarios/loaded-packs.ts'));
  const pack = packWithScenario(packs, main)!;
  const labs = [String(pack.lab ?? pack.name)];
  const code =
    impl === undefined ? undefined : await runs.inspect(impl, solutionExports(packs, labs));
  const all = gradedTests(packs, labs, layersOf(packs, labs));
  let candidates: Candidate[] = all.map((test) => ({ test }));
  if (code !== undefined) {
    candidates = isGoCode(userFile(impl!))
      ? goCandidates(all, userFile(impl!))
      : scriptCandidates(packs, labs, code, runs);
  }
  // A pack's second name, such as `lock` or `craq`, stands only for the tests with that prefix.
  const isWhole = mainScenariosOf(pack)[0]!.name === main;
  const others = candidates.filter(
    ({ test }) => test.name !== main && (isWhole || prefixOf(test.scenario) === prefixOf(main)),
  );
  if (others.length === 0) return undefined;
  const tests = others.flatMap(({ test, reason }) => (reason === undefined ? test : []));
  return {
    tests,
    measurements: tests.filter(({ scenario }) => scenarioNamed(packs, scenario)?.once === true),
    skipped: others.flatMap(({ test, reason }) =>
      reason === undefined ? [] : { test: test.name, reason },
    ),
    code: code?.hash,
  };
}

function scriptCandidates(
  packs: readonly Pack[],
  labs: readonly string[],
  code: CodeInfo,
  { info, options }: Runs,
): Candidate[] {
  const selection = { labs, requiresLabs: true, reference: options.reference };
  const { tests, missing, authorship } = planTests(packs, code, selection);
  const stubs = findStubs(code.sources!.map(({ file }) => userFile(file)));
  const whySkipped = (test: GradedTest): string | undefined => {
    const { missingExports, loadError, component, part } = test;
    if (missingExports) return `the solution does not export ${missingExports.join(', ')}`;
    if (loadError !== undefined) return cannotRun(loadError);
    if (stubOfPart(test, stubs) !== undefined) return notWritten(part);
    // The component that the user has named runs in any case, to test the layers below it.
    if (component === prefixOf(info.name)) return undefined;
    return authorship.find((one) => one.component === component && one.author === 'reference')
      ?.reason;
  };
  return [
    ...tests.map((test) => ({ test, reason: whySkipped(test) })),
    ...missing.map((test) => ({ test, reason: test.unearned ?? 'none of your code would run' })),
  ];
}

function goCandidates(tests: readonly GradedTest[], path: string): Candidate[] {
  const module = findModules(path)[0]!;
  return scenariosForGo(tests, module.edition).map((test) => ({
    test,
    reason:
      test.unscored === 'all'
        ? 'the course demands less of Go code'
        : markUnstarted(test, module).unearned,
  }));
}

function prefixOf(scenario: string): string {
  return scenario.split('/')[0]!;
}
