/** Describes a failed test of the course in the terms of the explanation engine. */
import type { RunResult } from '../../../harness/judge/result.ts';
import type { TestOutcome } from '../test-output.ts';
import { describeCall, rejectedCall, stuckCall, type ClerkCall } from './clerk-calls.ts';
import type { ConvertedTrace } from './convert-trace.ts';
import { explainHistory } from './history.ts';
import { errOf, fieldOf, type Rpc } from './rpcs.ts';
import { describeShard, movedShard, shardOfRpc } from './shards.ts';

/** What a run of the simulator would say about the same failure. */
export interface FailureFacts extends Pick<RunResult, 'event' | 'subject'> {
  readonly class?: 'liveness' | 'performance';
  /** Sentences that precede the stories. */
  readonly findings: readonly string[];
  /** The events that the findings are about, apart from the failing event. */
  readonly related: readonly number[];
}

/** Matches the failures of the checks that the tester makes once all of its clients have ended. */
const WRONG_HISTORY = /not linearizable|Wrong number of puts|puts on server/;

/** Matches the tester's complaints that nothing happens. */
const NO_PROGRESS = new RegExp(
  'took longer than|failed to reach agreement|expected one leader, got none|decided for index|' +
    "did(n't| not) complete|timed? ?out",
  'i',
);

/** Matches the tester's complaints about sizes or speed. */
const TOO_COSTLY = /too (slow|large|much|many|high)|not trimmed|snapshots? should/i;

/** Matches the tester's complaint that a group has not deleted a shard. */
const UNDELETED = /too much space/;

/**
 * @param shardCount undefined if it is unknown how keys are mapped to shards
 * @param isTruncated true if the trace ends before the failure
 */
export function failureFacts(
  traced: ConvertedTrace,
  outcome: TestOutcome,
  shardCount: number | undefined,
  isTruncated: boolean,
): FailureFacts {
  const { broken, calls, trace, operations } = traced;
  const { reason = '', stop } = outcome;
  if (broken !== undefined) {
    return { event: broken.event, subject: broken.subject, findings: [], related: [] };
  }
  const last = trace.length === 0 ? undefined : trace.at(trace.length - 1);
  if (outcome.deadServer !== undefined && !isTruncated)
    return { event: last?.event, findings: [], related: [] };
  const endNs = Math.max(
    (last?.timeUs ?? 0) * 1000,
    isTruncated ? 0 : (outcome.virtualMs ?? 0) * 1e6,
  );
  const about = (call: ClerkCall | undefined, rpc = call?.rpcs.at(-1)): FailureFacts => {
    const [key, shard] = [fieldOf(rpc?.args, 'key'), rpc && shardOfRpc(rpc, shardCount)];
    const moves =
      shard === undefined ? undefined : describeShard(traced, shard, rpc!.repliedNs ?? endNs);
    return {
      event: call?.returned?.event,
      subject: typeof key === 'string' ? { key } : undefined,
      findings: [...(call === undefined ? [] : [describeCall(call)]), ...(moves?.sentences ?? [])],
      related: [...attemptsOf(call), ...(moves?.events ?? [])],
    };
  };
  if (isTruncated || stop !== undefined || NO_PROGRESS.test(reason)) {
    const call = stuckCall(calls, outcome, endNs);
    return { ...about(call, call?.rpcs.findLast(isRefusal)), class: 'liveness' };
  }
  if (TOO_COSTLY.test(reason)) {
    const isMove = (rpc: Rpc): boolean => UNDELETED.test(reason) && movedShard(rpc) !== undefined;
    return { ...about(undefined, traced.rpcs.findLast(isMove)), class: 'performance' };
  }
  const history = WRONG_HISTORY.test(reason) ? explainHistory(operations) : undefined;
  if (history !== undefined) {
    const facts = about(history.call);
    const involved = history.involved.flatMap(({ returned }) => returned?.event ?? []);
    return {
      ...facts,
      subject: { key: history.key },
      findings: [...history.sentences, ...facts.findings],
      related: [...involved, ...facts.related],
    };
  }
  const call = rejectedCall(calls, outcome, endNs);
  const facts = about(call);
  if (call !== undefined && call.returned === undefined) return { ...facts, class: 'liveness' };
  return { ...facts, event: facts.event ?? traced.recording.events.at(-1)?.event };
}

/** Returns true if an RPC's Err is about the data, and not about leadership. */
function isRefusal(rpc: Rpc): boolean {
  return !['OK', 'ErrWrongLeader'].includes(errOf(rpc) ?? 'OK');
}

/** Returns the event in which the server that gave a call's last reply had replied to it before. */
function attemptsOf(call: ClerkCall | undefined): number[] {
  const last = call?.rpcs.at(-1);
  const first = call?.rpcs.find(({ to, method }) => to === last!.to && method === last!.method);
  return first === last || first?.handlerEvent === undefined ? [] : [first.handlerEvent];
}
