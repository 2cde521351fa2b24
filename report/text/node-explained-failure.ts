/** Builds the report of a failure: its timeline, and then what a replay with recorded code adds. */
import { stripVTControlCharacters } from 'node:util';
import pc from 'picocolors';
import { excerptWindow, mayHaveExcerpt, tryToExplain } from '../../explain/code/explain.ts';
import type { Explanation } from '../../harness/record/explanation.ts';
import { recordRun, type Repeatable } from '../../harness/record/record-run.ts';
import { identityOf, isAsExpected, type RunResult } from '../../harness/judge/result.ts';
import type { Job, JobReport, TargetInfo } from '../../harness/run/job.ts';
import { explanationLines } from './explanation.ts';
import { failureTimelineLines, TIMELINE_LINES } from './failure-timeline.ts';
import { failureFacts, outcomeText, type OutcomeOptions } from './outcome.ts';
import { failureFoot, failureHead, wrap } from './run.ts';
import type { TracedFailure } from '../../explain/timeline/timeline.ts';
import { Trace } from '../../sim/index.ts';
import { textWidth } from './node-width.ts';

/** A scenario and its code, in which a failed run can be repeated. */
export interface Runs {
  readonly info: TargetInfo;
  /** Returns undefined if interrupted. */
  run(job: Job): Promise<JobReport | undefined>;
}

/** A failure's whole report fits in this many lines. */
const SCREEN_LINES = 40;

/** The lines that the timeline leaves to the code, however long the headline is. */
const CODE_LINES = 12;

/** A run that has stopped at a broken rule needs less of a timeline, and more of its statement. */
const RULE_CODE_LINES = 16;

/** The usual number of lines for the stack of a call that has not returned. */
const STACK_LINES = 4;

function codeLinesFor(result: RunResult): number {
  if (!mayHaveExcerpt(result)) return 0;
  return result.rule === undefined ? CODE_LINES : RULE_CODE_LINES;
}

/** The lines for the empty ones and for the end of a report. */
const FRAME_LINES = 6;

/** The lines for the timeline and the code in a report that has its own headline. */
const EXPLANATION_LINES = 32;

/** A report shows the code of a longer run only on request, because recording it takes too long. */
const MAX_RECORDED_EVENTS = { typescript: 50_000, go: 20_000 };

/** A timeline gets this many lines even after a very long headline. */
const TIMELINE_LINES_MIN = 8;

/**
 * Yields the report of a run's outcome in parts. The timeline of a failure comes at once, and the
 * excerpt follows when the run has been repeated with its code recorded.
 */
export async function* explainedOutcome(
  runs: Runs,
  report: JobReport,
  options: Omit<OutcomeOptions, 'width'> = {},
): AsyncGenerator<string, void, void> {
  const [{ result }, width] = [report, textWidth()];
  if (!isExplainable(runs, result)) return yield outcomeText(report, { ...options, width });
  const foot = failureFoot(result, options.folder, width, options.notes);
  const head = failureHead({ ...result, story: undefined }, width);
  const left = SCREEN_LINES - FRAME_LINES - codeLinesFor(result) - head.length;
  const facts = failureFacts(
    report,
    width,
    Math.min(Math.max(left, TIMELINE_LINES_MIN), TIMELINE_LINES),
  );
  yield facts.join('\n');
  const room = Math.max(CODE_LINES, SCREEN_LINES - facts.length - foot.length - 1);
  const code = await codeLinesOf(runs, report, { maxLines: room, width });
  yield [...code, ...(code.length > 0 ? [''] : []), ...foot].join('\n');
}

/** Repeats a failed run with a trace. Returns undefined if that does not work. */
export async function tracedRun(
  runs: Runs,
  { result, plan }: Repeatable,
): Promise<JobReport | undefined> {
  if (runs.info.once || result.digest === '') return undefined;
  const from = plan === undefined ? { seed: result.seed } : { plan };
  const again = await runs.run({ from, isTraced: true, tracesConsole: true }).catch(() => {});
  const isSame = again !== undefined && identityOf(again.result) === identityOf(result);
  return isSame ? { ...again, result } : undefined;
}

interface ExplanationOptions {
  /** With `Infinity`, the whole trail is shown. Default: the rest of a screen. */
  readonly maxLines?: number | undefined;
  /** The packages whose code the explanation follows too. Default: none. */
  readonly recordsPackages?: readonly string[] | undefined;
  /** True if the user has asked for the code, so that even a long run is recorded. */
  readonly isRequested?: boolean;
  /** Receives the timeline before the code is recorded. It then leaves a fixed room to the code. */
  readonly onTimeline?: (lines: readonly string[]) => void;
  readonly width?: number;
}

