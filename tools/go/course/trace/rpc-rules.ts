/**
 * Compares single RPCs with Figure 2 of the Raft paper. A departure from it fails no test, and may
 * be harmless. If one of Raft's guarantees is broken later, it shows where the damage started.
 */
import type { RaftView } from '../../../../raft/index.ts';
import { termOfSent, type RaftRequest } from './raft-requests.ts';

export const RPC_RULES = {
  ownLog: "a request describes its sender's log",
  ownTerm: 'only the leader of a term sends AppendEntries with that term',
  oldTerm: 'a server rejects a request from an earlier term',
  consistency: 'a follower rejects entries unless its log matches at prevLogIndex',
  storage: 'a follower stores each accepted entry at its index',
  truncation: 'a follower removes only the entries that conflict with a request',
} as const;

export interface Departure {
  readonly rule: string;
  /** A clause that follows the server's name. Its indexes are numbered as in the request. */
  readonly action: string;
  /** The first and the last index that are affected, counted from 1. */
  readonly range?: readonly [number, number];
  /** Matches the name of the request's wrong field. */
  readonly field?: RegExp;
}

/** The parts of a follower's state that a request is about, before the request is handled. */
export interface Arrival {
  readonly term: number;
  readonly commitIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number | undefined;
  readonly prevTerm: number | undefined;
}

/** @param offset the number to add to the indexes of a request to get those of the view */
export function arrivalAt(view: RaftView, request: RaftRequest, offset: number): Arrival {
  const { currentTerm: term, commitIndex, log } = view;
  const { lastIndex } = log;
  const prevTerm = log.term(request.prevLogIndex! + offset);
  return { term, commitIndex, lastIndex, lastTerm: log.term(lastIndex), prevTerm };
}

/** Checks a request against the log of its sender, whose log is stable while it keeps its role. */
export function checkRequest(
  { role, currentTerm, log }: RaftView,
  request: RaftRequest,
  offset: number,
): Departure | undefined {
  const { method, term, lastLogTerm, prevLogIndex = NaN, prevLogTerm, entries = [] } = request;
  if (term !== currentTerm) return undefined;
  const rule = RPC_RULES.ownLog;
  if (method === 'RequestVote' && role === 'candidate' && log.lastIndex > 0) {
    const actual = log.term(log.lastIndex);
    if (!differ(actual, lastLogTerm)) return undefined;
    const action =
      `asked for votes with lastLogTerm ${lastLogTerm}, ` +
      `although its last entry had term ${actual}`;
    return { rule, action, field: /last_?(log)?_?term$/i };
  }
  const prev = prevLogIndex + offset;
  if (role !== 'leader' || entries.length === 0 || !(prev > 0)) return undefined;
  if (!differ(log.term(prev), prevLogTerm)) return undefined;
  const action =
    `sent prevLogIndex ${prevLogIndex} with prevLogTerm ${prevLogTerm}, but its entry at that ` +
    `index had term ${log.term(prev)}`;
  return { rule, action, field: /pre.*term$/i, range: [prev, prev + entries.length] };
}

/** Checks the state of a follower that has just replied to AppendEntries with success. */
export function checkAcceptance(
  before: Arrival,
  view: RaftView,
  request: RaftRequest,
  offset: number,
): Departure | undefined {
  const { term, prevLogIndex, prevLogTerm, entries } = request;
  if (prevLogIndex === undefined || entries === undefined) return undefined;
  const { log, commitIndex } = view;
  const prev = prevLogIndex + offset;
  const end = prev + entries.length;
  const count = `${entries.length} ${entries.length === 1 ? 'entry' : 'entries'}`;
  const content = entries.length === 0 ? 'a heartbeat with' : `${count} after`;
  const accepted = `accepted ${content} prevLogIndex ${prevLogIndex}`;
  const departure = (rule: string, fact: string, from: number, to: number = end): Departure => ({
    rule,
    action: `${accepted}${fact}`,
    range: [from, to],
  });
  const hasEffect = entries.length > 0 || commitIndex > before.commitIndex;
  if (hasEffect && term < before.term) {
    const fact = ` from the leader of term ${term}, although it was in term ${before.term}`;
    return departure(RPC_RULES.oldTerm, fact, prev);
  }
  if (hasEffect && prev > before.lastIndex) {
    const fact = `, although its log ended at index ${before.lastIndex - offset}`;
    return departure(RPC_RULES.consistency, fact, before.lastIndex);
  }
  if (hasEffect && prev > log.snapshotIndex && differ(before.prevTerm, prevLogTerm)) {
    const fact = `, although its entry there had term ${before.prevTerm} and not ${prevLogTerm}`;
    return departure(RPC_RULES.consistency, fact, before.commitIndex + 1);
  }
  const wrong = entries.findIndex((one, i) => differ(log.term(prev + 1 + i), termOfSent(one)));
  if (wrong !== -1) {
    const index = prev + 1 + wrong;
    const fact =
      `, but then its entry at index ${index - offset} had term ${log.term(index)} ` +
      `instead of ${termOfSent(entries[wrong])}`;
    return departure(RPC_RULES.storage, fact, index, Math.max(end, log.lastIndex));
  }
  const lengths = `index ${before.lastIndex - offset} to ${log.lastIndex - offset}`;
  const isTooShort = entries.length > 0 && log.lastIndex < end;
  if (isTooShort || log.lastIndex > Math.max(end, before.lastIndex)) {
    const fact = `, but the end of its log went from ${lengths}`;
    return departure(RPC_RULES.storage, fact, prev + 1, Math.max(end, log.lastIndex));
  }
  // A log that ends with an entry of the leader's term cannot conflict with that leader.
  if (log.lastIndex >= before.lastIndex || before.lastTerm !== term) return undefined;
  const fact = `, and cut its log from ${lengths}, which removed entries of the same leader`;
  return departure(RPC_RULES.truncation, fact, log.lastIndex + 1, before.lastIndex);
}

/** Returns true if two terms are both known, and differ. */
function differ(a: number | undefined, b: number | undefined): boolean {
  return a !== undefined && b !== undefined && a !== b;
}
