import { Trace } from '../../../sim/index.ts';
import type { Implementation } from '../../definitions/define/implementation.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import type { SteppedRun } from '../step/stepper.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { runPlan } from '../../harness/run/run-plan.ts';

/** Runs a plan and records everything needed to step through it or to diff it. */
export async function steppedRun(
  scenario: Scenario,
  plan: Plan,
  name: string = '',
  implementation?: Implementation,
): Promise<SteppedRun> {
  const trace = new Trace();
  const options = { host: nodeHost(), trace, recordFates: true, implementation };
  const run = await runPlan(scenario, plan, options);
  return { name, trace, ...run };
}
