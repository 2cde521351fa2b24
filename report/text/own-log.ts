/** Formats what a program has printed, in one column per node. */
import type { RunResult } from '../../harness/judge/result.ts';
import type { Trace, TraceRecord } from '../../sim/index.ts';
import { isOwnLine } from '../../explain/timeline/output.ts';
import { matches, type TraceFilter } from '../trace/filter.ts';
import { tracePage } from './trace.ts';

const FAULTS: ReadonlySet<TraceRecord['kind']> = new Set(['fault', 'heal', 'crash', 'restart']);

export interface OwnLogOptions {
  readonly width: number;
  readonly filter?: TraceFilter;
  readonly isLines?: boolean;
  /** Shows only this many printed lines before the failure. Default: all lines of the run. */
  readonly last?: number;
}

/**
 * Returns the printed lines together with the faults and the moment of the failure. Returns no
 * lines if the program has printed none.
 */
export function ownLogLines(trace: Trace, result: RunResult, options: OwnLogOptions): string[] {
  const { filter = {}, last, width, isLines } = options;
  const failedAt = result.verdict === 'pass' ? undefined : (result.event ?? result.events);
  const lastEvent = last === undefined ? Infinity : (failedAt ?? Infinity);
  const recorded = trace.records;
  const records = recorded.filter((one) => one.event <= lastEvent && matches(one, filter));
  const own = records.filter(isOwnLine).slice(-(last ?? Infinity));
  if (own.length === 0) return [];
  const firstEvent = last === undefined ? 0 : own[0]!.event;
  const faults = records.filter(({ kind, event }) => FAULTS.has(kind) && event >= firstEvent);
  const failure = failureRecord(trace, result, failedAt);
  const shown = new Set([
    ...own,
    ...faults,
    ...(failure && matches(failure, filter) ? [failure] : []),
  ]);
  const end = recorded.findLastIndex(({ event }) => event <= (failedAt ?? -1)) + 1;
  const all = failure === undefined ? recorded : recorded.toSpliced(end, 0, failure);
  return [...tracePage(all, (record) => shown.has(record), { width, isLines })];
}

/** Returns a record without a node, which a page draws as a rule across all columns. */
function failureRecord(
  trace: Trace,
  { reason = '' }: RunResult,
  event: number | undefined,
): TraceRecord | undefined {
  const [first] = event === undefined ? [] : trace.of(event);
  const text = `FAILURE: ${reason.split('\n')[0]}`;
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
