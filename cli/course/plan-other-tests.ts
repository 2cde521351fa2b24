/** Chooses the tests that a sweep of a lab or system runs in addition to its scenario. */
import { relative } from 'node:path';
import { findModules } from '../../tools/go/build/node-module.ts';
import { findGoStubs } from '../../tools/go/build/node-unwritten.ts';
import type { Stub } from '../../framework/loader/user-code/stubs.ts';
import { isGoCode } from '../../tools/go/wasm/node-loader.ts';
import { scenariosForGo } from '../../tools/grade/go/go-scenarios.ts';
import { markUnstarted } from '../../tools/grade/go/unstarted-packages.ts';
import { gradedTests, type GradedTest } from '../../tools/grade/grading.ts';
import { layersOf, solutionExports } from '../../scenarios/solution-exports.ts';
import { packWithScenario, scenarioNamed } from '../../framework/pack/registry.ts';
import { planTests } from '../../tools/grade/plan.ts';
import { mainScenariosOf, type Pack } from '../../framework/pack/pack.ts';
import { userFile } from '../../framework/loader/user-code/node-user-code.ts';
import { catalogueFor } from '../../scenarios/node-on-demand.ts';
import { fixtureOfTest, type PlannedSweep, type OtherTestsPlan } from '../running/other-tests.ts';
import { Runs, type OtherFixture } from '../runs.ts';
import { notWritten } from '../../framework/harness/sweep/other-tests.ts';
import { someTests } from '../../framework/report/text/other-tests.ts';
import { byPart, costOf } from '../../tools/grade/test-order.ts';
import { unwrittenPart } from '../../framework/definitions/judge/run-failure.ts';
import { resizedTests, testsForSolution, ungradedTests } from './running/ungraded-tests.ts';
import { neededStubs, stubsByTest } from '../../tools/grade/solution/unwritten-parts.ts';
import { OWN_SEEDS, type SweptPart } from '../../framework/definitions/files/other-tests.ts';
import type { CodeInfo } from '../../framework/loader/user-code/code-info.ts';
import { UserCodeError } from '../../framework/common/user-code-error.ts';

/** A test, and the reason why it is skipped, if it is. */
interface Candidate {
  readonly test: GradedTest;
  readonly reason?: string | undefined;
  /** True if the test needs a part of a lab in Go that is not written. */
  readonly isUnwritten?: boolean;
}

/** The scenarios with faults that get the seeds of parts 4A, 4B and 5A, which have no chaos. */
const INSTEAD_OF_CHAOS = ['rsm/index-again', 'kvraft/appends', 'shardkv/interrupted-moves'];

const BEYOND_COURSE = 'the course demands less of Go code';

/**
 * Plans the sweep of the lab or system that `runs` has opened. It may open another scenario.
 * @throws UserCodeError if one of its tests needs a file that does not load
 */
