/** Builds the report of a failure: its timeline, and then what a replay with recorded code adds. */
import { stripVTControlCharacters } from 'node:util';
import pc from 'picocolors';
import { excerptWindow, mayHaveExcerpt, tryToExplain } from '../../explain/code/explain.ts';
import type { Explanation } from '../../harness/record/explanation.ts';
import { recordRun, type Repeatable } from '../../harness/record/record-run.ts';
import { identityOf, isAsExpected, type RunResult } from '../../harness/judge/result.ts';
import type { JobReport } from '../../harness/run/job.ts';
import { isShrunkForReport, type Runs } from '../../harness/shrink/shrink-run.ts';
import { quoted } from '../shell-word.ts';
import { explanationLines } from './explanation.ts';
import { failureTimelineLines } from './failure-timeline.ts';
import { smallerRun, type Shrinking, type SmallerRun } from './node-smaller-run.ts';
import { hasTimeline, outcomeText, replayAllCommand, type OutcomeOptions } from './outcome.ts';
import { smallerRunText } from './smaller-run.ts';
import { failureFoot, failureHead, wrap } from './run.ts';
import type { TracedFailure } from '../../explain/timeline/timeline.ts';
import { Trace } from '../../sim/index.ts';
import { textWidth } from './node-width.ts';

/** The number of lines for the excerpt of the code. */
const CODE_LINES = 16;

/** If a report has a limit on its lines, the excerpt gets at most this share of them. */
const CODE_SHARE = 0.4;

/** A report shows the code of a longer run only on request, because recording it takes too long. */
const MAX_RECORDED_EVENTS = { typescript: 50_000, go: 20_000 };

/**
 * Yields the report of a run's outcome in parts. The headline of a failure comes at once. The
 * timeline follows when the run has been shrunk, and the excerpt when its code has been recorded.
 */
export async function* explainedOutcome(
  runs: Runs,
  report: JobReport,
  options: Omit<OutcomeOptions, 'width'> & { readonly shrinking?: Shrinking } = {},
): AsyncGenerator<string, void, void> {
  const [{ result }, width] = [report, textWidth()];
  const { folder, notes = [], shrinking } = options;
  const shrinks =
    shrinking !== undefined && !isAsExpected(result) && isShrunkForReport(runs.info, result);
  if (!shrinks && !(isExplainable(runs, result) && hasTimeline(report)))
    yield outcomeText(report, { ...options, width });
  else {
    // The timeline has the operations that the check has listed.
    const head = failureHead({ ...result, story: undefined }, width);
    yield [...head, ...(shrinks ? [`   rerun    ${result.repro}`] : []), ''].join('\n');
    const smaller = shrinks ? await smallerRun(runs, report, folder, shrinking) : undefined;
    const timeline = timelineLines(report, smaller, { folder, width });
    if (timeline.length > 0) yield [...timeline, ''].join('\n');
    const code = await codeLinesOf(runs, smaller?.report ?? report, CODE_LINES, { width });
    const original = smaller === undefined ? [] : ['The rest describes the original run.'];
    const foot = failureFoot(shrinks ? { ...result, repro: '' } : result, folder, width, [
      ...original,
      ...notes,
    ]);
    if (runs.info.runtime !== undefined && folder !== undefined)
      foot.push(`   your log npx faultlab replay ${quoted(folder)} --log`);
    yield [...code, ...(code.length > 0 ? [''] : []), ...foot].join('\n');
  }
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
  /**
   * With `Infinity`, the whole timeline and trail are shown. Default: a small run is shown whole.
   */
  readonly maxLines?: number | undefined;
  /** The packages whose code the explanation follows too. Default: none. */
  readonly recordsPackages?: readonly string[] | undefined;
  /** True if the user has asked for the code, so that even a long run is recorded. */
  readonly isRequested?: boolean;
  /** Receives the timeline before the code is recorded. */
  readonly onTimeline?: (lines: readonly string[]) => void;
  /** The run to explain instead of the original. Default: none. */
  readonly smaller?: SmallerRun | undefined;
  /** The folder of the saved run. Without it, the report names no commands. */
  readonly folder?: string | undefined;
  readonly width?: number;
}

