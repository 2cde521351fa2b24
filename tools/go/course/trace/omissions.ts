import type { ConvertedTrace } from './convert-trace.ts';

/** Says what a trace leaves out of a long run. */
export function describeOmissions({ trace, gap }: ConvertedTrace, isTruncated: boolean): string[] {
  const seconds = (ns: number): string => `${(ns / 1e9).toFixed(3)} s`;
  const parts = [
    ...(gap === undefined ? [] : [`leaves out ${seconds(gap.ns)} to ${seconds(gap.untilNs)}`]),
    ...(isTruncated ? [`ends at ${seconds((trace.records.at(-1)?.timeUs ?? 0) * 1000)}`] : []),
  ];
  const effect =
    gap === undefined ? '' : ' Counts omit that part, and no rule is checked after it.';
  return parts.length === 0
    ? []
    : [`The run is too long, so the trace ${parts.join(', and ')}.${effect}`];
}
