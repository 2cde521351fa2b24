import { ours } from '../define/implementation.ts';
import type { Plan } from '../define/plan.ts';
import type { Scenario } from '../define/scenario.ts';
import { runPlan, type RunOptions } from '../run/run-plan.ts';
import { shrinkPlan, type ShrinkLimits, type Shrunk } from './shrink-plan.ts';
import { trialRunOf, type RunPlan, type TrialRun } from './trials.ts';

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
  const runOn =
    (implementation: RunOptions['implementation']) =>
    async (candidate: Plan, how: Parameters<RunPlan>[1]): Promise<TrialRun> =>
      trialRunOf(await runPlan(scenario, candidate, { ...options, implementation, ...how }));
  const run = runOn(options.implementation);
  const { signature, ...failed } = await run(plan, {});
  if (signature === undefined) return undefined;
  const { sizes = [], lighterParams } = scenario;
  const runReference = (options.implementation ?? ours) === ours ? undefined : runOn(ours);
  const failure = { plan, failed: { ...failed, signature }, run, runReference };
  return await shrinkPlan({ ...failure, sizes, lighterParams }, options);
}
