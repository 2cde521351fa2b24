import { CheckTable } from '../../framework/definitions/define/check-table.ts';
import { appliesTo, type Hint, type HintedRun, type Pack } from '../../framework/pack/pack.ts';
import { rowName } from '../../framework/pack/test-table.ts';
import { packWithScenario, scenarioNamed } from '../../framework/pack/registry.ts';
import { seedCount, type SeedRange } from '../../framework/definitions/define/seed-range.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { storedCheckName, PREMISE } from '../../framework/definitions/define/stored-check-names.ts';
import { usesLayer } from '../../scenarios/solution-exports.ts';
import { worldHints } from './world-hints.ts';

/** A limit on a unit's points in percent, and its reason as a clause that can follow "because". */
export interface ScoreCap {
  readonly score: number;
  readonly reason: string;
}

/** A test that is part of a grade. */
export interface GradedTest {
  /** The name of the course test, or of the scenario followed by its settings. */
  readonly name: string;
  readonly scenario: string;
  /** The lab number. Undefined for systems that are not labs. */
  readonly lab?: number | undefined;
  /** The lab part, such as `3C`, or the name of the system. */
  readonly part: string;
  /** The lab component, such as `lock`, or the system whose code the test grades. */
  readonly component: string;
  readonly isOfficial: boolean;
  /** Set for a test from the course's Go files. It is `race` if it runs with the race detector. */
  readonly goTest?: 'plain' | 'race' | undefined;
  /**
   * The checks of an extra scenario that cost no points, because only the course's rules bind the
   * solution: those in {@link Scenario.observers}, or all of them. Default: every check counts.
   */
  readonly unscored?: 'observers' | 'all' | undefined;
  /** See `Grading.isBaseline`. */
  readonly isBaseline?: boolean | undefined;
  /** A limit on the points of the test's unit that is known before any test runs. */
  readonly cap?: ScoreCap | undefined;
  readonly set: readonly string[];
  readonly schedule?: string | undefined;
  /** `auto` if each seed is a search that adds faults to the scenario's own. */
  readonly faults?: 'auto' | undefined;
  readonly weight: number;
  /** True if more seeds keep finding new bugs, so that `grade --duration` gives it more time. */
  readonly isChaos?: boolean | undefined;
  /** The names of the test's checks that depend on events that the solution reports. */
  readonly eventChecks?: readonly string[] | undefined;
  /** The optional exports that the test's part needs and the solution lacks. It then cannot run. */
  readonly missingExports?: readonly string[] | undefined;
  /** True if the test counts toward the score even if the solution lacks its part. */
  readonly isRequired?: boolean | undefined;
  /** Why the test can earn no points, as a clause that can follow "because". */
  readonly unearned?: string | undefined;
  /** Why one of the files that the test needs cannot be loaded. The test then fails unrun. */
  readonly loadError?: string | undefined;
}

/**
 * Returns the tests that a solution must pass. For each lab, these are the course's tests that use
 * one of its layers, in order, followed by Faultlab's extra scenarios.
 * @param labs labs (`3`), lab parts (`3C`) or system names
 */
export function gradedTests(
  packs: readonly Pack[],
  labs: readonly string[],
  exported: readonly string[],
): readonly GradedTest[] {
  return packs.flatMap((pack) => {
    if (pack.lab === undefined) return labs.includes(pack.name) ? systemTests(pack, exported) : [];
    const tests = labTests(pack, exported);
    const isIn = ({ lab, part }: GradedTest, name: string): boolean =>
      name === String(lab) || name.toUpperCase() === part;
    return [
      ...new Set(labs.flatMap((name) => tests.filter((one) => one.isOfficial && isIn(one, name)))),
      ...tests.filter((one) => !one.isOfficial && labs.some((name) => isIn(one, name))),
    ];
  });
}

/** Returns the tests in a lab's table that use one of the exported layers. */
function labTests(pack: Pack, exported: readonly string[]): GradedTest[] {
  return (pack.gradedTests ?? []).flatMap((row): GradedTest | [] => {
    const [scenario, part, weight, , { set = [], schedule } = {}] = row;
    const defined = scenarioNamed([pack], scenario);
    if (defined === undefined || !usesLayer(defined, exported)) return [];
    const { test, isChaos } = defined;
    const place = { scenario, lab: pack.lab, part, component: componentOf(scenario) };
    return test === undefined
      ? { name: rowName(row), ...place, isOfficial: false, set, schedule, weight, isChaos }
      : { name: test, ...place, isOfficial: true, set, weight };
  });
}

/** Returns the lab component that a scenario grades; see `LabComponent.name`. */
function componentOf(scenario: string): string {
  return scenario.split('/')[0]!;
}

