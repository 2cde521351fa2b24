/** Chooses the facts of a trace that explain a failure which breaks none of Raft's invariants. */
import { describeFrame } from '../../stacks.ts';
import type { TestOutcome } from '../../test-output.ts';
import type { Rpc } from '../rpcs.ts';
import { describeLeaderCycle, describeStuckCall, findStuckCall } from './cycles.ts';
import { describeLastCall, findLastCall, findReconfiguration } from './last-call.ts';
import { describeLostWrite, keyOf } from './lost-writes.ts';
import { describeOrigin } from './phrases.ts';
import { errOf, type Invocation, type ServiceTrace } from './service-trace.ts';
import { describeShard, movedShard, shardOfKey } from './shards.ts';

const UNREGISTERED = /gob: type not registered for interface: (\S+(?: \{\})?)/;
const HANG = /^(the test did not finish in time|test took longer than|deadlock)/;

/** Matches the tester's complaint that a group has not deleted a shard. */
const UNDELETED = /too much space/;

/** Matches the failures about sizes, speed or a whole history, and not about one result. */
const NOT_ABOUT_A_RESULT = /too (slow|large|much|many)|not trimmed|snapshots? should|linearizable/i;

/**
 * Returns a few lines that lead from a failure to the student's code. There may be none.
 * @param isTruncated true if the trace ends before the failure
 */
export function explainService(
  trace: ServiceTrace,
  outcome: TestOutcome,
  isTruncated: boolean,
): string[] {
  const { reason = '' } = outcome;
  const type = UNREGISTERED.exec(reason)?.[1];
  if (type !== undefined) return [describeUnregistered(type, trace, outcome)];
  if (HANG.test(reason)) return explainHang(trace, outcome);
  if (isTruncated) return [];
  if (UNDELETED.test(reason)) return explainLastMove(trace);
  if (NOT_ABOUT_A_RESULT.test(reason)) return [];
  const last = findLastCall(trace, outcome);
  if (last === undefined) return describeLeaderCycle(trace);
  const change = findReconfiguration(trace, last);
  if (change !== undefined && change.result === undefined) return describeStuckCall(change, trace);
  const call = change === undefined ? last : { invocation: change, returned: change.result! };
  const { rpc } = call.returned;
  return [...describeLastCall(call, trace), ...(rpc ? explainReply(trace, rpc) : [])];
}

/** Returns what had happened to the key or the shard of an RPC before the RPC's reply. */
export function explainReply(trace: ServiceTrace, rpc: Rpc): string[] {
  const key = keyOf(rpc);
  // The controller's own keys are on a server that belongs to no group.
  const isSharded = key !== undefined && rpc.to?.startsWith('g') === true;
  const shard = isSharded ? shardOfKey(key, trace) : movedShard(rpc);
  const untilNs = rpc.replier?.ns ?? trace.endNs;
  return [
    ...describeLostWrite(trace, rpc),
    ...(shard === undefined ? [] : describeShard(trace, shard, untilNs)),
  ];
}

function explainLastMove(trace: ServiceTrace): string[] {
  const move = trace.rpcs.findLast((rpc) => movedShard(rpc) !== undefined && rpc.isAnswered);
  if (move === undefined) return [];
  const origin = describeOrigin(move, trace.module);
  const reply = `In its reply to the last ${move.method} (event ${move.handlerEvent}), ${origin}`;
  return [...explainReply(trace, move), ...(origin === undefined ? [] : [reply])];
}

function explainHang(trace: ServiceTrace, outcome: TestOutcome): string[] {
  const leader = describeLeaderCycle(trace);
  const stuck = findStuckCall(trace, outcome);
  if (stuck === undefined) return leader;
  const refusal = lastRefusal(stuck);
  const context =
    leader.length > 0 || refusal === undefined ? leader : explainReply(trace, refusal);
  return [...describeStuckCall(stuck, trace), ...context];
}

/** Returns the last RPC of a call, if any, whose Err is about the data and not about leadership. */
function lastRefusal({ rpcs }: Invocation): Rpc | undefined {
  return rpcs.findLast((rpc) => !['OK', 'ErrWrongLeader'].includes(errOf(rpc) ?? 'OK'));
}

/**
 * Names the function that starts a server only if it is clear which kind of server needs the type.
 * @param type a type as Go prints it, such as `rsm.Op`
 */
function describeUnregistered(
  type: string,
  { starts }: ServiceTrace,
  { stack }: TestOutcome,
): string {
  const frames = [...starts.values()].map(({ frame }) => frame);
  const owner = /^(\w+)\.\w+$/.exec(type)?.[1];
  const own = frames.findLast(({ file }) => file.split('/').at(-2)?.replace(/1$/, '') === owner);
  const frame = own ?? (new Set(frames.map(describeFrame)).size === 1 ? frames[0] : undefined);
  // Since 2026 a clerk does not share a process with the servers, nor their registered types.
  const isClerk = stack.some(({ function: name }) => name.startsWith('Clerk.'));
  const place = frame === undefined || isClerk ? '' : `, for example in ${describeFrame(frame)}`;
  return `Call labgob.Register with a value of type ${type} before one is encoded${place}`;
}
