/** Defines the standard tests for a system's scenarios, known bugs and figures. */
import { expect, test } from 'vitest';
import { bugsOf } from '../../harness/define/pack.ts';
import type { Figure, FigureCurve, Pack, Scenario } from '../../harness/index.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { overSeeds } from '../../testing/index.ts';
import { catchBug } from '../../testing/prove-bug.ts';
import { measureFigure } from './measure-figure.ts';

/** Options of {@link testSystem}. Keep a system's tests under ten seconds. */
export interface SystemTestOptions {
  /** The number of seeds per scenario. Default: 2. */
  readonly seeds?: number;
  /** The first seed to try for each known bug, by the bug's ID. Default: 1. */
  readonly firstSeeds?: Readonly<Record<string, number>>;
  /**
   * The names or IDs of scenarios, bugs and figures to skip because they are slow. The
   * `*.deep.test.ts` files still run them.
   */
  readonly slow?: readonly string[];
}

/**
 * The maximum number of seeds that a scenario may need to catch a known bug that it should catch.
 */
export const MAX_BUG_SEEDS = 60;

/**
 * Defines three kinds of tests for a system:
 * - Each scenario ends with its expected verdict, and performs the operations of its plans.
 * - Each known bug fails a run that the correct implementation passes. A safety violation has a
 *   subject, which its timeline follows.
 * - Each figure deviates from the paper when the bug in its `brokenBy` field is injected.
 */
export function testSystem(pack: Pack, options: SystemTestOptions = {}): void {
  const { seeds = 2, firstSeeds = {}, slow = [] } = options;
  const scenarios = pack.scenarios.filter(({ name }) => !slow.includes(name));
  const bugs = bugsOf(pack).filter(({ id }) => !slow.includes(id));

  test.each(scenarios.map((scenario) => [scenario.name, scenario] as const))(
    '%s ends as expected',
    async (_, scenario: Scenario) => {
      const { verdict, activity } = await overSeeds(scenario, { seeds });
      expect(verdict).toBe('pass');
      const operations = activity.find(({ name }) => name === 'operations')!.total;
      expect(operations).toBeGreaterThanOrEqual(minOperations(scenario, seeds));
    },
  );

  test.each(bugs.map((bug) => [bug.id, bug.title, bug] as const))(
    '%s is caught: %s',
    async (id, _, bug) => {
      const caught = await catchBug(pack, bug, MAX_BUG_SEEDS, firstSeeds[id]);
      expect(caught.map(({ scenario }) => scenario)).toEqual(bug.scenarios);
      // Only a deadline or a growing cost may concern all running nodes.
      const unsafe = bug.class === 'safety' ? caught.map(({ result }) => result) : [];
      const vague = unsafe.filter(({ subject }) => subject === undefined || 'running' in subject);
      expect(vague.map(({ reason }) => reason)).toEqual([]);
      // A headline has the notation of its timeline.
      for (const { result } of caught) expect(result.reason).not.toMatch(/\{"\w+":/);
    },
  );

  testFiguresBreak(pack, slow);
}

/**
 * Returns half of the operations that the plans of a scenario's first seeds contain. Returns 0 if
 * the scenario may end early, as a violation or a measurement does, or declares its own minimum.
 */
function minOperations(scenario: Scenario, seeds: number): number {
  const endsEarly = scenario.expect !== 'pass' || scenario.once === true;
  if (endsEarly || scenario.atLeast?.['operations'] !== undefined) return 0;
  const plans = Array.from({ length: seeds }, (_, i) => makePlan(scenario, String(i + 1)));
  return plans.flatMap(({ clients }) => clients.flatMap(({ intents }) => intents)).length / 2;
}

/**
 * Tests that each figure can detect a bug. Some part of the figure must match the paper with the
 * correct implementation, but not when the bug in the figure's `brokenBy` field is injected.
 */
export function testFiguresBreak(pack: Pack, slow: readonly string[] = []): void {
  const figures = (pack.figures ?? []).filter(({ name }) => !slow.includes(name));
  test.each(figures.map((figure) => [figure.name, figure.brokenBy, figure] as const))(
    'figure %s deviates from its reference values when bug %s is injected',
    async (_, id, figure) => {
      const bug = bugsOf(pack).find((one) => one.id === id);
      expect(figure.kind).toBeDefined();
      expect(bug?.layers).toBeDefined();
      for (const part of partsOf(figure)) {
        const [broken] = await measureFigure(pack, part, bug!.layers);
        if (broken!.isWithin) continue;
        expect(await measureFigure(pack, part)).toMatchObject([{ isWithin: true }]);
        return;
      }
      expect.unreachable(`every curve still matches its reference values with bug ${id} injected`);
    },
  );
}

/**
 * Splits a figure into the smallest figures that can be measured alone: one per point if the figure
 * varies a parameter, and otherwise one per curve.
 */
function partsOf(figure: Figure): Figure[] {
  const pointsOf = (curve: FigureCurve): FigureCurve[] =>
    curve.points
      .filter(([x]) => curve.judged?.includes(x) !== false)
      .map((point) => ({ ...curve, points: [point] }));
  const curves = figure.vary === undefined ? figure.curves : figure.curves.flatMap(pointsOf);
  return curves.map((curve) => ({ ...figure, curves: [curve] }));
}