/**
 * A scenario of a system is graded with this many times as many seeds as a course test, because its
 * runs differ much more from seed to seed. That is not true of the baseline, which has no faults.
 */
const SYSTEM_WEIGHT = 4;

/** Returns the tests for a system that is not a lab: its graded scenarios that should pass. */
function systemTests(pack: Pack, exported: readonly string[]): GradedTest[] {
  const { name: system, scenarios, requiredParts = [] } = pack;
  const tests = scenarios
    .filter(({ expect, isGraded = true }) => expect === 'pass' && isGraded)
    .filter((scenario) => usesLayer(scenario, exported))
    .flatMap((scenario) => {
      const { name, contract, part, isChaos, isBaseline, seedFactor = 1 } = scenario;
      const weight =
        seedFactor * (contract === undefined || isBaseline === true ? 1 : SYSTEM_WEIGHT);
      const missing = contract?.optional?.filter((layer) => !exported.includes(layer)) ?? [];
      const test: GradedTest = {
        name,
        scenario: name,
        part: part === undefined ? system : `${system} ${part}`,
        component: system,
        isOfficial: false,
        set: [],
        weight,
        isChaos,
        eventChecks: CheckTable.of(scenario).namesWith('event'),
        ...(isBaseline && { isBaseline }),
        ...(missing.length > 0 && { missingExports: missing }),
        ...(requiredParts.includes(part ?? '') && { isRequired: true }),
      };
      return scenario.isSearched === true ? withSearch(test) : [test];
    });
  const parts = [...new Set([system, ...tests.map(({ part }) => part)])];
  return tests.toSorted((a, b) => parts.indexOf(a.part) - parts.indexOf(b.part));
}

/** Replaces most of a test's seeds with a search, of which one seed takes about 115 runs. */
function withSearch(test: GradedTest): GradedTest[] {
  const search = {
    name: `${test.name} search`,
    faults: 'auto',
    weight: 0.1,
    isChaos: true,
  } as const;
  return [
    { ...test, weight: test.weight / 4 },
    { ...test, ...search },
  ];
}

/**
 * Returns the hint for a check that failed in a test of `lab`, or undefined if there is none.
 * @param run details of the failed run, which can select a more specific hint
 */
export function hintOn(
  packs: readonly Pack[],
  lab: number | undefined,
  name: string,
  run: HintedRun = { scenario: '', activity: {} },
): Hint | undefined {
  const { stack = '' } = run;
  const check = storedCheckName(name.startsWith(PREMISE) ? name.slice(PREMISE.length) : name);
  const own = packs.filter((pack) =>
    lab === undefined ? pack.scenarios.some((one) => one.name === run.scenario) : pack.lab === lab,
  );
  // Include the hints of earlier labs, because later labs build on them and run their checks.
  const others = packs.filter((pack) => pack.lab !== undefined && pack.lab < (lab ?? 0));
  const all = [...[...own, ...others].flatMap(({ hints = [] }) => hints), ...worldHints];
  const isIn = (method: string): boolean => new RegExp(`[ .]${method} \\(`).test(stack);
  return (
    all.find(({ thrownIn = [] }) => thrownIn.some(isIn)) ??
    all.find((hint) => hint.checks.map(storedCheckName).includes(check) && appliesTo(hint, run))
  );
}

/** Returns the hint for a failed run, from the lab or system that its scenario belongs to. */
export function hintForRun(packs: readonly Pack[], result: RunResult): Hint | undefined {
  const { lab } = packWithScenario(packs, result.scenario) ?? {};
  return hintOn(packs, lab, result.check ?? result.verdict, result);
}

/** Matches a question that presupposes a crash. */
const ABOUT_CRASH = /\b(crash|restart)/i;

/**
 * Returns the hint for a failed run as reports print it. A hint is shared by several checks, so it
 * is left out if it is about a later part of the lab than the test and the broken rule.
 * @param part the lab part of the failed test
 */
export function hintToShow(
  packs: readonly Pack[],
  result: RunResult,
  part: string,
): Hint | undefined {
  const hint = hintForRun(packs, result);
  if (hint === undefined) return undefined;
  const isLater = [part, result.rule?.part ?? ''].every((own) => (hint.part ?? '') > own);
  if (isLater && hint.isEssential !== true) return undefined;
  if (result.activity['crashes'] !== 0) return hint;
  return { ...hint, questions: hint.questions.filter((one) => !ABOUT_CRASH.test(one)) };
}

/** Returns the seeds of a test, which are a multiple of those in `range`. */
export function weighted(range: SeedRange, { weight }: GradedTest): SeedRange {
  return { ...range, last: range.first + Math.ceil(seedCount(range) * weight) - 1 };
}
