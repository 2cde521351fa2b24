import type { AutoFaults } from '../harness/define/auto-faults.ts';
import { ours, type Implementation } from '../harness/define/implementation.ts';
import type { Plan, PlanCode } from '../harness/define/plan.ts';
import type { Layers, Scenario } from '../harness/define/scenario.ts';
import type { Finding } from '../harness/judge/verdict.ts';
import { makePlan, type PlanOverrides } from '../harness/run/make-plan.ts';
import { readInput } from '../harness/run/node-input.ts';
import { collectedHeapBytes } from '../harness/run/node-target.ts';
import { runPlan, type Run, type RunOptions } from '../harness/run/run-plan.ts';
import { bindLayers, matchLayers } from '../harness/user-code/bind-layers.ts';
import { builtins } from '../harness/user-code/builtins.ts';
import type { UserCode } from '../harness/user-code/node-user-code.ts';
import { UserCodeError } from '../harness/user-code/user-code-error.ts';
import { killedRun } from '../harness/workers/killed-run.ts';
import { realTimeMs } from '../harness/workers/node-thread-time.ts';
import { assertionOf, comparisonText } from './node-assertion.ts';
import { withinLimits } from './node-hang.ts';
import { bundlesOf, loadedFileOf } from './node-loader.ts';
import { isAbandoned, runRepeatably } from './node-repeat.ts';
import { printNow, Stopped, type InCall } from './node-test-runner.ts';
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
  /**
   * Stops the runs when it is aborted. Under `node:test`, pass `t.signal`. A Vitest test stops its
   * runs by itself.
   */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs a plan in the test's thread. Detects hangs, exhausted memory and runs that do not repeat.
 * @throws Stopped if the call must stop
 */
export async function runInTest(
  scenario: Scenario,
  plan: Plan,
  code: CodeUnderTest &
    InCall &
    Pick<PlanOverrides, 'faults'> & { readonly autoFaults?: AutoFaults | boolean | undefined },
  { trace, recordCalls, ...how }: Partial<RunOptions> = {},
): Promise<Run> {
  const { call } = code;
  const implementation = implementationOf(scenario, code);
  const bundles = bundlesOf(scenario, ...partsOf(code));
  const mapStack = (stack: string): string => bundles.reduce((s, one) => one.mapStack(s), stack);
  // The heap and the builtins show only what loaded code does if nothing else changes them.
  const isObservable = bundles.length > 0 && call?.isConcurrent === false;
  if (isObservable && !observedCalls.has(call)) builtins().retake();
  if (isObservable) observedCalls.add(call);
  const startedAt = realTimeMs();
  const execute = async (isRepetition: boolean): Promise<Run> => {
    const done = await withinLimits(
      (watched) =>
        runPlan(scenario, plan, {
          ...how,
          ...watched,
          attach(world) {
            watched.attach?.(world);
            how.attach?.(world);
          },
          autoFaults: typeof code.autoFaults === 'object' ? code.autoFaults : undefined,
          fixedFaults: code.faults,
          implementation,
          readInput,
          heapBytes: isObservable && trace === undefined ? () => collectedHeapBytes() : undefined,
          ...(!isRepetition && { trace, recordCalls }),
        }),
      (finding) => abandonedRun(scenario, plan, { ...finding, stack: mapStack(finding.stack!) }),
      call,
    );
    if (isObservable) checkBuiltins(bundles.at(-1)!, plan);
    if (call?.isStopped !== true || isAbandoned(done.result)) return done;
    throw new Stopped(`${scenario.name} seed ${plan.seed} was stopped, because ${call.stopReason}`);
  };
  const isReference = scenario.lab !== undefined && implementation === ours;
  const run = await runRepeatably(execute, {
    scenario,
    code: partsOf(code),
    repeat: code.repeat ?? (isReference ? false : undefined),
  });
  for (const bundle of bundles) bundle.rejectUnsupported?.(run.result);
  const { stack, note } = run.result;
  const mapped = stack && { stack: mapStack(stack) };
  const assertion = assertionOf(run.thrown);
  if (assertion !== undefined) Object.assign(assertion, mapped);
  const values = assertion && {
    note: [comparisonText(assertion), note].filter(Boolean).join('\n'),
  };
  const wallMs = Math.round(realTimeMs() - startedAt);
  return { ...run, result: { ...run.result, ...mapped, ...values, wallMs } };
}

/** The calls for which the snapshot of the builtins has been taken. */
const observedCalls = new WeakSet<object>();

/**
 * Draws the plan of a seed.
 * @throws UserCodeError if the scenario's `plan()` loops forever or exhausts memory
 */
export function planInTest(
  scenario: Scenario,
  seed: string,
  options: PlanOverrides & InCall,
): Promise<Plan> {
  return withinLimits(
    ({ monitor }) => {
      monitor?.({ id: 'the plan of the scenario', incarnation: 0 }, 0, 0);
      return makePlan(scenario, seed, options);
    },
    ({ message }) => {
      throw new UserCodeError(`${scenario.name} seed ${seed}: ${message}`);
    },
    options.call,
  );
}

function checkBuiltins(code: UserCode, { scenario, seed }: Plan): void {
  try {
    code.checkBuiltins();
  } catch (error) {
    throw new UserCodeError(`${scenario} seed ${seed}: ${(error as Error).message}`);
  }
}

function abandonedRun(scenario: Scenario, plan: Plan, finding: Finding): Run {
  // Print the seed now, because the test's own timeout may have expired and hide the result.
  printNow(
    `${scenario.name} seed ${plan.seed}: ${finding.message}\n${finding.stack!.split('\n')[0]}`,
  );
  const killed = killedRun(scenario, plan.seed, { kind: 'killed', finding, plan, wallMs: 0 });
  const lost = { unmatchedTargets: [], picture: undefined, healedMs: undefined };
  return { ...killed, ...lost, plan, nodes: [], nodeIds: [], isIdle: false };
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
