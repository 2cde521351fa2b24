/** Describes all calls of a run, including its warm-up. `../measure/` measures its load. */
import type { Latency } from '../../../definitions/define/latency.ts';
import type { Scenario } from '../../../definitions/define/scenario.ts';
import type { ScenarioTester } from '../scenario-tester.ts';
import { meetsFaults, type Work } from './operation-metrics.ts';
import type { Measurements } from '../../../definitions/measure/measurements.ts';
import { withGivenUp } from '../../../definitions/measure/work-record.ts';

/** The completions of a service from the start of a run to `spanMs`. */
export interface Service {
  readonly spanMs: number;
  /** The number of operations that completed in each of the equal parts of the span. */
  readonly completed: readonly number[];
  /** An earlier name of {@link Measurements.callTime}, which the JSON keeps. */
  readonly latency: Latency;
  /** The number of operations that completed after the span. */
  readonly afterwards: number;
  /** An earlier name of {@link Measurements.outageMs}, which the JSON keeps. */
  readonly longestOutageMs: number;
}

const PARTS = 20;

/** Returns the tasks of a job, or else the operations of the clients. */
export function workOf({ job }: Scenario, tester: ScenarioTester): readonly Work[] {
  if (job === undefined) return withGivenUp(tester.history.lines, tester.plan.clients);
  const tasks = tester.timeline().filter((span) => job.isFinishedTask(span));
  return tasks.map(({ fromMs, toMs }) => {
    const [invokedUs, completedUs] = [Math.round(1000 * fromMs), Math.round(1000 * toMs)];
    return { status: 'ok', invokedUs, completedUs };
  });
}

/** Counts the work that completed up to the end of the measured time. */
export function serviceOf(work: readonly Work[], measured: Measurements): Service {
  const spanUs = Math.round(1000 * measured.untilMs);
  const done = work.filter(({ status }) => status === 'ok');
  const completed = Array.from({ length: PARTS }, () => 0);
  for (const { completedUs = Infinity } of done) {
    if (completedUs <= spanUs) completed[Math.floor((PARTS * completedUs) / (spanUs + 1))]!++;
  }
  return {
    spanMs: spanUs / 1000,
    completed,
    latency: measured.callTime,
    afterwards: done.filter(({ completedUs }) => completedUs! > spanUs).length,
    longestOutageMs: measured.outageMs,
  };
}

/** Says whether the faults of a run have met none of its work, or have blocked all of it. */
export interface Impact {
  /** True if the plan has faults, but none of them met an operation or a task. */
  readonly isUndisturbed: boolean;
  /** True if the run has work, but completed none before it healed. */
  readonly isUnserved: boolean;
  /** The time at which the run cancelled all faults or ended, in ms. */
  readonly faultsEndMs?: number | undefined;
  /** The time at which a batch job finished. A later fault tests nothing. */
  readonly jobEndMs?: number | undefined;
}

export function impactOf(scenario: Scenario, tester: ScenarioTester): Impact {
  const { faultTimes, healedMs = Infinity } = tester.world;
  const hasFaults = tester.plan.faults.length > 0;
  const work = workOf(scenario, tester);
  const faultsEndMs = Math.min(healedMs, tester.world.now());
  // Clients need not record their operations, so any fault that took effect may have met one.
  if (work.length === 0)
    return { isUndisturbed: hasFaults && faultTimes.length === 0, isUnserved: false, faultsEndMs };
  // A job has tasks that wait for a worker from its start.
  const waiting = scenario.job ? [{ ...work.at(-1)!, invokedUs: 0 }] : work;
  const endUs = work.reduce((max, { completedUs = Infinity }) => Math.max(max, completedUs), 0);
  return {
    ...(scenario.job && { jobEndMs: endUs / 1000 }),
    isUndisturbed: hasFaults && !meetsFaults(waiting, faultTimes),
    isUnserved: !work.some((one) => one.status === 'ok' && one.completedUs! <= 1000 * healedMs),
    faultsEndMs,
  };
}
