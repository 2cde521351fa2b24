import type { Problem } from '../../../sim/index.ts';
import type { AppendEntriesArgs, RequestVoteArgs } from '../../../raft/index.ts';
import type { ObservedServer } from './observed-server.ts';
import type { MessageInvariant } from './invariant.ts';
import { isPositive, termOf, type ObservedMessage } from './observed-message.ts';
import { RAFT_CHECKS } from '../../../raft/check-names.ts';

/** State that a server has sent to its peers and must therefore recover after a crash. */
interface Promised {
  term: number;
  /** The server's vote in `term`, or undefined if it has not voted. */
  vote: number | undefined;
  /** The highest log index that the server has acknowledged. `hash` is the log's hash up to it. */
  index: number;
  hash: number;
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

  /**
   * Records the term, vote and entries that a server reveals in a message, because it must not lose
   * them in a crash. The server's in-memory state is not used, since it may contain newer changes
   * that need not be durable yet.
   */
  onMessage(server: ObservedServer, message: ObservedMessage): undefined {
    const { method, args, reply, isOwn } = message;
    if (method === 'AppendEntries') this.acknowledged(server, message);
    if (!isOwn) return;
    const promised = this.of(server.id);
    const term = termOf(message) ?? 0;
    if (term > promised.term) {
      promised.term = term;
      promised.vote = undefined;
    }
    if (method === 'RequestVote') this.voted(promised, args, reply);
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

  /**
   * Returns a description of any term, vote or acknowledged entry that a restarted server has lost,
   * or undefined if it lost nothing.
   */
  missing(server: ObservedServer): Problem | undefined {
    const { id, view } = server;
    const { term, vote, index, hash } = this.of(id);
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
    if (currentTerm === term && vote !== undefined && votedFor !== vote) {
      return {
        kind: `${id} has forgotten its vote for s${vote} in term ${term}`,
        subject: { node: id, term, field: 'votedFor' },
        message: `${id} restarted without the vote that it had granted to s${vote} in term ${term}`,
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

  private acknowledged(server: ObservedServer, { args, reply, isOwn }: ObservedMessage): void {
    const { prevLogIndex, entries } = (args ?? {}) as Partial<AppendEntriesArgs>;
    // Skip requests without the paper's field names, because a user's Raft may name them
    // differently.
    if (typeof prevLogIndex !== 'number' || !Array.isArray(entries)) return;
    const index = prevLogIndex + entries.length;
    const hash = server.hash(index);
    if (hash === undefined) return;
    if (!isOwn && reply === undefined) this.took(args as object, hash);
    if (!isOwn || !isPositive(reply, 'success')) return;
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

  private voted(promised: Promised, args: unknown, reply: unknown): void {
    const { term, candidateId } = (args ?? {}) as Partial<RequestVoteArgs>;
    const isRequest = reply === undefined;
    if (term !== promised.term) return;
    if (isRequest || isPositive(reply, 'voteGranted')) promised.vote = candidateId;
  }

  private of(id: string): Promised {
    let promised = this.promised.get(id);
    if (promised === undefined) {
      promised = { term: 0, vote: undefined, index: 0, hash: 0 };
      this.promised.set(id, promised);
    }
    return promised;
  }
}
