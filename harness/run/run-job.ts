import { RunMetrics, Trace, type Host, type Monitor } from '../../sim/index.ts';
import type { Implementation } from '../define/implementation.ts';
import type { Plan } from '../define/plan.ts';
import type { Scenario } from '../define/scenario.ts';
import type { EnvCall, Job, JobReport } from './job.ts';
import { runPlan } from './run-plan.ts';
import type { ReadInput } from './scenario-tester.ts';

/** The services that the environment (Node.js or a browser) provides to runs. */
export interface Platform {
  readonly host: Host;
  /** Returns wall-clock time in ms. Used only for reports, never inside a run. */
  readonly clockMs: () => number;
  /** Returns the heap size after garbage collection. Unset if the platform cannot measure it. */
  readonly heapBytes?: (() => number | undefined) | undefined;
  /** Reads the user's input files. Unset if the platform has no files. */
  readonly readInput?: ReadInput | undefined;
}

/** The scenario and code to run, and the callbacks that monitor the run. */
export interface JobRun {
  readonly scenario: Scenario;
  readonly implementation: Implementation;
  readonly isStrict?: boolean | undefined;
  /** Whether to enforce the fault budget; see {@link RunOptions.hasBudget}. */
  readonly hasBudget?: boolean | undefined;
  readonly monitor?: Monitor | undefined;
  /** Called when the simulation has ended and the checks start. */
  readonly judging?: (() => void) | undefined;
}

/** Runs a plan on any platform, and returns the recordings that the job asks for. */
export async function runJob(
  { scenario, implementation, isStrict, hasBudget, monitor, judging }: JobRun,
  plan: Plan,
  job: Omit<Job, 'from'>,
  { host, clockMs, heapBytes, readInput }: Platform,
): Promise<JobReport & { readonly plan: Plan }> {
  const { isTraced, isMetered, recordFates, traceLevel = 'full', isPictured, stopsAt } = job;
  const calls: EnvCall[] = [];
  const trace = new Trace(isTraced ? traceLevel : 'off');
  const metrics = isMetered === true ? new RunMetrics() : undefined;
  const startedAt = clockMs();
  const run = await runPlan(scenario, plan, {
    host,
    readInput,
    implementation,
    trace: trace.level === 'off' ? undefined : trace,
    metrics,
    recordFates,
    recordCalls:
      job.recordCalls === true
        ? (node, life, _name, call, time) => void calls.push({ node, life, call, ...time! })
        : undefined,
    stopsAt,
    isPictured,
    isStrict,
    hasBudget,
    monitor,
    judging,
    // Do not measure the heap while tracing, because the trace itself fills it.
    heapBytes: isTraced ? () => undefined : heapBytes,
  });
  const { unmatchedOverrides, idleFaults, fates, outputs, picture } = run;
  return {
    plan: run.plan,
    result: { ...run.result, wallMs: Math.round(clockMs() - startedAt) },
    unmatchedOverrides,
    idleFaults,
    history: isTraced ? run.history : [],
    model: scenario.checks.find(({ model }) => model !== undefined)?.model,
    trace: trace.toColumns(),
    metrics: metrics?.toData(),
    fates,
    calls,
    outputs,
    spans: isTraced ? run.spans : [],
    picture,
  };
}
