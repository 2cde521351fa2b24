import type { Problem } from '../../../sim/index.ts';
import type { AppendEntriesArgs, RequestVoteArgs } from '../../../raft/index.ts';
import type { ObservedServer } from './observed-server.ts';
import type { Harmless, MessageInvariant } from './invariant.ts';
import {
  acknowledgedBy,
  isOfElection,
  promisedTerm,
  termOf,
  type ObservedMessage,
} from './observed-message.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/** State that a server has sent to its peers and must therefore recover after a crash. */
interface Promised {
  term: number;
  /** The server's vote in `term`, or undefined if it has not voted. */
  vote: number | undefined;
  /** The highest log index that the server has acknowledged. `hash` is the log's hash up to it. */
  index: number;
  hash: number;
  /** The highest term and vote in any message, including those that promise nothing. */
  revealed: Pick<Promised, 'term' | 'vote'>;
}

/**
 * Checks that the term, vote and log are durable "before responding to RPCs" (Figure 2). After each
 * restart, the recovered state must include everything that the server's messages promised.
 */
export class DurablePromises implements MessageInvariant {
  readonly name: string = RAFT_CHECKS.durablePromises;
  private readonly promised = new Map<string, Promised>();
  /**
   * The most recently received AppendEntries request. `hash` is the hash of the receiver's log up
   * to the request's last entry, right after the request was handled.
   */
  private last: { readonly args: object; readonly hash: number } | undefined = undefined;
  /**
   * Maps each earlier AppendEntries request that has no reply yet to the hash of the receiver's log
   * right after the request was handled.
   */
  private readonly taken = new WeakMap<object, number>();

  private readonly ids: readonly string[];

  constructor(ids: readonly string[]) {
    this.ids = ids;
  }

  /**
   * Records the term, vote and entries that a server reveals in a message, because it must not lose
   * them in a crash. The server's in-memory state is not used, since it may contain newer changes
   * that need not be durable yet.
   */
  onMessage(server: ObservedServer, message: ObservedMessage): undefined {
    const { method, args, reply, isOwn } = message;
    const isAppend = method === 'AppendEntries';
    if (isAppend) this.acknowledged(server, message);
    const promised = this.of(server.id);
    const { currentTerm, votedFor } = server.view;
    // A follower may replace its vote with the winner of the term, which is as safe as the vote.
    if (currentTerm === promised.term && promised.vote !== undefined && isAppend && !isOwn) {
      promised.vote = votedFor ?? promised.vote;
    }
    if (isOwn) reveal(promised, message, currentTerm);
    const term = isOwn ? promisedTerm(message) : undefined;
    if (term === undefined || term < promised.term) return;
    if (term > promised.term) promised.vote = undefined;
    promised.term = term;
    if (reply === undefined) {
      // A leader has counted its own vote.
      if (term === currentTerm) promised.vote = votedFor;
    } else if (method === 'RequestVote') {
      promised.vote = (args as Partial<RequestVoteArgs> | undefined)?.candidateId;
    }
  }

  /**
   * Handles a truncation of a server's log at index `from`. If it removed acknowledged entries, the
   * server no longer has to recover them after a crash.
   */
  truncated({ id }: ObservedServer, from: number): void {
    const promised = this.of(id);
    if (from > promised.index) return;
    promised.index = 0;
  }

  /** Describes the term, vote or acknowledged entries that a restarted server has lost, if any. */
  missing(server: ObservedServer): Problem | Harmless | undefined {
    const promised = this.of(server.id);
    const problem = this.lost(server, promised);
    if (problem !== undefined) return problem;
    const harmless = this.lost(server, { ...promised, ...promised.revealed });
    return harmless === undefined ? undefined : { harmless };
  }

  private lost(server: ObservedServer, { term, vote, index, hash }: Promised): Problem | undefined {
    const { id, view } = server;
    const { currentTerm, votedFor, log } = view;
    if (currentTerm < term) {
      return {
        kind: `${id} is back in term ${currentTerm}; it was in ${term} before it crashed`,
        subject: { node: id, term, field: 'currentTerm' },
        message:
          `${id} restarted in term ${currentTerm}, although it was in term ${term} before it ` +
          'crashed',
      };
    }
    // A server that does not save its votes can stay safe by casting no more in that term.
    const isAbstaining = votedFor !== undefined && this.ids[votedFor] === id;
    if (currentTerm === term && vote !== undefined && votedFor !== vote && !isAbstaining) {
      const who = this.ids[vote] === id ? 'itself' : `s${vote}`;
      return {
        kind: `${id} has forgotten its vote for s${vote} in term ${term}`,
        subject: { node: id, term, field: 'votedFor' },
        message: `${id} restarted without the vote that it had granted to ${who} in term ${term}`,
      };
    }
    if (index > log.snapshotIndex && server.hash(index) !== hash) {
      return {
        kind: `${id} has lost entries up to index ${index} that it acknowledged before it crashed`,
        subject: { node: id, index, field: 'log' },
        message:
          `${id} acknowledged entries up to index ${index} before it crashed, but no longer ` +
          'has all of them after the restart',
      };
    }
    return undefined;
  }

  private acknowledged(server: ObservedServer, message: ObservedMessage): void {
    const { args, reply, isOwn } = message;
    const { prevLogIndex, entries } = (args ?? {}) as Partial<AppendEntriesArgs>;
    // Skip requests without the paper's field names, because a user's Raft may name them
    // differently.
    if (typeof prevLogIndex !== 'number' || !Array.isArray(entries)) return;
    const index = prevLogIndex + entries.length;
    const hash = server.hash(index);
    if (hash === undefined) return;
    if (!isOwn && reply === undefined) this.took(args as object, hash);
    if (!isOwn || acknowledgedBy(message)?.[0] !== index) return;
    // Require the entries to be durable only if they are still in the log. A newer leader may have
    // replaced them between the request and this reply.
    const promised = this.of(server.id);
    const isStill = this.hashAfter(args as object) === hash;
    if (isStill && index > promised.index) {
      promised.index = index;
      promised.hash = hash;
    }
  }

  private took(args: object, hash: number): void {
    if (this.last !== undefined) this.taken.set(this.last.args, this.last.hash);
    this.last = { args, hash };
  }

  private hashAfter(args: object): number | undefined {
    if (this.last?.args !== args) return this.taken.get(args);
    const { hash } = this.last;
    this.last = undefined;
    return hash;
  }

  private of(id: string): Promised {
    let promised = this.promised.get(id);
    if (promised === undefined) {
      promised = {
        term: 0,
        vote: undefined,
        index: 0,
        hash: 0,
        revealed: { term: 0, vote: undefined },
      };
      this.promised.set(id, promised);
    }
    return promised;
  }
}

/** Records the term of a server's message, and the vote for itself in a vote request. */
function reveal(promised: Promised, message: ObservedMessage, currentTerm: number): void {
  const term = Math.min(termOf(message) ?? 0, currentTerm);
  if (term > promised.revealed.term) promised.revealed = { term, vote: undefined };
  if (term === promised.revealed.term && message.reply === undefined && isOfElection(message)) {
    promised.revealed.vote = (message.args as Partial<RequestVoteArgs> | undefined)?.candidateId;
  }
}
