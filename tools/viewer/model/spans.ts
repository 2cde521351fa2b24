/**
 * Merges overlapping time intervals. Returns a sorted, flat array of alternating starts and ends.
 */
export function unionOf(
  spans: readonly { readonly fromUs: number; readonly untilUs: number }[],
): Float64Array {
  const times: number[] = [];
  for (const { fromUs, untilUs } of spans.toSorted((a, b) => a.fromUs - b.fromUs)) {
    const last = times[times.length - 1];
    if (last !== undefined && fromUs <= last) times[times.length - 1] = Math.max(last, untilUs);
    else times.push(fromUs, untilUs);
  }
  return Float64Array.from(times);
}
