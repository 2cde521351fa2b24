/** Repeats a failed run of the course's tests with the solution's logging, and saves its log. */
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { isWithoutEffect } from '../../../framework/explain/timeline/faults.ts';
import { stallStartUs, type TracedFailure } from '../../../framework/explain/timeline/timeline.ts';
import { faultSpans } from '../../../framework/explain/trace/fault-spans.ts';
import { targetInputs } from '../../go/build/node-build-inputs.ts';
import { noSpaceLine } from '../../go/build/node-disk-space.ts';
import { describeLogging, LogChoice } from '../../go/build/node-logging.ts';
import { shortReason } from '../../go/course/explain.ts';
import type { RunSettings } from '../../go/course/node-run-test.ts';
import type { CourseTest, TestSuite } from '../../go/course/node-test-suite.ts';
import type { TestOutcome } from '../../go/course/test-output.ts';
import type { LogLine, Outline } from '../../go/course/trace/node-outline.ts';
import type { RunTracer } from '../../go/course/trace/node-trace-run.ts';
import { SAME_EVENT_US } from '../../go/course/trace/trace-builder.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';
import { pageWidth } from '../../../framework/report/text/node-width.ts';
import { describeThrown, Trace } from '../../../sim/index.ts';
import { DETAIL_INDENT, DETAIL_WIDTH, wrapDetail } from './detail-lines.ts';
import { LogExcerpt } from './log-excerpt.ts';
import { formatLogLine, LOG_FILE, logColumns } from './log-file.ts';

/** A report shows this many of the lines that the solution has printed. */
const LOG_LINES = 30;

const CHANGED =
  'The run with the logging differs from the one that failed, so this is the log of another run.';

const RACE_TIME = 'The detector does not say when a race happened, so these are the last lines.';

const SILENT = 'No server or clerk printed a line before the failure.';

const FULL_DISK =
  'the disk is full. The verdict is not affected. Free some space here and in the temporary ' +
  'folder (TMPDIR), and repeat the test.';

/** A failed run without the logging. */
export interface LoggedFailure {
  readonly settings: RunSettings;
  readonly outcome: TestOutcome;
  /** The folder in which the run is saved. */
  readonly folder: string;
  /** Undefined if the run has no trace. */
  readonly traced?: TracedFailure | undefined;
  /** The rule that the trace's failing event has broken, if any. */
  readonly rule?: string | undefined;
}

/** The solution with its logging turned on. The caller must close it. */
export class FailureLog {
  private readonly suite: TestSuite;
  private readonly choice: LogChoice;
  private readonly tracerOf: (suite: TestSuite) => RunTracer;
  /** Each lab has a tracer of its own, because it turns on other switches. */
  private readonly tracers = new Map<number, RunTracer>();

  /** @param log the value of `--log` */
  constructor(suite: TestSuite, log: string | true, tracerOf: (suite: TestSuite) => RunTracer) {
    this.suite = suite;
    this.choice = new LogChoice(suite.module, log);
    this.tracerOf = tracerOf;
  }

  /** Saves the whole log in the run's folder, and returns the lines about it for the report. */
  async save(failure: LoggedFailure, signal: AbortSignal): Promise<string[]> {
    const { settings } = failure;
    const tracer = this.tracerFor(settings.test);
    const switches = wrapDetail(this.describeSwitches(settings.test));
    try {
      const lines = await tracer.outline(settings, signal, (outline, outcome) =>
        writeLog(failure, outline, outcome, describeLimit(tracer, outline, outcome)),
      );
      return lines === undefined ? [] : [...switches, ...lines];
    } catch (error) {
      const { message } = describeThrown(error);
      const cause = noSpaceLine(message) === undefined ? message : FULL_DISK;
      return [...switches, ...wrapDetail(`There is no log, because ${cause}`)];
    }
  }

  close(): void {
    for (const tracer of this.tracers.values()) tracer.close();
  }

  private tracerFor({ lab }: CourseTest): RunTracer {
    const { tracers, suite, choice } = this;
    return tracers.getOrInsertComputed(lab, () =>
      this.tracerOf({ ...suite, module: choice.moduleFor(lab) }),
    );
  }

  /** Names only the switches in the code that a test runs. */
  private describeSwitches({ folder, lab }: CourseTest): string {
    const module = this.choice.moduleFor(lab);
    const inputs = targetInputs(module, folder, new Map());
    const used = this.choice.switches.filter(
      ({ file }) => file.startsWith(`${folder}/`) || inputs.has(path.join(module.root, file)),
    );
    return describeLogging(used, module);
  }
}

