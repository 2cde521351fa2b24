/** Describes a test that ran out of time although the calls of its clerks kept returning. */
import type { Start } from '../../../harness/record/recording.ts';
import { largestGroups } from '../../../harness/group-by.ts';
import type { ClerkCall } from './clerk-calls.ts';
import type { ConvertedTrace } from './convert-trace.ts';
import { findLastStep } from './find-step.ts';

export interface Slowness {
  readonly findings: readonly string[];
  readonly starts: readonly Start[];
}

/** Calls keep returning if this many have returned, and the last of them this recently. */
const MIN_CALLS = 10;
const MAX_SILENCE_NS = 2e9;

/** The goroutines that a timer starts or wakes run within this time. */
const WAKE_US = 3000;

/** Returns undefined if the calls have stopped returning. */
export function describeSlowCalls(traced: ConvertedTrace, endNs: number): Slowness | undefined {
  const returned = traced.calls.filter((call) => call.returned !== undefined);
  const [same = []] = largestGroups(returned, ({ method }) => method);
  const last = same.at(-1);
  if (same.length < MIN_CALLS || endNs - last!.returned!.ns > MAX_SILENCE_NS) return undefined;
  const medianMs = same.map(durationMs).toSorted((a, b) => a - b)[same.length >> 1]!;
  const typical = same.findLast((call) => durationMs(call) >= medianMs)!;
  const wait = longestWait(traced, typical);
  const finding =
    `Calls kept returning: ${same.length} of ${last!.method} did, ` +
    `with a median of ${Math.round(medianMs)} ms each.`;
  return { findings: [finding, ...wait.findings], starts: wait.starts };
}

function durationMs({ startNs, returned }: ClerkCall): number {
  return (returned!.ns - startNs) / 1e6;
}

/** Finds the longest pause in the chain of events that led to a call's result. */
function longestWait({ trace, recording }: ConvertedTrace, call: ClerkCall): Slowness {
  const startUs = call.startNs / 1000;
  let longest = { us: 0, end: trace.of(call.returned!.event)[0]! };
  for (let end = longest.end; end.timeUs > startUs;) {
    const cause = trace.of(end.cause)[0]!;
    const isFirst = cause.event === end.event || cause.timeUs < startUs;
    // A chain that the call has not started, such as a heartbeat, finds the last request waiting.
    const sent = call.rpcs.findLast(({ sentNs }) => sentNs / 1000 < end.timeUs);
    const us = end.timeUs - (isFirst ? (sent?.sentNs ?? call.startNs) / 1000 : cause.timeUs);
    if (us > longest.us) longest = { us, end };
    if (isFirst) break;
    end = cause;
  }
  const { node, event, timeUs } = longest.end;
  const resumed = findLastStep(
    recording,
    (one) =>
      one.node === node && one.event <= event && timeUs - trace.of(one.event)[0]!.timeUs <= WAKE_US,
    // Later waits of an event were ended by the event's own code.
    ({ kind, awaits }, position) =>
      position === 0 && kind === 'resume' && awaits !== 'lock' && awaits !== 'condition',
  );
  if (resumed === undefined) return { findings: [], starts: [] };
  const finding =
    `The call at ${(startUs / 1e6).toFixed(3)} s spent ${Math.round(longest.us / 1000)} of its ` +
    `${Math.round(durationMs(call))} ms until a wait in ${resumed.site.within} ended on ${node}.`;
  return { findings: [finding], starts: [{ step: resumed.id, remark: 'the wait ends' }] };
}
