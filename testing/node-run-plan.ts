import { ours, type Implementation } from '../harness/define/implementation.ts';
import type { Plan, PlanCode } from '../harness/define/plan.ts';
import type { Layers, Scenario } from '../harness/define/scenario.ts';
import { runPlan, type Run, type RunOptions } from '../harness/run/run-plan.ts';
import { runUnlessHung } from './node-hang.ts';
import { mapLoadedStack } from './node-loader.ts';
import { runRepeatably } from './node-repeat.ts';

/** Selects the code to test. Default: the scenario's reference implementation. */
export interface CodeUnderTest {
  /** Your replacements for some of the scenario's layers, such as `{ makeKvServer }`. */
  readonly layers?: Layers | undefined;
  /** Like `layers`, but evaluated afresh for each incarnation of each node. Overrides `layers`. */
  readonly implementation?: Implementation | undefined;
  /**
   * The files in which the command line can find this scenario and code. By default they are
   * inferred when a run fails.
   */
  readonly code?: PlanCode | undefined;
  /**
   * Whether to run the plan twice, and to report a leak if the runs differ. By default, the first
   * run of a scenario and every 25th run after it are repeated. Set this to false if the scenario
   * has side effects, such as collecting values in a variable of the test.
   */
  readonly repeat?: boolean | undefined;
}

/** Runs a plan in the test's thread, and detects hangs and runs that do not repeat. */
export async function runInTest(
  scenario: Scenario,
  plan: Plan,
  code: CodeUnderTest,
  { trace, recordCalls, ...how }: Partial<RunOptions> = {},
): Promise<Run> {
  const implementation = implementationOf(code);
  const startedAt = performance.now();
  const execute = (isRepetition: boolean): Promise<Run> =>
    runUnlessHung(scenario, plan, (watched) =>
      runPlan(scenario, plan, {
        ...how,
        ...watched,
        implementation,
        ...(!isRepetition && { trace, recordCalls }),
      }),
    );
  const isReference = scenario.lab !== undefined && implementation === ours;
  const run = await runRepeatably(execute, {
    scenario,
    code: partsOf(code),
    repeat: code.repeat ?? (isReference ? false : undefined),
  });
  const { stack } = run.result;
  const mapped = stack && { stack: mapLoadedStack(stack, [scenario, implementation]) };
  const wallMs = Math.round(performance.now() - startedAt);
  return { ...run, result: { ...run.result, ...mapped, wallMs } };
}

/** Identifies the code under test. Tests often put the same layers into a new object. */
export function partsOf({ implementation, layers = {} }: CodeUnderTest): object[] {
  if (implementation !== undefined) return [implementation];
  return (Object.values(layers) as unknown[]).filter((layer) => layer instanceof Object);
}

export function implementationOf({ implementation, layers }: CodeUnderTest): Implementation {
  if (implementation !== undefined || layers === undefined) return implementation ?? ours;
  return { name: 'layers of the test', evaluate: () => layers };
}
