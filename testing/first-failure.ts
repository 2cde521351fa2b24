import type { JsonObject, Plan } from '../harness/define/plan.ts';
import type { RunResult } from '../harness/judge/result.ts';
import type { Scenario } from '../harness/define/scenario.ts';
import { runScenario } from './run-scenario.ts';

/** Deliberately broken layers, and the seeds in which to look for their failure. */
export interface Broken {
  readonly layers: object;
  readonly params?: JsonObject;
  /** Number of seeds to try. Default: 1. */
  readonly seeds?: number;
  /** The first seed to try. Pick a seed with a short failing run to save time. Default: 1. */
  readonly from?: number;
}

/**
 * The results of the first failing plan with the broken and the reference layers. Both are
 * undefined if no plan failed.
 */
export interface FirstFailure {
  readonly broken: RunResult | undefined;
  readonly ours: RunResult | undefined;
}

const known = new WeakMap<Scenario, Map<string, Promise<RunResult>>>();

/**
 * Runs a plan with the reference implementation. The result is cached, because many broken layers
 * fail on the same plan and runs are deterministic.
 */
export function runReference(scenario: Scenario, plan: Plan): Promise<RunResult> {
  const results = known.get(scenario) ?? new Map<string, Promise<RunResult>>();
  known.set(scenario, results);
  const key = JSON.stringify({ ...plan, code: undefined });
  const result = results.get(key) ?? runScenario(scenario, plan).then((run) => run.result);
  results.set(key, result);
  return result;
}

/**
 * Runs seeds with the broken layers until one fails, then runs that plan with the reference layers.
 */
export async function firstFailure(
  scenario: Scenario,
  { layers, params = {}, seeds = 1, from = 1 }: Broken,
): Promise<FirstFailure> {
  for (let seed = from; seed < from + seeds; seed++) {
    const broken = await runScenario(scenario, seed, { layers, params });
    if (broken.result.verdict === 'pass') continue;
    return { broken: broken.result, ours: await runReference(scenario, broken.plan) };
  }
  return { broken: undefined, ours: undefined };
}
