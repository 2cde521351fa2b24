/** Describes a test that ran out of time although the calls of its clerks kept returning. */
import type { TraceRecord } from '../../../../sim/index.ts';
import type { Start } from '../../../../framework/definitions/recording/recording.ts';
import { largestGroups } from '../../../../framework/common/largest-groups.ts';
import type { ClerkCall } from './clerk-calls.ts';
import type { ConvertedTrace } from './convert-trace.ts';
import { sleepBefore } from './preceding-sleep.ts';

export interface Slowness {
  readonly findings: readonly string[];
  readonly starts: readonly Start[];
}

/** Calls keep returning if this many have returned, and the last of them this recently. */
const MIN_CALLS = 10;
const MAX_SILENCE_NS = 2e9;

/** Returns undefined if the calls have stopped returning. */
export function describeSlowCalls(traced: ConvertedTrace, endNs: number): Slowness | undefined {
  const returned = traced.calls.filter((call) => call.returned !== undefined);
  const [same = []] = largestGroups(returned, ({ method }) => method);
  const last = same.at(-1);
  if (same.length < MIN_CALLS || endNs - last!.returned!.ns > MAX_SILENCE_NS) return undefined;
  const medianMs = same.map(durationMs).toSorted((a, b) => a - b)[same.length >> 1]!;
  const typical = same.findLast((call) => durationMs(call) >= medianMs)!;
  const wait = longestWait(traced, typical);
  const where = traced.gap === undefined ? '' : ' in the traced parts of the run';
  const finding =
    `Calls kept returning: ${same.length} of ${last!.method} did${where}, ` +
    `with a median of ${Math.round(medianMs)} ms each.`;
  return { findings: [finding, ...wait.findings], starts: wait.starts };
}

function durationMs({ startNs, returned }: ClerkCall): number {
  return (returned!.ns - startNs) / 1e6;
}

/** Finds the longest pause in the chain of events that led to a call's result. */
function longestWait(traced: ConvertedTrace, call: ClerkCall): Slowness {
  const { trace } = traced;
  const startUs = call.startNs / 1000;
  const chain: TraceRecord[] = [trace.of(call.returned!.event)[0]!];
  let longest = { us: 0, chain: [...chain] };
  for (let end = chain[0]!; end.timeUs > startUs;) {
    const cause = trace.of(end.cause)[0]!;
    const isFirst = cause.event === end.event || cause.timeUs < startUs;
    // A chain that the call has not started, such as a heartbeat, finds the last request waiting.
    const sent = call.rpcs.findLast(({ sentNs }) => sentNs / 1000 < end.timeUs);
    const us = end.timeUs - (isFirst ? (sent?.sentNs ?? call.startNs) / 1000 : cause.timeUs);
    if (us > longest.us) longest = { us, chain: [...chain] };
    if (isFirst) break;
    chain.unshift((end = cause));
  }
  const sleep = sleepBefore(traced, longest.chain);
  if (sleep === undefined) return { findings: [], starts: [] };
  const finding =
    `The call at ${(startUs / 1e6).toFixed(3)} s spent ${Math.round(longest.us / 1000)} of its ` +
    `${Math.round(durationMs(call))} ms until a wait in ${sleep.site.within} ended on ` +
    `${longest.chain[0]!.node}.`;
  return { findings: [finding], starts: [{ step: sleep.id, remark: 'ended that wait' }] };
}
