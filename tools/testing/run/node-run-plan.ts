import type { AutoFaults } from '../../../framework/definitions/define/auto-faults.ts';
import { ours } from '../../../framework/definitions/define/implementation.ts';
import { withIds } from '../../../framework/definitions/define/listed-faults.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { Finding } from '../../../framework/definitions/define/verdict.ts';
import { allowing } from '../../../framework/definitions/judge/demands.ts';
import { makePlan, type PlanOverrides } from '../../../framework/harness/run/make-plan.ts';
import { readInput } from '../../../framework/loader/load/node-input.ts';
import { collectedHeapBytes } from '../../../framework/harness/run/node-heap.ts';
import { runPlan, type Run, type RunOptions } from '../../../framework/harness/run/run-plan.ts';
import { builtins } from '../../../framework/loader/user-code/builtins.ts';
import type { UserCode } from '../../../framework/loader/user-code/node-user-code.ts';
import { BuiltinError, UserCodeError } from '../../../framework/common/user-code-error.ts';
import { killedRun } from '../../../framework/loader/workers/killed-run.ts';
import { realTimeMs } from '../../../framework/loader/workers/node-thread-time.ts';
import { assertionOf, comparisonText } from './node-assertion.ts';
import { withinLimits } from '../code/node-hang.ts';
import { bundlesOf, statefulLabsOf } from '../code/node-loader.ts';
import { isAbandoned, runRepeatably } from './node-repeat.ts';
import { reportingSlowRun } from './node-slow-run.ts';
import { printNow, Stopped, type InCall } from '../test-runner/node-test-runner.ts';
import { implementationOf, partsOf, type CodeUnderTest } from '../code/node-code-under-test.ts';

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
  const given = implementationOf(scenario, code);
  const labs = await statefulLabsOf(scenario, given !== ours);
  const implementation = labs ? implementationOf(scenario, { implementation: labs }) : given;
  const bundles = bundlesOf(scenario, ...(labs ? [labs] : partsOf(code)));
  const mapStack = (stack: string): string => bundles.reduce((s, one) => one.mapStack(s), stack);
  // The heap and the builtins show only what loaded code does if nothing else changes them.
  const isObservable = bundles.length > 0 && call?.isConcurrent === false;
  if (isObservable && !observedCalls.has(call)) builtins().retake();
  if (isObservable) observedCalls.add(call);
  const startedAt = realTimeMs();
  const execute = async (isRepetition: boolean): Promise<Run> => {
    // An invariant cannot change a run, but may read variables that the test has changed since.
    const checked = isRepetition ? { ...scenario, labInvariants: [] } : scenario;
    const done = await withinLimits(
      (supervised) => {
        const watched = reportingSlowRun(supervised, plan);
        return runPlan(checked, isRepetition ? { ...plan, invariant: undefined } : plan, {
          ...how,
          ...watched,
          attach(world) {
            watched.attach?.(world);
            how.attach?.(world);
          },
          autoFaults: typeof code.autoFaults === 'object' ? code.autoFaults : undefined,
          fixedFaults: code.faults && withIds(code.faults),
          implementation,
          readInput,
          heapBytes: isObservable && trace === undefined ? () => collectedHeapBytes() : undefined,
          ...(!isRepetition && { trace, recordCalls }),
        });
      },
      (finding) => abandonedRun(scenario, plan, { ...finding, stack: mapStack(finding.stack!) }),
      call,
    );
    if (isObservable) checkBuiltins(bundles.at(-1)!, plan);
    if (call?.isStopped !== true || isAbandoned(done.result)) return done;
    throw new Stopped(`${scenario.name} seed ${plan.seed} was stopped, because ${call.stopReason}`);
  };
  const isReference = scenario.lab !== undefined && given === ours;
  const run = await runRepeatably(execute, {
    scenario,
    code: partsOf(code),
    call,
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
  return { ...run, result: allowing({ ...run.result, ...mapped, ...values, wallMs }, code.allow) };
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
    const { builtin, message } = error as BuiltinError;
    throw new BuiltinError(builtin, `${scenario} seed ${seed}: ${message}`);
  }
}

function abandonedRun(scenario: Scenario, plan: Plan, finding: Finding): Run {
  // Print the seed now, because the test's own timeout may have expired and hide the result.
  printNow(
    `${scenario.name} seed ${plan.seed}: ${finding.message}\n${finding.stack!.split('\n')[0]}`,
  );
  const killed = killedRun(scenario, plan.seed, { kind: 'killed', finding, plan, wallMs: 0 });
  return { ...killed, plan, nodes: [], nodeIds: [] };
}
