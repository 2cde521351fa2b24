/** Adds the timeline of a failure to the error of a test. */
import type { TracedFailure } from '../../framework/explain/timeline/timeline.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { identityOf } from '../../framework/definitions/judge/result.ts';
import type { RunOptions } from '../../framework/harness/run/run-plan.ts';
import { failureTimelineLines } from '../../framework/report/text/failure-timeline.ts';
import { Trace } from '../../sim/index.ts';
import { isAbandoned } from './node-repeat.ts';
import { runInTest } from './node-run-plan.ts';
import type { RunScenarioOptions, ScenarioRun } from './run-scenario.ts';

const WIDTH = 100;

/** Repeats a failed run in this process, with a trace. Undefined if it does not repeat. */
export async function tracedRunOf(
  scenario: Scenario,
  { plan, result }: ScenarioRun,
  options: RunScenarioOptions,
  attach?: RunOptions['attach'],
): Promise<TracedFailure | undefined> {
  if (scenario.once === true || result.verdict === 'pass' || isAbandoned(result)) return undefined;
  const trace = new Trace();
  const again = await runInTest(scenario, plan, options, { trace, attach });
  if (identityOf(again.result) !== identityOf(result)) return undefined;
  return { ...again, trace: trace.toColumns() };
}

/** Returns the timeline of a result of {@link tracedRunOf}. That needs no command. */
export function timelineOf(run: TracedFailure | undefined, isShrunk: boolean = false): string[] {
  return run === undefined ? [] : failureTimelineLines({ ...run, isShrunk }, WIDTH);
}