export async function planOtherTests(runs: Runs): Promise<PlannedSweep> {
  const { impl } = runs.options;
  const main = runs.info.name;
  const { packs } = await (runs.options.pack === undefined
    ? catalogueFor({ scenario: main, impl })
    : import('../../scenarios/loaded-packs.ts'));
  const pack = packWithScenario(packs, main)!;
  const labs = [String(pack.lab ?? pack.name)];
  const code =
    impl === undefined ? undefined : await runs.inspect(impl, solutionExports(packs, labs));
  const all = gradedTests(packs, labs, layersOf(packs, labs));
  let candidates: Candidate[] = all.map((test) => ({ test }));
  const isGo = impl !== undefined && isGoCode(userFile(impl));
  if (code !== undefined) {
    candidates = isGo
      ? goCandidates(packs, all, userFile(impl))
      : scriptCandidates(packs, labs, code, runs);
  }
  // A pack's second name, such as `lock` or `craq`, stands only for the tests with that prefix.
  const isWhole = mainScenariosOf(pack)[0]!.name === main;
  const isCovered = (scenario: string): boolean => isWhole || prefixOf(scenario) === prefixOf(main);
  const own = candidates.filter(({ test }) => isCovered(test.scenario));
  const loadError = own.find(({ test }) => test.loadError !== undefined)?.test.loadError;
  if (loadError !== undefined) throw new UserCodeError(loadError);
  if (own.every(({ test }) => test.name === main)) return { runs };
  const taken = new Set([main, ...all.map(({ scenario }) => scenario)]);
  const rest = ungradedTests(pack, (scenario) => isCovered(scenario) && !taken.has(scenario));
  const usual = otherTestsWithout(main, own, packs);
  const resized = isWhole ? resizedTests(pack, runs.scenario) : [];
  if (impl === undefined)
    return { runs, otherTests: { ...usual, ...rest, ungraded: [...resized, ...rest.ungraded] } };
  if (pack.lab === undefined) {
    const names = rest.ungraded.map(({ name }) => name);
    const reason = `--impl leaves out variants and other ungraded tests (${someTests(names)})`;
    const skipped = [...usual.skipped, ...names.map((test) => ({ test, reason }))];
    return { runs, otherTests: { ...usual, skipped, code: code?.hash } };
  }
  const choosesScenario = isGo
    ? mayNotFitGo(main, own)
    : code?.sources?.some(({ imports }) => imports.includes('NotImplemented'));
  const complete = (plan: OtherTestsPlan, reason: string | undefined): OtherTestsPlan => {
    const { ungraded, skipped } = testsForSolution(
      pack,
      rest.ungraded,
      isGo ? BEYOND_COURSE : reason,
    );
    return { ...plan, ungraded, skipped: [...plan.skipped, ...skipped], code: code?.hash };
  };
  if (choosesScenario !== true) return { runs, otherTests: complete(usual, undefined) };
  const { swept, opened, reasons } = await openWrittenTest(runs, own, packs);
  const tried = own.map(({ test, reason }) => ({ test, reason: reasons.get(test.name) ?? reason }));
  const mainReason = tried.find(({ test }) => test.name === main)?.reason;
  const otherTests = complete(otherTestsWithout(swept, tried, packs), mainReason);
  const parts = partsOf(own, swept);
  return { runs: opened, otherTests: { ...otherTests, parts, isEmpty: swept === undefined } };
}

/** Returns true if a lab in Go is half-finished, or its usual scenario does not apply to Go. */
function mayNotFitGo(main: string, candidates: readonly Candidate[]): boolean {
  const usual = candidates.find(({ test }) => test.name === main);
  if (usual === undefined || candidates.some(({ isUnwritten }) => isUnwritten)) return true;
  // If the whole lab is not started, the usual scenario tests the labs below it.
  return usual.reason !== undefined && candidates.some(({ reason }) => reason === undefined);
}

/** @param swept the name of the test whose seeds the sweep runs */
function otherTestsWithout(
  swept: string | undefined,
  candidates: readonly Candidate[],
  packs: readonly Pack[],
): OtherTestsPlan {
  const others = candidates.filter(({ test }) => test.name !== swept);
  const tests = others.flatMap(({ test, reason }) => (reason === undefined ? test : []));
  return {
    tests,
    measurements: tests.filter((test) => isMeasurement(packs, test)),
    skipped: others.flatMap(({ test, reason }) =>
      reason === undefined ? [] : { test: test.name, reason },
    ),
  };
}

interface WrittenTest {
  /** The name of the opened test. Undefined if no test is left. */
  readonly swept?: string;
  readonly opened: Runs;
  /** The reason to skip each test whose first seed has called a stub, by the test's name. */
  readonly reasons: ReadonlyMap<string, string>;
}

/**
 * Opens the test whose seeds a sweep of a half-finished lab runs: the lab's usual chaos, or else
 * a scenario with faults of its last written part, or else any test.
 */