/** Returns the timeline and the code of a failure, for a report that has its own headline. */
export async function explanationOf(
  runs: Runs,
  run: Repeatable | JobReport,
  options: ExplanationOptions = {},
): Promise<string[]> {
  const { maxLines, smaller } = options;
  if (!isFailure(run.result)) return [];
  const shown: Repeatable | JobReport = smaller?.report ?? run;
  const traced = isTraced(shown) ? shown : await tracedRun(runs, shown);
  const codeLines = codeLinesWithin(maxLines);
  const reserved = maxLines !== Infinity && mayHaveExcerpt(run.result) ? codeLines + 1 : 0;
  const own = { ...options, maxLines: maxLines === undefined ? undefined : maxLines - reserved };
  const timeline =
    traced === undefined ? [] : timelineLines({ ...traced, result: run.result }, smaller, own);
  options.onTimeline?.(timeline);
  return joined(timeline, await codeLinesOf(runs, shown, codeLines, options));
}

function isTraced(run: Repeatable | JobReport): run is JobReport {
  return 'trace' in run && run.trace.level === 'full';
}

function codeLinesWithin(maxLines: number | undefined): number {
  if (maxLines === undefined || maxLines === Infinity) return maxLines ?? CODE_LINES;
  return Math.min(CODE_LINES, Math.floor(maxLines * CODE_SHARE));
}

/** Returns the timeline of the smaller run with an introduction, or else that of the original. */
function timelineLines(
  original: TracedFailure,
  smaller: SmallerRun | undefined,
  { maxLines, folder, width = textWidth() }: ExplanationOptions,
): string[] {
  if (smaller === undefined) {
    const wholeCommand = replayAllCommand(folder);
    return failureTimelineLines(original, width, { maxLines, wholeCommand });
  }
  const { report } = smaller;
  const file = folder === undefined ? undefined : smaller.file;
  const intro = [
    ...wrap(smallerRunText(report.result, original.result), '   ', width),
    ...(file === undefined ? [] : [pc.dim(`   To open it: npx faultlab view ${quoted(file)}`)]),
  ];
  const timeline = failureTimelineLines(report, width, {
    maxLines: maxLines === undefined ? undefined : maxLines - intro.length,
    wholeCommand: replayAllCommand(file),
  });
  return [...intro, ...timeline];
}

function joined(timeline: readonly string[], code: readonly string[]): string[] {
  return [...timeline, ...(timeline.length > 0 && code.length > 0 ? [''] : []), ...code];
}

/** Returns the lines about the user's code. They are empty if the failure has no such code. */
async function codeLinesOf(
  runs: Runs,
  run: Repeatable,
  maxLines: number,
  options: ExplanationOptions,
): Promise<string[]> {
  const { width = textWidth(), recordsPackages = [], isRequested = false } = options;
  if (!isExplainable(runs, run.result)) return [];
  // No single statement exceeds a bound on a resource, so such a failure has only a trail.
  if (!isRequested && run.result.class === 'performance') return [];
  if (!isRequested && maxLines !== Infinity && !mayHaveExcerpt(run.result)) return [];
  const { events } = run.result;
  const maxEvents = MAX_RECORDED_EVENTS[runs.info.runtime === undefined ? 'typescript' : 'go'];
  // The code that has thrown or panicked is worth the wait.
  if (!isRequested && events > maxEvents && run.result.verdict !== 'crash')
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
  options: Pick<ExplanationOptions, 'maxLines' | 'folder' | 'width'> = {},
): string[] {
  const explanation = tryToExplain({ ...run, trace: Trace.from(run.trace) });
  const code = formatted(
    explanation,
    codeLinesWithin(options.maxLines),
    options.width ?? textWidth(),
  );
  return joined(timelineLines(run, undefined, options), code);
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
