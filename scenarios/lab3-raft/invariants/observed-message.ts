import { paperMethod } from '../../../raft/checking/rpc-names.ts';

/** A message that a server has sent or received. */
export interface ObservedMessage {
  readonly method: string;
  readonly args: unknown;
  /** The reply, or undefined if the message is a request. */
  readonly reply: unknown;
  /** True if the server sent the message, false if it received it. */
  readonly isOwn: boolean;
}

export function termOf({ args, reply }: ObservedMessage): number | undefined {
  const { term } = (reply ?? args ?? {}) as { readonly term?: unknown };
  return typeof term === 'number' ? term : undefined;
}

export function isPositive(reply: unknown, field: 'voteGranted' | 'success'): boolean {
  return (reply as Readonly<Record<string, unknown>> | undefined)?.[field] === true;
}

const VOTE_FIELDS: ReadonlySet<string> = new Set([
  'term',
  'candidateId',
  'lastLogIndex',
  'lastLogTerm',
]);

/**
 * Returns true if a message is a request or reply of the paper's RequestVote. A request with a flag
 * or a label of its own may be a pre-vote, which binds neither server.
 */
export function isOfElection({ method, args }: ObservedMessage): boolean {
  if (paperMethod(method) !== 'RequestVote') return false;
  return Object.entries(args ?? {}).every(
    ([field, value]) => VOTE_FIELDS.has(field) || (value !== true && typeof value !== 'string'),
  );
}

/**
 * Returns the term to which a message commits its sender, who must not return to an earlier one.
 * Only a leader's request, a vote and an acknowledgement do that. A rejection promises nothing, and
 * a candidate may ask for votes while it is still saving its own.
 */
export function promisedTerm(message: ObservedMessage): number | undefined {
  const { method, reply } = message;
  const term = termOf(message);
  const rpc = paperMethod(method);
  if (reply === undefined)
    return rpc === 'AppendEntries' || rpc === 'InstallSnapshot' ? term : undefined;
  const isAccepted =
    rpc === 'AppendEntries'
      ? isPositive(reply, 'success')
      : isPositive(reply, 'voteGranted') && isOfElection(message);
  return isAccepted ? term : undefined;
}

/** Matches the fields in which a follower may report how much of the log it has stored. */
const PROGRESS = /match|durable|persist|stable|sync|saved|stored|flush|ack|last/i;

/**
 * Returns the lowest and the highest index that a successful reply to AppendEntries can mean to
 * acknowledge. They differ if the reply has an index of its own, whose meaning is unknown. Returns
 * undefined for any other message, and for one without the paper's field names.
 */
export function acknowledgedBy({ args, reply }: ObservedMessage): [number, number] | undefined {
  if (!isPositive(reply, 'success')) return undefined;
  const { prevLogIndex, entries } = (args ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof prevLogIndex !== 'number' || !Array.isArray(entries)) return undefined;
  const range: [number, number] = [prevLogIndex + entries.length, prevLogIndex + entries.length];
  for (const field in reply as object) {
    const value = (reply as Readonly<Record<string, unknown>>)[field];
    if (typeof value !== 'number' || field === 'term' || !PROGRESS.test(field)) continue;
    range[0] = Math.min(range[0], value);
    range[1] = Math.max(range[1], value);
  }
  return range;
}
