import type { Pack } from '../../../../framework/pack/pack.ts';
import type { Registry } from '../../../../framework/pack/registry.ts';
import type { KnownBug } from '../../../../framework/definitions/define/known-bug.ts';
import { suiteOf } from '../../../../scenarios/suite.ts';

/**
 * Selects the known bugs and the scenarios that `faultlab bugs matrix` tests against each other.
 */
export interface MatrixChoice {
  /** IDs of the bugs. Empty selects all. */
  readonly ids: readonly string[];
  readonly lab?: string | undefined;
  /** Scenarios to try instead of each bug's own scenarios. */
  readonly scenarios?: readonly string[] | undefined;
  /**
   * True to run only with checks that inspect the servers' internal state. False to run only with
   * black-box checks. Undefined to run both ways.
   */
  readonly view?: boolean | undefined;
  /** Number of passes over the official tests, which may be 0. */
  readonly passes: number;
}

/** A unit of work for one worker. */
export type Cell = KillCell | OfficialCell;

/** Tests one bug with one scenario, in all seed ranges. */
export interface KillCell {
  readonly kind: 'kill';
  readonly bug: KnownBug;
  readonly scenario: string;
  /** True if checks may inspect the servers' state. Null if the scenario has no such option. */
  readonly view: boolean | null;
}

/** Tests one bug with one pass over its lab's official tests, using only black-box checks. */
export interface OfficialCell {
  readonly kind: 'official';
  readonly bug: KnownBug;
  /** The 1-based number of the pass, which is also the seed of each test. */
  readonly pass: number;
  readonly tests: readonly OfficialFixture[];
}

/**
 * An official test, and the value of its `view` parameter, which enables checks of internal state.
 */
export interface OfficialFixture {
  readonly test: string;
  /** False to turn off checks of internal state. Null if the test has no `view` parameter. */
  readonly view: false | null;
}

/**
 * Returns the cells of a matrix, grouped by bug.
 * @throws UnknownNameError
 */
export function cellsOf(registry: Registry, choice: MatrixChoice): readonly Cell[] {
  const { passes } = choice;
  const bugs = wanted(registry, choice);
  const scenarios = choice.scenarios?.map((name) => registry.scenario(name).name);
  return bugs.flatMap((bug): Cell[] => {
    const known = scenarios ?? bug.scenarios;
    const pack = registry.packOf(bug);
    const own = [...new Set(known)].filter((name) =>
      pack.scenarios.includes(registry.scenario(name)),
    );
    if (own.length === 0) return [];
    const kills = own.flatMap((scenario) => killCells(registry, bug, scenario, choice.view));
    const tests = officialTests(pack);
    const official = Array.from({ length: tests.length === 0 ? 0 : passes }, (_, i) => {
      return { kind: 'official' as const, bug, pass: i + 1, tests: testsOf(tests, i + 1) };
    });
    return [...kills, ...official];
  });
}

function wanted(registry: Registry, { ids, lab }: MatrixChoice): readonly KnownBug[] {
  const named = new Set(ids.map((id) => registry.bug(id)));
  return registry.bugs.filter((bug) => {
    const isNamed = named.size === 0 || named.has(bug);
    return isNamed && (lab === undefined || String(bug.lab) === lab);
  });
}

function killCells(
  registry: Registry,
  bug: KnownBug,
  scenario: string,
  view: boolean | undefined,
): KillCell[] {
  const hasView = 'view' in registry.scenario(scenario).params.shape;
  const views = hasView
    ? [true, false].filter((one) => view === undefined || one === view)
    : [null];
  return views.map((one) => ({ kind: 'kill', bug, scenario, view: one }));
}

interface ListedTest extends OfficialFixture {
  readonly once: boolean;
}

function officialTests(pack: Pack): readonly ListedTest[] {
  return suiteOf([pack]).map(({ test, scenario }) => ({
    test,
    view: 'view' in scenario.params.shape ? false : null,
    once: scenario.once === true,
  }));
}

/** Returns the tests of a pass. Tests that measure memory run only in the first pass. */
function testsOf(tests: readonly ListedTest[], pass: number): readonly OfficialFixture[] {
  return tests.filter(({ once }) => !once || pass === 1);
}