/** Returns the timeline and the code of a failure, for a report that has its own headline. */
export async function explanationOf(
  runs: Runs,
  run: Repeatable | JobReport,
  options: ExplanationOptions = {},
): Promise<string[]> {
  const { maxLines = EXPLANATION_LINES, width = textWidth() } = options;
  if (!isFailure(run.result)) return [];
  const traced = 'trace' in run && run.trace.level === 'full' ? run : await tracedRun(runs, run);
  const codeRoom = Math.min(
    maxLines,
    Math.max(codeLinesFor(run.result), maxLines - TIMELINE_LINES - 1),
  );
  const reserved = run.result.class === 'liveness' ? STACK_LINES : codeLinesFor(run.result);
  const early = options.onTimeline && timelineOf(traced, reserved, maxLines, width);
  if (early !== undefined) options.onTimeline?.(early);
  const code = await codeLinesOf(runs, run, { ...options, maxLines: codeRoom, width });
  return joined(early ?? timelineOf(traced, code.length, maxLines, width), code);
}

/** Returns the timeline that fits into the lines which the code leaves. */
function timelineOf(
  traced: TracedFailure | undefined,
  codeLines: number,
  maxLines: number,
  width: number,
): string[] {
  const room = Math.min(TIMELINE_LINES, maxLines - codeLines - 1);
  return traced === undefined ? [] : failureTimelineLines(traced, width, room);
}

function joined(timeline: readonly string[], code: readonly string[]): string[] {
  return [...timeline, ...(timeline.length > 0 && code.length > 0 ? [''] : []), ...code];
}

/** Returns the lines about the user's code. They are empty if the failure has no such code. */
async function codeLinesOf(
  runs: Runs,
  run: Repeatable,
  options: ExplanationOptions & { readonly maxLines: number; readonly width: number },
): Promise<string[]> {
  const { maxLines, width, recordsPackages = [], isRequested = false } = options;
  if (!isExplainable(runs, run.result)) return [];
  // No single statement exceeds a bound on a resource, so such a failure has only a trail.
  if (!isRequested && run.result.class === 'performance') return [];
  if (!isRequested && maxLines !== Infinity && !mayHaveExcerpt(run.result)) return [];
  const { events } = run.result;
  const maxEvents = MAX_RECORDED_EVENTS[runs.info.runtime === undefined ? 'typescript' : 'go'];
  if (!isRequested && events > maxEvents)
    return formatted(
      `the run has ${events} events. To record it, use replay --explain`,
      maxLines,
      width,
    );
  const window = isRequested || maxLines === Infinity ? undefined : excerptWindow(run.result);
  const attempt = async (
    recordsSteps: readonly number[],
  ): Promise<Explanation | string | undefined> => {
    const recorded = await recordRun(runs, run, {
      isExplained: true,
      recordsSteps,
      recordsPackages,
      ...(window !== undefined && { recordsFrom: window }),
    });
    return typeof recorded === 'object' ? recorded.explanation : recorded;
  };
  let explanation = await attempt([]);
  // If the trail leaves the recorded end of a long run, record the earlier steps that it needs.
  if (typeof explanation === 'object' && explanation.missing.length > 0 && window === undefined) {
    explanation = await attempt(explanation.missing);
  }
  return explanation === undefined ? [] : formatted(explanation, maxLines, width);
}

/** Like {@link explanationOf}, for a run that has been recorded already. Never throws. */
export function explainedLines(
  run: TracedFailure & Pick<JobReport, 'recording'>,
  maxLines: number = EXPLANATION_LINES,
  width: number = textWidth(),
): string[] {
  const explanation = tryToExplain({ ...run, trace: Trace.from(run.trace) });
  const codeRoom = Math.max(
    CODE_LINES,
    Math.min(RULE_CODE_LINES, maxLines - TIMELINE_LINES_MIN - 1),
  );
  const code = formatted(explanation, codeRoom, width);
  return joined(timelineOf(run, code.length, maxLines, width), code);
}

function isFailure(result: RunResult): boolean {
  return (result.verdict === 'violation' || result.verdict === 'crash') && !isAsExpected(result);
}

/** Returns true if the user's code has failed in a run that can be repeated. */
export function isExplainable({ info }: Runs, result: RunResult): boolean {
  // A run without a digest has hung or killed its worker, and would do so again.
  const isRepeatable = !info.once && result.digest !== '';
  return isFailure(result) && isRepeatable && info.codeHash !== undefined;
}

/** Removes the colors and the common indentation, for lines that become part of another report. */
export function plainLines(lines: readonly string[]): string[] {
  return lines.map((line) => stripVTControlCharacters(line).replace(/^ {3}/, ''));
}

/** @param explanation an explanation, or the reason why there is none */
function formatted(explanation: Explanation | string, maxLines: number, width: number): string[] {
  if (typeof explanation === 'object') return explanationLines(explanation, width, maxLines);
  return wrap(`The code is not shown, because ${explanation}.`, '   ', width).map(pc.yellow);
}