async function openWrittenTest(
  runs: Runs,
  candidates: readonly Candidate[],
  packs: readonly Pack[],
): Promise<WrittenTest> {
  const open = ({ scenario, options }: OtherFixture): Promise<Runs> =>
    Runs.next(runs, scenario, options, runs.interrupted);
  const runnable = candidates.flatMap(({ test, reason }) => {
    if (reason === BEYOND_COURSE && test.isChaos === true)
      return { ...test, set: [...test.set, 'safetyOnly=true'] };
    return reason === undefined && !isMeasurement(packs, test) ? test : [];
  });
  const rankOf = ({ name, isChaos }: GradedTest): number =>
    name === runs.info.name ? 0 : isChaos === true || INSTEAD_OF_CHAOS.includes(name) ? 1 : 2;
  const isPreferred = (test: GradedTest): boolean =>
    isScored(test) && test.component === prefixOf(runs.info.name);
  // The cost of a seed is also the budget of the other tests, so it should be about as usual.
  const distanceOf = (test: GradedTest): number =>
    Math.abs(costOf(test) - costOf({ scenario: runs.info.name }));
  const tests = runnable.toSorted(
    (a, b) =>
      rankOf(a) - rankOf(b) ||
      byPart(b, a) ||
      Number(isPreferred(b)) - Number(isPreferred(a)) ||
      distanceOf(a) - distanceOf(b),
  );
  const reasons = new Map<string, string>();
  for (const { name } of tests) {
    const opened = await open(
      name === runs.info.name ? runs : fixtureOfTest({ tests }, name, runs.options),
    );
    const report = await opened.run({ from: { seed: '1' }, isTraced: false, tracesConsole: true });
    const part = report && unwrittenPart(report.result);
    if (part === undefined) return { swept: name, opened, reasons };
    reasons.set(name, notWritten(part));
  }
  return { opened: await open(runs), reasons };
}

function partsOf(candidates: readonly Candidate[], swept: string | undefined): SweptPart[] {
  const parts = Map.groupBy(
    // A test that demands more than the course is no part of a lab in Go.
    candidates
      .flatMap(({ test }) => (isScored(test) || test.name === swept ? test : []))
      .toSorted(byPart),
    ({ lab, part, component }) => (part === String(lab) ? component : part),
  );
  return Array.from(parts, ([part, tests]) => ({
    name: part,
    tests: tests.map(({ name }) => (name === swept ? OWN_SEEDS : name)),
  }));
}

function isScored({ unscored }: GradedTest): boolean {
  return unscored !== 'all';
}

function isMeasurement(packs: readonly Pack[], { scenario }: GradedTest): boolean {
  return scenarioNamed(packs, scenario)?.once === true;
}

function scriptCandidates(
  packs: readonly Pack[],
  labs: readonly string[],
  code: CodeInfo,
  { info, options }: Runs,
): Candidate[] {
  const selection = { labs, requiresLabs: true, reference: options.reference };
  const { tests, missing, authorship } = planTests(packs, code, selection);
  const stubs = neededStubs(packs, tests, code, options.reference);
  const whySkipped = (test: GradedTest): string | undefined => {
    const { missingExports, component } = test;
    if (missingExports) return `the solution does not export ${missingExports.join(', ')}`;
    const stub = stubs.get(test);
    if (stub) return stubText(stub);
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

function goCandidates(
  packs: readonly Pack[],
  all: readonly GradedTest[],
  path: string,
): Candidate[] {
  const module = findModules(path)[0]!;
  const tests = scenariosForGo(packs, all, module.edition);
  const stubs = stubsByTest(packs, tests, findGoStubs(module));
  return tests.map((test) => {
    const stub = stubs.get(test);
    if (stub !== undefined) return { test, reason: stubText(stub), isUnwritten: true };
    const { unearned } = markUnstarted(test, module);
    return { test, reason: unearned ?? (isScored(test) ? undefined : BEYOND_COURSE) };
  });
}

function stubText({ part, file, line }: Stub): string {
  return `${notWritten(part)} (${relative('.', file)}:${line})`;
}

function prefixOf(scenario: string): string {
  return scenario.split('/')[0]!;
}
