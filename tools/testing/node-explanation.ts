/** Adds the timeline and the excerpt of a failure to the error of a test. */
import { spawnSync } from 'node:child_process';
import type { TracedFailure } from '../../framework/explain/timeline/timeline.ts';
import type { Plan } from '../../framework/harness/define/plan.ts';
import type { Scenario } from '../../framework/harness/define/scenario.ts';
import { packageFile } from '../../framework/harness/files/node-package-file.ts';
import { runningBuild } from '../../framework/harness/files/node-clone.ts';
import { UNASKED } from '../../framework/harness/job/shown-code.ts';
import { identityOf } from '../../framework/harness/judge/result.ts';
import { failureTimelineLines } from '../../framework/report/text/failure-timeline.ts';
import { Trace } from '../../sim/index.ts';
import { isAbandoned } from './node-repeat.ts';
import { runInTest } from './node-run-plan.ts';
import type { RunScenarioOptions, ScenarioRun } from './run-scenario.ts';

const WIDTH = 100;

/** Returns true if a plan runs code of which a report can show an excerpt. */
export function hasShownCode({ code }: Plan): boolean {
  const isLabOfClone = runningBuild() !== undefined && code?.specimen === undefined;
  return isLabOfClone || (code?.impl ?? code?.scenarioFile ?? code?.packs) !== undefined;
}

/**
 * Returns the timeline and the excerpt of a saved failure. The command computes them, because the
 * test runner has loaded the code without instrumentation.
 */
export function explanationOfFile(file: string): string[] {
  const args = [packageFile('cli/faultlab.js'), 'replay', file, '--explain'];
  const env = { ...process.env, NODE_OPTIONS: '', [UNASKED]: '1' };
  // The command limits the CPU time of the code itself, so it needs no limit of wall time.
  const options = { encoding: 'utf8', env } as const;
  const { stdout, stderr, error } = spawnSync(process.execPath, args, options);
  if (error === undefined && stdout.trim() !== '') return stdout.trimEnd().split('\n');
  const why = error?.message ?? stderr.trim().split('\n')[0]!;
  return why === '' ? [] : [`   The code is not shown: ${why}`];
}

/** Repeats a failed run in this process, with a trace. Undefined if it does not repeat. */
export async function tracedRunOf(
  scenario: Scenario,
  { plan, result }: ScenarioRun,
  options: RunScenarioOptions,
): Promise<TracedFailure | undefined> {
  if (scenario.once === true || result.verdict === 'pass' || isAbandoned(result)) return undefined;
  const trace = new Trace();
  const again = await runInTest(scenario, plan, options, { trace });
  if (identityOf(again.result) !== identityOf(result)) return undefined;
  return { ...again, trace: trace.toColumns() };
}

/** Returns the timeline of a result of {@link tracedRunOf}. That needs no command. */
export function timelineOf(run: TracedFailure | undefined, isShrunk: boolean = false): string[] {
  return run === undefined ? [] : failureTimelineLines({ ...run, isShrunk }, WIDTH);
}
