/**
 * Finds the stage at which a Raft group was stuck at a missed deadline: the election, replication,
 * commit or apply. The first two need only the RPCs, and the others the servers' published state.
 */
import type { Subject, TraceRecord } from '../../../sim/index.ts';
import {
  diagnoseElection,
  diagnoseLateLeader,
  diagnoseLeaderChanges,
  diagnoseRivals,
} from './election.ts';
import {
  FLOOD_RPCS,
  groupHistories,
  seconds,
  STUCK_US,
  type Exchange,
  type GroupHistory,
} from './group-history.ts';
import { diagnoseReplication } from './replication.ts';
import type { Diagnosis } from '../../../framework/definitions/define/diagnosis.ts';

/**
 * Describes the first Raft group that is stuck. Returns undefined if none is, or if the clients
 * that the failure is about reach no server, so that they cannot be waiting for Raft.
 */
export function diagnoseRaftStall(
  trace: Iterable<TraceRecord>,
  { client = [] }: Subject = {},
): Diagnosis | undefined {
  if (reachesNoServer(trace, [client].flat())) return undefined;
  return groupHistories(trace)
    .map((group) => diagnoseApply(group) ?? diagnoseMajority(group) ?? diagnoseRivals(group))
    .find(Boolean);
}

/** Returns true if the clients' requests have all been lost for a long time. */
function reachesNoServer(trace: Iterable<TraceRecord>, clients: readonly unknown[]): boolean {
  if (clients.length === 0) return false;
  let [arrivedUs, lostUs] = [0, 0];
  for (const { kind, from, timeUs } of trace) {
    if (!clients.includes(from)) continue;
    if (kind === 'message') arrivedUs = timeUs;
    if (kind === 'lost') lostUs = timeUs;
  }
  return lostUs - arrivedUs >= STUCK_US;
}

function diagnoseApply({ states, endUs }: GroupHistory): Diagnosis | undefined {
  for (const [node, { commitIndex, lastApplied, changedUs }] of states) {
    if (lastApplied === undefined) continue;
    const sinceUs = Math.max(changedUs['commitIndex']!, changedUs['lastApplied']!);
    if (commitIndex <= lastApplied || endUs - sinceUs < STUCK_US) continue;
    const finding =
      `${node} had committed index ${commitIndex} by ${seconds(changedUs['commitIndex']!)}, ` +
      `but its lastApplied is still ${commitIndex - lastApplied} behind.`;
    return { finding };
  }
  return undefined;
}

function diagnoseMajority(group: GroupHistory): Diagnosis | undefined {
  const { connected, recent, exchanges, sinceUs, endUs } = group;
  const isBrief = endUs - sinceUs < STUCK_US && recent.length < FLOOD_RPCS;
  if (connected.length === 0 || isBrief) return undefined;
  const changes = group.isComplete ? diagnoseLeaderChanges(group) : undefined;
  if (changes !== undefined) return changes;
  const { leader, term } = leaderOf(group) ?? {};
  // If no RPC is recognized, their absence says nothing.
  if (leader === undefined) {
    const isLed = recent.some(
      (x) => x.method !== 'RequestVote' && endUs - x.sent.timeUs < STUCK_US,
    );
    return exchanges.length === 0 || !group.isComplete || isLed
      ? undefined
      : diagnoseElection(group);
  }
  const isOwn = ({ method, from, args }: Exchange): boolean =>
    method !== 'RequestVote' && from === leader && args.term === term;
  const own = recent.filter(isOwn);
  const followers = exchanges.some(({ method }) => method === 'AppendEntries') ? connected : [];
  const stuck = followers
    .filter((follower) => follower !== leader)
    .map((follower) => ({
      leader,
      follower,
      requests: own.filter(({ to }) => to === follower),
      allRequests: exchanges.filter((one) => isOwn(one) && one.to === follower),
    }))
    .map((link) => diagnoseReplication(group, link))
    .find(Boolean);
  return (
    stuck ??
    diagnoseCommit(group, leader) ??
    (group.isComplete ? diagnoseLateLeader(group, own[0]) : undefined)
  );
}

/** Returns the connected server that leads the latest term of the connected servers. */
function leaderOf(group: GroupHistory): { leader: string; term: number } | undefined {
  const { connected, states, exchanges, recent } = group;
  if (connected.every((name) => states.has(name))) {
    const term = Math.max(...connected.map((name) => states.get(name)!.term));
    const leader = connected.find(
      (name) => states.get(name)!.role === 'leader' && states.get(name)!.term === term,
    );
    return leader === undefined ? undefined : { leader, term };
  }
  const term = exchanges
    .filter(({ from }) => connected.includes(from))
    .reduce((max, { args }) => Math.max(max, args.term), 0);
  const last = recent.findLast(
    ({ method, args }) => method !== 'RequestVote' && args.term === term,
  );
  return last && { leader: last.from, term };
}

function diagnoseCommit(group: GroupHistory, leader: string): Diagnosis | undefined {
  const { connected, states, endUs } = group;
  if (!connected.every((name) => states.has(name))) return undefined;
  const { commitIndex, lastIndex, changedUs } = states.get(leader)!;
  const isOld = (field: string): boolean => endUs - changedUs[field]! >= STUCK_US;
  if (!isOld('role') || !isOld('commitIndex')) return undefined;
  const since = seconds(changedUs['commitIndex']!);
  const accepted = group.recent.filter(
    (x) => x.from === leader && x.method === 'AppendEntries' && x.isAccepted === true && x.answered,
  );
  if (lastIndex > commitIndex) {
    if (changedUs['lastIndex']! < changedUs['role']!) {
      const finding =
        `Leader ${leader} has added no entry in its own term, so it cannot commit index ` +
        `${lastIndex} from an earlier term.`;
      return { finding };
    }
    // A command that has only just arrived is not stuck.
    const isOverdue = ({ sent, args }: Exchange): boolean =>
      args.entries?.length !== 0 &&
      sent.timeUs > changedUs['commitIndex']! &&
      endUs - sent.timeUs >= STUCK_US;
    if (!isOld('lastIndex') && !accepted.some(isOverdue)) return undefined;
    const ends = connected.map((name) => `${states.get(name)!.lastIndex} on ${name}`).join(', ');
    return {
      finding:
        `Leader ${leader} has not committed index ${commitIndex + 1}. ` +
        `The logs end at index ${ends}.`,
      related: accepted.slice(-1).map(({ answered }) => answered!.event),
    };
  }
  const node = connected.find((name) => states.get(name)!.commitIndex < commitIndex);
  if (node === undefined) return undefined;
  const behind = states.get(node)!;
  return {
    finding:
      `Leader ${leader} had committed index ${commitIndex} by ${since}, but ${node} has not ` +
      `committed index ${behind.commitIndex + 1}. Its log ends at index ${behind.lastIndex}.`,
    related: accepted
      .filter(({ to }) => to === node)
      .slice(-1)
      .map(({ replied }) => replied!.event),
  };
}
