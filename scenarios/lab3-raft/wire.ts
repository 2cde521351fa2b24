import { isPositive, promisedTerm, type ObservedMessage } from './invariants/observed-message.ts';
import type { Problem } from '../../sim/index.ts';

interface Judge {
  readonly world?: { readonly events?: number | undefined };
  expect(check: string, holds: boolean, problem: () => Problem): void;
}

/** The name of the check that a server does not grant two votes in one term. */
export const SINGLE_VOTE = 'a server votes at most once per term';

/** The highest term that a server has promised, and its vote in that term, across all restarts. */
interface Answered {
  term: number;
  /** The candidate that the server voted for in `term`, or undefined if it has not voted. */
  vote: string | undefined;
  /** The event in which the server first granted that vote, if that is known. */
  voteEvent?: number | undefined;
}

/**
 * Checks servers by inspecting their messages. This immediately reveals a double vote or a term
 * lost in a crash, which might otherwise cause a visible failure much later or never. Only messages
 * with the paper's method and field names are recognized.
 */
export class Wire {
  private readonly t: Judge;
  /** The server that sent AppendEntries requests in each term. */
  private readonly leaders = new Map<number, string>();
  private readonly answered = new Map<string, Answered>();

  constructor(t: Judge) {
    this.t = t;
  }

  /**
   * Checks a message that server `id` sent, and ignores one that it received. For a reply, `to` is
   * the recipient.
   */
  said(id: string, message: ObservedMessage, to: string | undefined): void {
    const { method, reply, isOwn } = message;
    const term = isOwn ? promisedTerm(message) : undefined;
    if (term === undefined) return;
    if (reply === undefined) {
      if (method === 'AppendEntries') this.leads(id, term);
      return;
    }
    this.answers(id, term);
    const isVote = method === 'RequestVote' && isPositive(reply, 'voteGranted');
    if (isVote && to !== undefined) this.votes(id, term, to);
  }

  /** Checks that a restarted server's term is at least the highest term in its earlier replies. */
  isBack(id: string, term: number): void {
    const before = this.of(id).term;
    // Allow term 0, because some implementations do not know their term right after starting.
    this.t.expect("a server's term never decreases", term === 0 || term >= before, () => ({
      kind: `${id} is back in term ${term}; it has answered in term ${before} before it crashed`,
      subject: { node: id, term: before, field: 'currentTerm' },
      message:
        `${id} restarted in term ${term}, although it had replied in term ${before} before ` +
        'it crashed',
    }));
  }

  /** Discards the promises of a server that may restart without its state. */
  forget(id: string): void {
    this.answered.delete(id);
  }

  private leads(id: string, term: number): void {
    const first = this.leaders.get(term) ?? id;
    this.leaders.set(term, first);
    this.t.expect('at most one leader is elected per term', first === id, () => ({
      kind: `${first} has sent entries as the leader of term ${term}, and now ${id} sends some`,
      subject: { node: [first, id], term },
      message: `${first} and ${id} both sent entries as the leader of term ${term}`,
    }));
  }

  private answers(id: string, term: number): void {
    const answered = this.of(id);
    if (term > answered.term) Object.assign(answered, { term, vote: undefined });
  }

  private votes(id: string, term: number, candidate: string): void {
    const answered = this.of(id);
    // Ignore a delayed reply from an earlier term.
    if (term < answered.term) return;
    const now = this.t.world?.events;
    if (answered.vote === undefined) answered.voteEvent = now;
    const { vote = candidate, voteEvent } = answered;
    Object.assign(answered, { term, vote });
    // Once a term has a leader, another vote for that leader changes nothing.
    const holds = vote === candidate || this.leaders.get(term) === candidate;
    this.t.expect(SINGLE_VOTE, holds, () => ({
      kind: `${id} has voted for ${vote} in term ${term}, and now votes for ${candidate}`,
      subject: {
        ...{ node: [id, vote, candidate], term, field: 'votedFor' },
        ...(voteEvent !== undefined && { event: [voteEvent, now!] }),
      },
      message: `${id} voted for both ${vote} and ${candidate} in term ${term}`,
    }));
  }

  private of(id: string): Answered {
    const answered = this.answered.get(id) ?? { term: 0, vote: undefined };
    this.answered.set(id, answered);
    return answered;
  }
}
