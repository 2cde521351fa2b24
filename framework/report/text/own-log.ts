/** Formats what a program has printed, in one column per node. */
import type { RunResult } from '../../definitions/judge/result.ts';
import { readableLine } from '../../definitions/recording/printed-line.ts';
import type { Trace, TraceRecord } from '../../../sim/index.ts';
import { FAULT_KINDS, isExit, isWithoutEffect } from '../../explain/timeline/faults.ts';
import { faultSpans } from '../../explain/trace/fault-spans.ts';
import { isOwnLine } from '../../explain/timeline/output.ts';
import { matches, type TraceFilter } from '../trace/filter.ts';
import { tracePage } from './trace.ts';

/** A run that goes on for this long after the failed step did not end because of it, in ms. */
const LATE_MS = 1;

export interface OwnLogOptions {
  readonly width: number;
  readonly filter?: TraceFilter;
  readonly isLines?: boolean;
  /** True to leave out the lines that Faultlab has logged for a program in Go. Default: false. */
  readonly isPrintedOnly?: boolean;
  /** Shows only the printed lines that contain this text. Default: all. */
  readonly grep?: string | undefined;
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
  const { filter = {}, grep = '', width, isLines, isPrintedOnly = false } = options;
  const failed = result?.verdict === 'pass' ? undefined : result;
  const failedAt = failed?.event ?? failed?.events;
  const recorded = trace.records.map((one) =>
    isOwnLine(one) ? { ...one, text: readableLine(one.text) } : one,
  );
  const records = recorded.filter((one) => matches(one, filter));
  const isWanted = (one: TraceRecord): boolean =>
    (!isPrintedOnly || one.label === 'output') && one.text!.includes(grep);
  const own = records.filter(isOwnLine).filter(isWanted);
  if (own.length === 0) return [];
  const idle = faultSpans(recorded).filter((span) => isWithoutEffect(span, recorded));
  const faults = records
    .filter((one) => FAULT_KINDS.has(one.kind) || isExit(one))
    .filter(({ label }) => !idle.some(({ id }) => id === label));
  const failure = failed && failureRecord(trace, failed);
  const shown = new Set([...own, ...faults]);
  if (failure !== undefined && matches(failure, filter)) shown.add(failure);
  const end = recorded.findLastIndex(({ event }) => event <= (failedAt ?? -1)) + 1;
  const all = failure === undefined ? recorded : recorded.toSpliced(end, 0, failure);
  return [...tracePage(all, (record) => shown.has(record), { width, isLines })];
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
