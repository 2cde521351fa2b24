import { Registry } from '../harness/define/registry.ts';
import type { Scenario } from '../harness/define/scenario.ts';
import { makePlan, type PlanOverrides } from '../harness/run/make-plan.ts';
import { nodeHost } from '../harness/run/node-host.ts';
import { type Run, type RunOptions, runPlan } from '../harness/run/run-plan.ts';
import { packs } from '../scenarios/catalogue.ts';

/** The registry of all built-in scenarios and known bugs. */
export const registry: Registry = new Registry(packs);

/** Plan overrides for a run without faults, message loss or disk errors. */
export const FAULT_FREE: PlanOverrides = { profile: 'lan', disk: 'perfect', faults: [] };

/**
 * Runs one seed of a scenario. Throws unless the run passes, because a failing run stops early and
 * would make the benchmark look faster than it is.
 */
export async function runPassing(
  scenarioOrName: Scenario | string,
  seed: number,
  overrides: PlanOverrides = {},
  options: Partial<RunOptions> = {},
): Promise<Run> {
  const scenario =
    typeof scenarioOrName === 'string' ? registry.scenario(scenarioOrName) : scenarioOrName;
  const plan = makePlan(scenario, String(seed), overrides);
  const run = await runPlan(scenario, plan, { host: nodeHost(), ...options });
  const { verdict, reason } = run.result;
  if (verdict === 'pass') return run;
  throw new Error(`${scenario.name} must pass, but seed ${seed} ended in ${verdict}: ${reason}`);
}
