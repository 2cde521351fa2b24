import { ours } from '../../definitions/define/implementation.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import { runPlan, type RunOptions } from '../run/run-plan.ts';
import { shrinkPlan, type ShrinkLimits, type Shrunk } from '../shrink/shrink-plan.ts';
import { trialRunOf, type RunPlan, type TrialRun } from '../shrink/trial-run.ts';

/** Options of {@link shrink}: how to run plans, and when to stop. */
export interface ShrinkOptions
  extends Pick<RunOptions, 'host' | 'implementation' | 'monitor' | 'heapBytes'>, ShrinkLimits {}

/**
 * Shrinks a failing plan while it fails in the same way. The same input always gives the same
 * output.
 * @returns undefined if the plan does not fail
 * @throws PlanError, ParamsError if the plan is invalid for the scenario
 */
export async function shrink(
  scenario: Scenario,
  plan: Plan,
  options: ShrinkOptions,
): Promise<Shrunk | undefined> {
  const run = async (candidate: Plan, how: Parameters<RunPlan>[1]): Promise<TrialRun> => {
    const implementation = how.isReference === true ? ours : options.implementation;
    return trialRunOf(await runPlan(scenario, candidate, { ...options, implementation, ...how }));
  };
  const first = await runPlan(scenario, plan, options);
  const failed = trialRunOf(first);
  if (failed.signature === undefined) return undefined;
  const { invariant } = first.plan;
  const marked = invariant === undefined ? plan : { ...plan, invariant };
  const { sizes = [], lighterParams } = scenario;
  return await shrinkPlan({ plan: marked, failed, run, sizes, lighterParams }, options);
}
