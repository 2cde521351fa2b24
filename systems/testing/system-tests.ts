/** Defines the standard tests for a system's scenarios, known bugs and figures. */
import { expect, test } from 'vitest';
import { hiddenSteps } from '../../framework/explain/testing/hidden-steps.ts';
import type { JsonObject } from '../../framework/definitions/define/plan.ts';
import type { Figure, FigureCurve, Pack, Scenario } from '../../framework/authoring/index.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { overSeeds, runScenario } from '../../tools/testing/index.ts';
import { catchBug } from '../../scenarios/testing/prove-bug.ts';
import { measureFigure } from './measure-figure.ts';
import { isExpected } from '../../framework/report/figure/measured.ts';

/** Options of {@link testSystem}. Keep a system's tests under ten seconds. */
export interface SystemTestOptions {
  /** The number of seeds per scenario. Default: 1, because the deep tests run further ones. */
  readonly seeds?: number;
  /** The first seed to try for each known bug, by the bug's ID. Default: 1. */
  readonly firstSeeds?: Readonly<Record<string, number>>;
  /** Parameters that make a costly scenario smaller, by the scenario's name. */
  readonly params?: Readonly<Record<string, JsonObject>>;
  /** Cheaper forms of costly figures, by the figure's name. */
  readonly figures?: Readonly<Record<string, CheapFigure>>;
}

/** The changes that make a figure cheap to measure. Its tolerance stays the same. */
interface CheapFigure {
  /** The x value of the only point to measure. Default: each point until one shows the bug. */
  readonly x?: number;
  /** Parameters that override those of each curve. */
  readonly set?: JsonObject;
  readonly runs?: number;
}

/**
 * The maximum number of seeds that a scenario may need to catch a known bug that it should catch.
 */
export const MAX_BUG_SEEDS = 60;

/**
 * Defines four kinds of tests for a system:
 * - Each scenario ends with its expected verdict, and performs the operations of its plans.
 * - Each variant's `chaos` passes with adverse clients and awkward inputs.
 * - Each known bug fails a run that the correct implementation passes. A safety violation has a
 *   subject, which its timeline follows. The timeline hides and moves no step that it must show.
 * - Each figure deviates from the paper when the bug in its `brokenBy` field is injected.
 */
export function testSystem(pack: Pack, options: SystemTestOptions = {}): void {
  const { seeds = 1, firstSeeds = {}, params = {}, figures = {} } = options;

  test.each(pack.scenarios.map((scenario) => [scenario.name, scenario] as const))(
    '%s ends as expected',
    async (name, scenario: Scenario) => {
      const { verdict, activity } = await overSeeds(scenario, {
        seeds,
        params: params[name] ?? {},
      });
      expect(verdict).toBe('pass');
      const operations = activity.find((row) => row.name === 'operations')!.total;
      expect(operations).toBeGreaterThanOrEqual(minOperations(scenario, seeds));
    },
  );

  const chaos = pack.scenarios.filter(({ name }) => /[/-]chaos$/.test(name));
  test.each(chaos.map((scenario) => [scenario.name, scenario] as const))(
    '%s passes with adverse clients and awkward inputs',
    async (name, scenario) => {
      const options = { params: { ...params[name], awkwardInputs: true }, repeat: false };
      // This seed draws the names "k-1" and "__proto__", and then one that extends the second.
      const { result } = await runScenario(scenario, 1, options);

      expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
    },
  );

  test.each(pack.bugs.map((bug) => [bug.id, bug.title, bug] as const))(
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
      expect(hiddenSteps(await caught[0]!.traced())).toEqual([]);
    },
  );

  testFiguresBreak(pack, figures);
}

/**
 * Tests that the first scenario of a known bug catches it with at least a third of its seeds,
 * because a default sweep gives a scenario only a few.
 * @param params the scenario's parameters. Default: its own
 */
export function testCaughtOften(pack: Pack, id: string, params: JsonObject = {}): void {
  const { scenarios, layers } = pack.bugs.find((one) => one.id === id)!;
  test(`${scenarios[0]} catches ${id} with at least a third of its seeds`, async () => {
    const scenario = pack.scenarios.find(({ name }) => name === scenarios[0])!;
    let caught = 0;
    for (let seed = 1; seed <= 9 && caught < 3; seed++) {
      const { result } = await runScenario(scenario, seed, { layers: layers!, params });
      if (result.verdict === 'violation') caught++;
    }
    expect(caught).toBe(3);
  });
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
export function testFiguresBreak(pack: Pack, cheap: SystemTestOptions['figures'] = {}): void {
  const { figures = [] } = pack;
  test.each(figures.map((figure) => [figure.name, figure.brokenBy, figure] as const))(
    'figure %s deviates from its reference values when bug %s is injected',
    async (name, id, figure) => {
      const bug = pack.bugs.find((one) => one.id === id);
      expect(figure.kind).toBeDefined();
      expect(bug?.layers).toBeDefined();
      for (const part of partsOf(figure, cheap[name])) {
        const [broken] = await measureFigure(pack, part, bug!.layers);
        if (isExpected(broken!)) continue;
        expect((await measureFigure(pack, part)).map(isExpected)).toEqual([true]);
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
function partsOf(figure: Figure, { x: only, set, runs }: CheapFigure = {}): Figure[] {
  const pointsOf = (curve: FigureCurve): FigureCurve[] =>
    curve.points
      .filter(([x]) => curve.judged?.includes(x) !== false && x === (only ?? x))
      .map((point) => ({ ...curve, points: [point] }));
  const curves = figure.vary === undefined ? figure.curves : figure.curves.flatMap(pointsOf);
  return curves.map((curve) => ({
    ...figure,
    curves: [{ ...curve, set: { ...curve.set, ...set }, runs: runs ?? curve.runs }],
  }));
}
