/**
 * Lists the runs that `faultlab grade` would execute. This file is bundled together with the code
 * that contains the mutants.
 */
import type { Json } from '../../../framework/definitions/define/plan.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import type { Layers } from '../../../framework/definitions/define/scenario.ts';
import { gradedTests, type GradedTest } from '../../grade/grading.ts';
import { layersOf } from '../../../scenarios/solution-exports.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { makePlan, type PlanOverrides } from '../../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { runPlan } from '../../../framework/harness/run/run-plan.ts';
import { packs } from '../../../scenarios/catalogue.ts';

/** One seed of one test. */
export interface Trial {
  readonly test: string;
  readonly seed: number;
  run(): Promise<RunResult>;
}

/**
 * Returns the runs that `faultlab grade --count <count>` would execute. It omits the scenarios that
 * measure memory usage, which are those with the `once` flag.
 * @param layers the components under test. If empty, the reference implementation is used.
 */
export function trialsOf(labs: readonly string[], layers: Layers, count: number): Trial[] {
  const registry = new Registry(packs);
  const names = Object.keys(layers);
  const implementation = { name: 'mutant', isSlow: true, evaluate: (): Layers => layers };
  const tests = gradedTests(packs, labs, names.length === 0 ? layersOf(packs, labs) : names);
  return tests.flatMap((graded) => {
    const { name: test, weight } = graded;
    const scenario = registry.scenario(graded.scenario);
    // A search is left out, because a trial is a single plan.
    if (scenario.once === true || graded.faults !== undefined) return [];
    return Array.from({ length: Math.ceil(weight * count) }, (_, i): Trial => {
      const plan = makePlan(scenario, String(i + 1), overridesOf(graded));
      const run = async (): Promise<RunResult> =>
        (await runPlan(scenario, plan, { host: nodeHost(), implementation })).result;
      return { test, seed: i + 1, run };
    });
  });
}

/** Returns the scenario parameters and the schedule that `faultlab grade` uses for a test. */
export function overridesOf({ set, schedule }: GradedTest): PlanOverrides {
  const pairs = set.map((pair) => pair.split('=') as [string, string]);
  const params = Object.fromEntries(pairs.map(([key, text]) => [key, JSON.parse(text) as Json]));
  return { params, schedule };
}
