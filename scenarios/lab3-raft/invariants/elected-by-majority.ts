import type { Problem } from '../../../sim/index.ts';
import type { RequestVoteArgs, RequestVoteReply } from '../../../raft/index.ts';
import type { RaftInvariant } from './invariant.ts';
import type { ObservedMessage } from './observed-message.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/**
 * Checks that a leader got a majority of the votes in its own term: "A candidate wins an election
 * if it receives votes from a majority of the servers in the full cluster for the same term"
 * (§5.2).
 */
export class ElectedByMajority implements RaftInvariant {
  readonly name: string = RAFT_CHECKS.electedByMajority;
  private readonly ids: readonly string[];
  /** The voters by term and candidate, each with the event of its vote if that is known. */
  private readonly votes = new Map<string, Map<string, number | undefined>>();
  /**
   * True if all RequestVote messages so far had the paper's field names. False if one did not,
   * which disables this invariant. Undefined before the first RequestVote message.
   */
  isUnderstood: boolean | undefined = undefined;

  constructor(ids: readonly string[]) {
    this.ids = ids;
  }

  /**
   * Records the vote, if any, in a RequestVote request or reply that server `id` sends. Must be
   * called before the message is sent.
   */
  onMessage(id: string, { method, args, reply, isOwn }: ObservedMessage, event?: number): void {
    if (method !== 'RequestVote' || !isOwn) return;
    const { term, candidateId = -1 } = (args ?? {}) as Partial<RequestVoteArgs>;
    const isRequest = reply === undefined;
    // A vote request counts as the candidate's vote for itself.
    const { voteGranted = isRequest || undefined } = (reply ?? {}) as Partial<RequestVoteReply>;
    const isNamed = isRequest ? this.ids[candidateId] === id : candidateId in this.ids;
    if (typeof term !== 'number' || !isNamed || typeof voteGranted !== 'boolean') {
      this.isUnderstood = false;
      return;
    }
    this.isUnderstood ??= true;
    const voters = this.votersOf(term, this.ids[candidateId]!);
    if (voteGranted && !voters.has(id)) voters.set(id, event);
  }

  look({ server, view, before }: Parameters<RaftInvariant['look']>[0]): Problem | undefined {
    const isElected = view.role === 'leader' && before?.role !== 'leader';
    if (!isElected || this.isUnderstood !== true) return undefined;
    const { ids } = this;
    const voters = new Set([...this.votersOf(view.currentTerm, server.id).keys(), server.id]);
    if (2 * voters.size > ids.length) return undefined;
    const voterIds = [...voters].toSorted().join(', ');
    return {
      kind: `${server.id} leads term ${view.currentTerm} by the votes of ${voterIds} alone`,
      subject: { node: server.id, term: view.currentTerm, field: 'role' },
      message:
        `${server.id} became the leader of term ${view.currentTerm} with votes only from ` +
        `${voterIds}, which is not a majority of ${ids.length} servers`,
    };
  }

  /** Returns the events in which servers have voted for a candidate, by the servers' IDs. */
  votersOf(term: number, candidate: string): Map<string, number | undefined> {
    const key = `${term}/${candidate}`;
    let voters = this.votes.get(key);
    if (voters === undefined) this.votes.set(key, (voters = new Map()));
    return voters;
  }
}
