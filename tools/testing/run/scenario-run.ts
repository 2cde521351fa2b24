/** The options and the result of one run in a test. */
import type { TraceSink } from '../../../sim/index.ts';
import type { PlanOverrides } from '../../../framework/harness/run/make-plan.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import type { CodeUnderTest } from '../code/node-code-under-test.ts';

/**
 * Options of `runScenario`. Parameters, profiles and faults are used only when you pass a seed,
 * because a plan already contains them.
 */
export interface RunScenarioOptions extends CodeUnderTest, PlanOverrides {
  readonly trace?: TraceSink | undefined;
}

/** The run that `runScenario` returns. */
export interface ScenarioRun extends Run {
  /** True if the command line can find the scenario and the code, and so can reproduce the run. */
  readonly isKnownToCommand: boolean;
}
