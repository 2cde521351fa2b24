/** Adds the timeline of a failure, and the waiting tasks of a stall, to the error of a test. */
import type { TracedFailure } from '../../../framework/explain/timeline/timeline.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { identityOf } from '../../../framework/definitions/judge/result.ts';
import type { TaskDump } from '../../../framework/definitions/recording/task.ts';
import { dumpTasks } from '../../../framework/harness/job/dump-tasks.ts';
import type { Job } from '../../../framework/harness/job/job.ts';
import type { Run, RunOptions } from '../../../framework/harness/run/run-plan.ts';
import { withConsoleIn } from '../../../framework/harness/run/traced-console.ts';
import { hangLoop } from '../../../framework/harness/shrink/hang-loop.ts';
import { TaskWatch } from '../../../framework/loader/record/node-task-watch.ts';
import { withoutLongLoop } from '../../../framework/definitions/recording/settled-event.ts';
import { longLoopText } from '../../../framework/report/text/smaller-run.ts';
import { failureTimelineLines } from '../../../framework/report/text/failure-timeline.ts';
import { taskLines } from '../../../framework/report/text/tasks.ts';
import { wrap } from '../../../framework/report/text/words.ts';
import { Trace } from '../../../sim/index.ts';
import { isAbandoned } from './node-repeat.ts';
import { partsOf } from '../code/node-code-under-test.ts';
import { bundlesOf } from '../code/node-loader.ts';
import { runInTest } from './node-run-plan.ts';
import type { RunScenarioOptions, ScenarioRun } from './scenario-run.ts';

const WIDTH = 100;

type TracedRun = TracedFailure & { readonly dump?: TaskDump | undefined };

/**
 * Repeats a failed run in this process, unless it has a trace. Undefined if it does not repeat. A
 * stall that the command cannot explain also gets its tasks.
 */
export async function tracedRunOf(
  scenario: Scenario,
  failed: Run & Partial<ScenarioRun & TracedFailure>,
  options: RunScenarioOptions,
  attach?: RunOptions['attach'],
): Promise<TracedRun | undefined> {
  const { plan, result, isKnownToCommand } = failed;
  if (scenario.once === true || result.verdict === 'pass' || isAbandoned(result)) return undefined;
  const trace = new Trace();
  const again = failed.trace ? failed : await runInTest(scenario, plan, options, { trace, attach });
  if (identityOf(again.result) !== identityOf(result)) return undefined;
  const traced = { ...again, trace: failed.trace ?? trace.toColumns() };
  if (result.class !== 'liveness' || isKnownToCommand !== false) return traced;
  const bundles = bundlesOf(scenario, ...partsOf(options));
  const mapStack = (stack: string): string => bundles.reduce((s, one) => one.mapStack(s), stack);
  const watch = new TaskWatch({ mapStack });
  const run = async ({ maxEvents, dumpsTasks }: Job): Promise<Run & Pick<TaskWatch, 'tasks'>> => {
    const how = { maxEvents, attach, watchTasks: dumpsTasks ? watch.watchTasks : undefined };
    const done = await withConsoleIn(new Trace('off'), () =>
      runInTest(scenario, plan, { ...options, repeat: false }, how),
    );
    return { ...done, tasks: watch.tasks };
  };
  const lastEvent = withoutLongLoop(traced).lastEvent ?? hangLoop(traced)?.event;
  return { ...traced, dump: await dumpTasks({ run }, { ...traced, lastEvent }) };
}

/** Returns the tasks and the timeline of a result of {@link tracedRunOf}. That needs no command. */
export function timelineOf(run: TracedRun | undefined, isShrunk: boolean = false): string[] {
  if (run === undefined) return [];
  const part = withoutLongLoop(run);
  const note = longLoopText(part);
  const head = [
    note === undefined ? [] : wrap(note, '   ', WIDTH),
    taskLines(run.dump, WIDTH, undefined, run.result).lines,
  ];
  return [
    ...head.flatMap((lines) => (lines.length === 0 ? [] : [...lines, ''])),
    ...failureTimelineLines({ ...part, isShrunk }, WIDTH),
  ];
}
