import type { AutoFaults } from '../harness/define/auto-faults.ts';
import { ours, type Implementation } from '../harness/define/implementation.ts';
import type { Plan, PlanCode } from '../harness/define/plan.ts';
import type { Layers, Scenario } from '../harness/define/scenario.ts';
import { runPlan, type Run, type RunOptions } from '../harness/run/run-plan.ts';
import { bindLayers, matchLayers } from '../harness/user-code/bind-layers.ts';
import type { UserCode } from '../harness/user-code/node-user-code.ts';
import { runUnlessHung } from './node-hang.ts';
import { bundlesOf, loadedFileOf } from './node-loader.ts';
import { runRepeatably } from './node-repeat.ts';
import { warnOnce } from './node-warning.ts';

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
  code: CodeUnderTest & { readonly autoFaults?: AutoFaults | boolean | undefined },
  { trace, recordCalls, ...how }: Partial<RunOptions> = {},
): Promise<Run> {
  const implementation = implementationOf(scenario, code);
  const startedAt = performance.now();
  const execute = (isRepetition: boolean): Promise<Run> =>
    runUnlessHung(scenario, plan, (watched) =>
      runPlan(scenario, plan, {
        ...how,
        ...watched,
        autoFaults: typeof code.autoFaults === 'object' ? code.autoFaults : undefined,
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
  const bundles = bundlesOf(scenario, ...partsOf(code));
  for (const bundle of bundles) bundle.rejectUnsupported?.(run.result);
  const mapped = stack && { stack: bundles.reduce((text, one) => one.mapStack(text), stack) };
  const wallMs = Math.round(performance.now() - startedAt);
  return { ...run, result: { ...run.result, ...mapped, wallMs } };
}

/** Identifies the code under test. Tests often put the same layers into a new object. */
export function partsOf({ implementation, layers = {} }: CodeUnderTest): object[] {
  if (implementation !== undefined) return [implementation];
  return (Object.values(layers) as unknown[]).filter((layer) => layer instanceof Object);
}

/** The implementation for each scenario and loaded file. Binding evaluates the file. */
const bindings = new WeakMap<Scenario, WeakMap<UserCode, Implementation>>();

/** @throws UserCodeError if the scenario cannot run the code */
function implementationOf(
  scenario: Scenario,
  { implementation, layers }: CodeUnderTest,
): Implementation {
  if (implementation === undefined) {
    if (layers === undefined) return ours;
    // An empty object selects the reference implementation, unless it is a module without exports.
    if (Object.keys(layers).length === 0 && !(Symbol.toStringTag in layers)) return ours;
    checkLayers(layers, scenario);
    return { name: Object.keys(layers).join(', '), evaluate: () => layers };
  }
  const file = loadedFileOf(implementation);
  if (file === undefined) return implementation;
  const known = bindings.get(scenario) ?? new WeakMap<UserCode, Implementation>();
  if (!known.has(file)) {
    const bound = bindLayers(file, scenario);
    for (const remark of bound.remarks) warnOnce(remark);
    bindings.set(scenario, known.set(file, bound));
  }
  return known.get(file)!;
}

/** Unlike a file, an object may replace a part of a system's contract, as a known bug does. */
function checkLayers(layers: Layers, scenario: Scenario): void {
  const names = Object.keys(layers);
  const { given } = matchLayers('layers', { ...layers }, scenario);
  const ignored = names.filter((name) => !given.includes(name));
  const others = Object.keys(scenario.layers).filter((name) => !given.includes(name));
  if (ignored.length === 0 || others.length === 0) return;
  warnOnce(
    `layers: ${scenario.name} ignores ${ignored.join(', ')}, and runs the reference ` +
      `implementation of ${others.join(', ')}`,
  );
}
