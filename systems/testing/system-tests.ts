/** The tests that every system has. */
import { expect, test } from 'vitest';
import type { Figure, FigureCurve, Pack, Scenario } from '../../harness/index.ts';
import { overSeeds, proveBug } from '../../testing/index.ts';
import { measureFigure } from './measure-figure.ts';

/** Options of {@link testSystem}. Keep a system's tests under ten seconds. */
export interface SystemTestOptions {
  /** The number of seeds per scenario. Default: 2. */
  readonly seeds?: number;
  /** The first seed to try for each known bug, by the bug's ID. Default: 1. */
  readonly firstSeeds?: Readonly<Record<string, number>>;
  /** Scenarios, bugs and figures that are slow, by name or ID. Only the deep tests run them. */
  readonly slow?: readonly string[];
}

/** Each scenario that a known bug lists must catch that bug within this many seeds. */
export const MAX_BUG_SEEDS = 60;

/**
 * Tests that every scenario ends as expected, that every known bug is caught with a plan that the
 * correct code passes, and that every figure is broken by the bug that it names.
 */
export function testSystem(pack: Pack, options: SystemTestOptions = {}): void {
  const { seeds = 2, firstSeeds = {}, slow = [] } = options;
  const scenarios = pack.scenarios.filter(({ name }) => !slow.includes(name));
  const bugs = pack.specimens.filter(({ id }) => !slow.includes(id));

  test.each(scenarios.map((scenario) => [scenario.name, scenario] as const))(
    '%s ends as expected',
    async (_, scenario: Scenario) => {
      expect(await overSeeds(scenario, { seeds })).toMatchObject({ verdict: 'pass' });
    },
  );

  test.each(bugs.map((bug) => [bug.id, bug.title, bug] as const))(
    '%s is caught: %s',
    async (id, _, bug) => {
      const caught = await proveBug(pack, bug, MAX_BUG_SEEDS, firstSeeds[id]);
      expect(caught.map(({ scenario }) => scenario)).toEqual(bug.scenarios);
    },
  );

  testFiguresBreak(pack, slow);
}

/**
 * Tests that each figure has a curve that matches the paper with the correct code, but not with the
 * figure's known bug.
 */
export function testFiguresBreak(pack: Pack, slow: readonly string[] = []): void {
  const figures = (pack.figures ?? []).filter(({ name }) => !slow.includes(name));
  test.each(figures.map((figure) => [figure.name, figure.brokenBy, figure] as const))(
    'figure %s is out of tolerance with %s',
    async (_, id, figure) => {
      const bug = pack.specimens.find((one) => one.id === id);
      expect(figure.kind).toBeDefined();
      expect(bug?.layers).toBeDefined();
      for (const part of partsOf(figure)) {
        const [broken] = await measureFigure(pack, part, bug!.layers);
        if (broken!.isWithin) continue;
        expect(await measureFigure(pack, part)).toMatchObject([{ isWithin: true }]);
        return;
      }
      expect.unreachable(`every curve is within its tolerance with ${id}`);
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
