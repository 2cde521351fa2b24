/** Formats what a program has printed, in one column per node. */
import type { RunResult } from '../../harness/judge/result.ts';
import type { Trace, TraceRecord } from '../../sim/index.ts';
import { FAULT_KINDS, isWithoutEffect } from '../../explain/timeline/faults.ts';
import { faultSpans } from '../../explain/trace/fault-spans.ts';
import { isOwnLine, withoutColors } from '../../explain/timeline/output.ts';
import { matches, type TraceFilter } from '../trace/filter.ts';
import { logExcerpt } from './log-excerpt.ts';
import { tracePage } from './trace.ts';

/** A run that goes on for this long after the failed step did not end because of it, in ms. */
const LATE_MS = 1;

/**
 * Matches the date and time that a logger puts at the start of a line, or after a short prefix.
 * They are wide, and only repeat the row's time.
 */
const TIMESTAMP =
  /^(|\S{1,12}\s)(?:time=)?["[]?(?:\d{4}[/-]\d\d[/-]\d\d[ T])?\d\d:\d\d:\d\d(?:\.\d+)?Z?["\]]?\s+/;

/** An excerpt starts this long before a failed step or a stall, and ends this long after a step. */
const WINDOW_US = { beforeStep: 2e6, afterStep: 20_000, beforeStall: 200_000 };

/** An excerpt has at most this many faults. */
const MAX_FAULTS = 6;

export interface OwnLogOptions {
  readonly width: number;
  readonly filter?: TraceFilter;
  readonly isLines?: boolean;
  /** True to leave out the lines that Faultlab has logged for a program in Go. Default: false. */
  readonly isPrintedOnly?: boolean;
  /**
   * Shows only this many printed lines: those from the start of the stall if its time is given, and
   * otherwise those around the failure. Default: all lines of the run.
   */
  readonly excerpt?: { readonly lines: number; readonly stallUs?: number | undefined };
}

/**
 * Returns the printed lines together with the faults and the moment of the failure. Returns no
 * lines if the program has printed none.
 */
export function ownLogLines(
  trace: Trace,
  result: RunResult | undefined,
  options: OwnLogOptions,
): string[] {
  const { filter = {}, excerpt, width, isLines, isPrintedOnly = false } = options;
  const failed = result?.verdict === 'pass' ? undefined : result;
  const failedAt = failed?.event ?? failed?.events;
  const recorded = trace.records.map((one) =>
    isOwnLine(one) ? { ...one, text: withoutColors(one.text).replace(TIMESTAMP, '$1') } : one,
  );
  const records = recorded.filter((one) => matches(one, filter));
  const isWanted = (one: TraceRecord): boolean =>
    (!isPrintedOnly || one.label === 'output') && (excerpt === undefined || one.node !== 'tester');
  const own = records.filter(isOwnLine).filter(isWanted);
  if (own.length === 0) return [];
  const idle = faultSpans(recorded).filter((span) => isWithoutEffect(span, recorded));
  const faults = records
    .filter(({ kind }) => FAULT_KINDS.has(kind))
    .filter(({ label }) => !idle.some(({ id }) => id === label));
  const failure = failed && failureRecord(trace, failed);
  const shown =
    excerpt === undefined
      ? new Map([...own, ...faults].map((one) => [one, one]))
      : excerptOf(own, faults, (failure ?? own.at(-1)!).timeUs, excerpt);
  if (failure !== undefined && matches(failure, filter)) shown.set(failure, failure);
  const end = recorded.findLastIndex(({ event }) => event <= (failedAt ?? -1)) + 1;
  const all = failure === undefined ? recorded : recorded.toSpliced(end, 0, failure);
  const rows = new Set(shown.values());
  const page = all.map((one) => shown.get(one) ?? one);
  return [...tracePage(page, (record) => rows.has(record), { width, isLines })];
}

/** Returns the lines and faults of an excerpt, each with the record to show in its place. */
function excerptOf(
  own: readonly TraceRecord[],
  faults: readonly TraceRecord[],
  failureUs: number,
  { lines, stallUs }: NonNullable<OwnLogOptions['excerpt']>,
): Map<TraceRecord, TraceRecord> {
  const centerUs = stallUs ?? failureUs;
  const untilUs = failureUs + WINDOW_US.afterStep;
  // If the nodes have long been silent, their last lines are shown.
  const lastUs = own.findLast(({ timeUs }) => timeUs <= untilUs)?.timeUs ?? 0;
  const startUs =
    Math.min(centerUs, lastUs) - WINDOW_US[stallUs === undefined ? 'beforeStep' : 'beforeStall'];
  const nearest = (records: readonly TraceRecord[], fromUs: number): TraceRecord[] =>
    records
      .filter(({ timeUs }) => fromUs <= timeUs && timeUs <= untilUs)
      .toSorted((a, b) => Math.abs(a.timeUs - centerUs) - Math.abs(b.timeUs - centerUs));
  const texts = [...logExcerpt(nearest(own, startUs), lines)];
  const firstUs = Math.min(...texts.map(([{ timeUs }]) => timeUs));
  return new Map([
    ...texts.map(([one, text]): [TraceRecord, TraceRecord] => [one, { ...one, text }]),
    ...nearest(faults, firstUs)
      .slice(0, MAX_FAULTS)
      .map((one) => [one, one] as const),
  ]);
}

/** Returns a record without a node, which a page draws as a rule across all columns. */
function failureRecord(trace: Trace, result: RunResult): TraceRecord | undefined {
  const [first] = trace.of(result.event ?? result.events);
  // A test of the course may notice a broken rule much later, and its trace may end early.
  const isEarly = first !== undefined && result.simMs - first.timeUs / 1000 > LATE_MS;
  const isLast = first?.event === trace.at(trace.length - 1).event;
  const early = isLast ? 'the trace ends before the failure' : `FAILED CHECK: ${result.check}`;
  const text = isEarly ? early : `FAILURE: ${(result.reason ?? '').split('\n')[0]}`;
  return (
    first && {
      event: first.event,
      cause: first.event,
      timeUs: first.timeUs,
      kind: 'log',
      label: 'note',
      text,
    }
  );
}
