/** Describes a failed test of the course in the terms of the explanation engine. */
import { stuckHolders } from '../explain.ts';
import { isStudentFrame } from '../stacks.ts';
import type { TestOutcome } from '../test-output.ts';
import { describeCall, rejectedCall, stuckCall, type ClerkCall } from './clerk-calls.ts';
import type { ConvertedTrace } from './convert-trace.ts';
import { crashFacts } from './crash-facts.ts';
import type { FailureContext, FailureFacts } from './facts.ts';
import { explainHistory } from './history.ts';
import { raftFacts } from './raft-facts.ts';
import { errOf, fieldOf, type Rpc } from './rpcs.ts';
import { movedShard, shardOfRpc } from './shards.ts';
import { describeSlowCalls } from './slow-calls.ts';
import { returnOf, suspectCall } from './suspect-calls.ts';
import { complaintOf } from './tester-messages.ts';

/** Matches the tester's complaint that a group has not deleted a shard. */
const UNDELETED = /too much space/;

/** Matches the tester's complaints about a run that may have been making progress. */
const TOO_SLOW = /took longer than|too slow/i;

/** Returns true if a test has failed because something did not happen in time. */
export function isMissedDeadline({ stop, reason = '', stack }: TestOutcome): boolean {
  return stop !== undefined || (complaintOf(reason) === 'progress' && !stack.some(isStudentFrame));
}

export function failureFacts(traced: ConvertedTrace, context: FailureContext): FailureFacts {
  const crash = crashFacts(traced, context);
  if (crash !== undefined) return crash;
  const facts = rejectionFacts(traced, context);
  const isStall = facts.class === 'liveness' && !context.isTruncated;
  // The state behind a lock that stays held is not recorded, so a diagnosis would use old values.
  const isLocked = stuckHolders(context.outcome).length > 0;
  const diagnosis = isStall && !isLocked ? context.diagnoseStall?.(traced.trace) : undefined;
  // A rule that Raft has broken may have nothing to do with the failure of a service above it.
  if (!context.isRaftTest) return { ...facts, diagnosis };
  return raftFacts(traced, context.outcome, { ...facts, diagnosis });
}

/** Describes the result, or the lack of one, that the tester has rejected. */
function rejectionFacts(
  traced: ConvertedTrace,
  { outcome, shardCount, isTruncated, isRaftTest }: FailureContext,
): FailureFacts {
  const { calls, trace, operations } = traced;
  const { reason = '', stop } = outcome;
  const last = trace.length === 0 ? undefined : trace.at(trace.length - 1);
  if (outcome.deadServer !== undefined && !isTruncated)
    return { event: last?.event, findings: [], related: [] };
  const endNs = Math.max(
    (last?.timeUs ?? 0) * 1000,
    isTruncated ? 0 : (outcome.virtualMs ?? 0) * 1e6,
  );
  const about = (call: ClerkCall | undefined, rpc = call?.rpcs.at(-1)): FailureFacts => {
    const [key, shard] = [fieldOf(rpc?.args, 'key'), rpc && shardOfRpc(rpc, shardCount)];
    return {
      event: call?.returned?.event,
      subject: { ...(typeof key === 'string' && { key }), ...(shard !== undefined && { shard }) },
      findings: call === undefined ? [] : [describeCall(call)],
      related: attemptsOf(call),
    };
  };
  const stuck = stuckCall(calls, outcome, endNs);
  const isLate = stop === 'timeout' || TOO_SLOW.test(reason);
  const mayBeSlow = stuck === undefined && !isTruncated && isLate;
  const slowness = mayBeSlow ? describeSlowCalls(traced, endNs) : undefined;
  if (slowness !== undefined) return { ...slowness, related: [], class: 'performance' };
  if (isTruncated || isMissedDeadline(outcome)) {
    return { ...about(stuck, stuck?.rpcs.findLast(isRefusal)), class: 'liveness' };
  }
  const complaint = complaintOf(reason);
  if (complaint === 'log' || complaint === 'snapshot' || complaint === 'cost') {
    const isMove = (rpc: Rpc): boolean => UNDELETED.test(reason) && movedShard(rpc) !== undefined;
    // After a gap, the last recorded save of a server may be outdated.
    const hasSizes = complaint !== 'cost' && traced.gap === undefined;
    const findings = hasSizes ? traced.saves.describeSizes() : [];
    if (hasSizes && complaint === 'log') findings.unshift(...traced.saves.describeLargest());
    return { ...about(undefined, traced.rpcs.findLast(isMove)), findings, class: 'performance' };
  }
  if (complaint === undefined && !isRaftTest && !outcome.stack.some(isStudentFrame))
    return { findings: [], related: [], isUnrecognized: true };
  const history = complaint === 'history' ? explainHistory(operations) : undefined;
  if (history !== undefined) {
    const facts = {
      ...about(history.call),
      ...(history.call && suspectCall(traced, history.call, reason)),
    };
    const result =
      history.key === undefined && history.call ? returnOf(traced.recording, history.call) : [];
    const involved = history.involved.flatMap(({ returned }) => returned?.event ?? []);
    return {
      ...facts,
      subject: history.key === undefined ? undefined : { ...facts.subject, key: history.key },
      findings: [...history.sentences, ...facts.findings],
      starts: result.length > 0 ? result : (facts.starts ?? []),
      related: [...involved, ...facts.related],
    };
  }
  const call = reason.includes('not linearizable')
    ? undefined
    : rejectedCall(calls, outcome, endNs);
  if (call === undefined)
    return { event: traced.recording.events.at(-1)?.event, findings: [], related: [] };
  if (call.returned === undefined) return { ...about(call), class: 'liveness' };
  return { ...about(call), ...suspectCall(traced, call, reason) };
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
