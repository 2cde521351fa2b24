/** Shows a solution's own log for a failed run of the course's tests. */
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { isOwnLine } from '../../explain/timeline/output.ts';
import { stallStartUs, type TracedFailure as FailedRun } from '../../explain/timeline/timeline.ts';
import { targetInputs } from '../../go/build/node-build-inputs.ts';
import { describeLogging, withLogging } from '../../go/build/node-logging.ts';
import type { LabModule } from '../../go/build/node-module.ts';
import type { RunSettings } from '../../go/course/node-run-test.ts';
import type { CourseTest, TestSuite } from '../../go/course/node-test-suite.ts';
import type { RunTracer } from '../../go/course/trace/node-trace-run.ts';
import { quoted } from '../../report/shell-word.ts';
import { pageWidth } from '../../report/text/node-width.ts';
import { ownLogLines } from '../../report/text/own-log.ts';
import { describeThrown, type Trace } from '../../sim/index.ts';
import { DETAIL_INDENT, DETAIL_WIDTH, wrapDetail } from './detail-lines.ts';
import { LOG_FOLDER, saveTrace, type TracedFailure } from './saved-trace.ts';

/** A report shows this many of the lines that the solution has printed. */
const LOG_LINES = 30;

const CHANGED =
  'The run with the logging differs from the one that failed, so the lines below are from the ' +
  'end of another run.';

const RACE_TIME = 'The detector does not say when a race happened, so these are the last lines.';

const SILENT =
  'No server or clerk printed a line. Check that your code calls its logging function.';

/** The solution with its logging turned on. The caller must close the tracer. */
export class FailureLog {
  readonly tracer: RunTracer;
  private readonly module: LabModule;

  /** @param log the value of `--log` */
  constructor(suite: TestSuite, log: string | true, tracerOf: (suite: TestSuite) => RunTracer) {
    this.module = withLogging(suite.module, log);
    this.tracer = tracerOf({ ...suite, module: this.module });
  }

  /**
   * Returns the part of the log around the failure, or from the start of a stall.
   * @param folder the folder in which the trace is saved, if it is
   */
  linesIn(
    test: CourseTest,
    trace: Trace,
    run: FailedRun | undefined,
    folder?: string,
    remark = '',
  ): string[] {
    const heading = wrapDetail(`${this.describeSwitches(test)} ${remark}`.trim());
    if (!trace.records.some((one) => isOwnLine(one) && one.node !== 'tester'))
      return [...heading, ...wrapDetail(SILENT)];
    const width = Math.max(DETAIL_WIDTH, pageWidth() - DETAIL_INDENT);
    const excerpt = { lines: LOG_LINES, stallUs: run && stallStartUs(run) };
    return [
      ...heading,
      ...ownLogLines(trace, run?.result, { width, excerpt }),
      ...(folder === undefined ? [] : [`Your log: npx faultlab replay ${quoted(folder)} --log`]),
    ].map((line) => stripVTControlCharacters(line));
  }

  /** Names only the switches in the code that a test runs. */
  private describeSwitches({ folder }: CourseTest): string {
    const { root, logSwitches = [] } = this.module;
    const inputs = targetInputs(this.module, folder, new Map());
    const isRun = (file: string): boolean =>
      file.startsWith(`${folder}/`) || inputs.has(path.join(root, file));
    return describeLogging(logSwitches.filter(({ file }) => isRun(file)));
  }

  /**
   * Repeats a run only for its log, which also works if the run has no complete trace. Saves the
   * log below the run's folder, and returns its end.
   */
  async repeat(
    settings: RunSettings,
    failure: Omit<TracedFailure, 'traced'>,
    folder: string,
    signal: AbortSignal,
  ): Promise<string[]> {
    const { digest, races, virtualMs } = failure.outcome;
    const { test } = failure;
    let run;
    try {
      run = await this.tracer.outline(settings, virtualMs, signal);
    } catch (error) {
      const cause = `There is no log, because ${describeThrown(error).message}`;
      return wrapDetail(`${this.describeSwitches(test)} ${cause}`);
    }
    if (run === undefined) return [];
    const { traced } = run;
    if (run.outcome.digest !== digest)
      return this.linesIn(test, traced.trace, undefined, undefined, CHANGED);
    const { isSaved, ...saved } = saveTrace(path.join(folder, LOG_FOLDER), { ...failure, traced });
    const remarks = [...(races === undefined ? [] : [RACE_TIME]), ...traced.briefRemarks];
    return this.linesIn(test, traced.trace, saved, isSaved ? folder : undefined, remarks.join(' '));
  }
}
