import { RunMetrics, Trace } from '../../sim/index.ts';
import type { Implementation } from '../define/implementation.ts';
import type { Plan } from '../define/plan.ts';
import type { Scenario } from '../define/scenario.ts';
import type { EnvCall, Job, JobReport } from './job.ts';
import { type RunOptions, runPlan } from './run-plan.ts';

/** The services that the environment (Node.js or a browser) provides to runs. */
export interface Platform extends Pick<RunOptions, 'host' | 'heapBytes' | 'readInput'> {
  /** Returns wall-clock time in ms. Used only for reports, never inside a run. */
  readonly clockMs: () => number;
}

/** The scenario and code to run, and the callbacks that monitor the run. */
export interface JobRun extends Pick<RunOptions, 'isStrict' | 'hasBudget' | 'monitor' | 'judging'> {
  readonly scenario: Scenario;
  readonly implementation: Implementation;
}

/** Runs a plan on any platform, and returns the recordings that the job asks for. */
export async function runJob(
  { scenario, ...code }: JobRun,
  plan: Plan,
  job: Omit<Job, 'from'>,
  { clockMs, ...platform }: Platform,
): Promise<JobReport & { readonly plan: Plan }> {
  const { isTraced, isMetered, traceLevel = 'full', ...shared } = job;
  const calls: EnvCall[] = [];
  const trace = new Trace(isTraced ? traceLevel : 'off');
  const metrics = isMetered === true ? new RunMetrics() : undefined;
  const startedAt = clockMs();
  const run = await runPlan(scenario, plan, {
    ...shared,
    ...code,
    ...platform,
    trace: trace.level === 'off' ? undefined : trace,
    metrics,
    recordCalls:
      job.recordCalls === true
        ? (node, life, _name, call, time) => void calls.push({ node, life, call, ...time! })
        : undefined,
    // Do not measure the heap while tracing, because the trace itself fills it.
    heapBytes: isTraced ? () => undefined : platform.heapBytes,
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
