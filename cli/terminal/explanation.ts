/** Replays a failure with its code recorded, and prints the explanation. */
import { stripVTControlCharacters } from 'node:util';
import pc from 'picocolors';
import { explain, type ExplainedRun } from '../../harness/explain/explain.ts';
import { NO_RECORDING } from '../../harness/explain/recording.ts';
import type { Plan } from '../../harness/define/plan.ts';
import { identityOf, isAsExpected, type RunResult } from '../../harness/judge/result.ts';
import type { Job, JobReport } from '../../harness/run/job.ts';
import { explanationLines } from '../../report/text/explanation.ts';
import { wrap } from '../../report/text/run.ts';
import { describeThrown, Trace } from '../../sim/index.ts';
import type { Runs } from '../runs.ts';
import { print, textWidth } from './output.ts';

/** Only this many events before the failure are recorded, because recording slows a run down. */
const RECORDED_EVENTS = 200_000;

/** A run that can be repeated, from its plan or else from its seed. */
interface Repeatable {
  readonly result: RunResult;
  readonly plan?: Plan | undefined;
}

/**
 * Repeats a run with its code recorded. Never throws, because the run's verdict stands either way.
 * @returns the reason if the code cannot be recorded, or undefined if interrupted
 */
export async function recordRun(
  runs: Pick<Runs, 'run'>,
  { result, plan }: Repeatable,
  more: Pick<Job, 'isPictured' | 'recordsFrom'> = {},
): Promise<JobReport | string | undefined> {
  try {
    const from = plan === undefined ? { seed: result.seed } : { plan };
    const again = await runs.run({
      from,
      isTraced: true,
      isRecorded: true,
      tracesConsole: true,
      recordsFrom: (result.event ?? result.events) - RECORDED_EVENTS,
      ...more,
    });
    if (again === undefined) return undefined;
    if (again.result.digest === '') return 'the run exceeded a limit when its code was recorded';
    // The message of a TypeError quotes the code, which the recording has rewritten.
    const same = { ...again.result, reason: result.reason };
    if (identityOf(same) !== identityOf(result))
      return 'the run changed when its code was recorded';
    return { ...again, result: same };
  } catch (error) {
    return describeThrown(error).message;
  }
}

/** Returns the report for a page that has no source code, with the reason from `recordRun`. */
export function withoutRecording(report: JobReport, reason: string): JobReport {
  const problems = [`this page has no source code, because ${reason}`];
  return { ...report, recording: { ...NO_RECORDING, problems } };
}

/** Prints how the user's code came to fail. Prints nothing if there is no such failure. */
export async function printExplanation(runs: Runs, run: Repeatable): Promise<void> {
  const lines = await explanationOf(runs, run);
  if (lines.length > 0) print(['', ...lines].join('\n'));
}

/** Returns the lines that {@link printExplanation} prints. */
export async function explanationOf(runs: Runs, run: Repeatable): Promise<string[]> {
  const { result } = run;
  const isFailure = result.verdict === 'violation' || result.verdict === 'crash';
  // A run without a digest has hung or killed its worker, and would do so again.
  const isRepeatable = !runs.info.once && result.digest !== '';
  if (!isFailure || isAsExpected(result) || !isRepeatable) return [];
  if (runs.info.codeHash === undefined) return [];
  const recorded = await recordRun(runs, run);
  if (recorded === undefined) return [];
  if (typeof recorded === 'string') return unexplained(recorded);
  return explainedLines({ ...recorded, trace: Trace.from(recorded.trace) });
}

/** Formats the explanation of a recorded run. Never throws. */
export function explainedLines(run: ExplainedRun): string[] {
  try {
    return explanationLines(explain(run), textWidth());
  } catch (error) {
    return unexplained(`internal error: ${describeThrown(error).message}`);
  }
}

/** Removes the colors and the common indentation, for lines that become part of another report. */
export function plainLines(lines: readonly string[]): string[] {
  return lines.map((line) => stripVTControlCharacters(line).replace(/^ {3}/, ''));
}

function unexplained(why: string): string[] {
  return wrap(`No explanation: ${why}.`, '   ', textWidth()).map(pc.yellow);
}