/** Says why a log ends before its run does. Returns undefined for a whole log. */
function describeLimit(
  { logBytes, maxCpuMs }: RunTracer,
  { isFull }: Outline,
  { isOverCpuLimit }: TestOutcome,
): string | undefined {
  if (!isFull && isOverCpuLimit !== true) return undefined;
  const limit = isFull ? `${logBytes / 1e6} MB of output` : `${maxCpuMs / 1000} s of CPU time`;
  return `The log ends early, at the limit of ${limit}.`;
}

/**
 * Writes the file, and returns the report's excerpt.
 * @param logged the outcome of the run with the logging
 */
function writeLog(
  { outcome, folder, traced, rule }: LoggedFailure,
  outline: Outline,
  logged: TestOutcome,
  limit: string | undefined,
): string[] {
  // A run that was ended at a limit has no digest to compare.
  const isComparable = limit === undefined || ![logged.digest, outcome.digest].includes(undefined);
  const isChanged = isComparable && logged.digest !== outcome.digest;
  const run = isChanged ? undefined : traced;
  const endUs = logged.virtualMs === undefined ? undefined : logged.virtualMs * 1000;
  const stepUs = run && endOfFailingEvent(run);
  const failureUs = stepUs ?? endUs ?? Number.MAX_SAFE_INTEGER;
  const excerpt = new LogExcerpt(failureUs, run && stallStartUs(run));
  const notes = faultLines(outline.trace);
  if (rule !== undefined && stepUs !== undefined)
    notes.push(noteAt(stepUs, `FAILED CHECK: ${rule}`));
  const remarks = [isChanged ? CHANGED : [], limit ?? []].flat();
  const ending = remarks.join(' ') || `FAILURE: ${shortReason(outcome).split('\n')[0]}`;
  const last = noteAt(limit === undefined ? (endUs ?? 0) : 0, ending);
  function* texts(): Generator<string> {
    for (const line of withNotes(outline.lines, notes, last)) {
      excerpt.add(line);
      yield formatLogLine(line);
    }
  }
  const file = path.join(folder, LOG_FILE);
  writeFile(file, texts());
  const width = Math.max(DETAIL_WIDTH, pageWidth() - DETAIL_INDENT);
  const shown = logColumns(excerpt.lines(LOG_LINES), { width });
  if (shown.length === 0 && limit === undefined) remarks.push(SILENT);
  else if (outcome.races !== undefined) remarks.push(RACE_TIME);
  return [
    ...remarks.flatMap(wrapDetail),
    ...shown.map((line) => stripVTControlCharacters(line)),
    `Log file: ${file}`,
    `Your log: npx faultlab replay ${quoted(folder)} --log`,
  ];
}

/** Returns a time in µs that follows the lines which the failing event has printed. */
function endOfFailingEvent({ trace, result: { event = 0 } }: TracedFailure): number | undefined {
  const events = Trace.from(trace);
  const [[own], [next]] = [events.of(event), events.of(event + 1)];
  return own && Math.min(own.timeUs + SAME_EVENT_US, next?.timeUs ?? Infinity);
}

function noteAt(timeUs: number, text: string): LogLine {
  return { timeUs, node: undefined, text };
}

function faultLines({ records }: Trace): LogLine[] {
  const spans = faultSpans(records).filter((span) => !isWithoutEffect(span, records));
  const texts = new Map(spans.map(({ id, text }) => [id, text]));
  return records.flatMap(({ kind, label, node, timeUs }) => {
    // An exit follows the lines that its process has printed in the same µs.
    if (kind === 'crash' && label !== kind) return noteAt(timeUs + 1, `${node} ${label}`);
    if (kind === 'crash' || kind === 'restart') return noteAt(timeUs, `${kind} ${node}`);
    const text = texts.get(label);
    return text === undefined ? [] : noteAt(timeUs, kind === 'heal' ? `end of: ${text}` : text);
  });
}

/** Merges notes into the lines by their time. The note `last` follows all lines. */
function* withNotes(
  lines: Iterable<LogLine>,
  notes: readonly LogLine[],
  last: LogLine,
): Generator<LogLine> {
  const pending = notes.toSorted((a, b) => a.timeUs - b.timeUs);
  let endUs = last.timeUs;
  for (const line of lines) {
    while (pending.length > 0 && pending[0]!.timeUs <= line.timeUs) yield pending.shift()!;
    yield line;
    endUs = Math.max(endUs, line.timeUs);
  }
  yield* pending;
  yield { ...last, timeUs: Math.max(endUs, pending.at(-1)?.timeUs ?? 0) };
}
