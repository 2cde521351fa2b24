import type { ServerState } from '../contract.ts';

/** A request that was started on this server and whose outcome is not known yet. */
export interface Waiting {
  /** The request's id, which is unique across all servers and across restarts. */
  readonly id: string;
  /** The log index that the request will have if it is ever committed. */
  readonly index: number;
  /** The Raft term in which the request was started. */
  readonly term: number;
}

/** The replicated state machine's protocol rules, as pure functions. */
export interface RsmRules {
  /**
   * Returns true if the entry that was just applied holds the waiting request, and not another
   * request that ended up at the same log index.
   */
  isSame(waiting: Waiting, applied: { readonly id: string; readonly index: number }): boolean;
  /**
   * Returns true if the server is no longer the leader of the term in which the request started.
   */
  hasLostLeadership(waiting: Waiting, state: ServerState): boolean;
  /**
   * Returns true if a request that is failed with ErrWrongLeader may have been executed, or may
   * still be. `why` is the reason for failing the request.
   */
  mayHappen(
    waiting: Waiting,
    why: 'another took its place' | 'leadership lost' | 'snapshot',
  ): boolean;
  /**
   * Returns true if it is time to take a snapshot. Sizes are in bytes, and `maxRaftState` is never
   * -1.
   * @param sizeAfterLast size of Raft's state after the last snapshot, or 0 if there was none
   */
  needsSnapshot(stateSize: number, maxRaftState: number, sizeAfterLast: number): boolean;
  /** Returns true if a snapshot delivered by Raft should replace the state. */
  acceptsSnapshot(lastApplied: number, index: number): boolean;
}

export const rsmRules: RsmRules = {
  // An index can be reused, by another leader or by this server in a later term. Only the id
  // identifies a request.
  isSame: ({ id }, applied) => id === applied.id,

  // Compare terms too, because the server may have been deposed and re-elected in between.
  hasLostLeadership: ({ term }, state) => !state.isLeader || state.term !== term,

  // If another entry was committed at the request's index, the request will never be executed. In
  // the other cases it may already be committed, or the next leader may still commit it.
  mayHappen: (_waiting, why) => why !== 'another took its place',

  // Compare the limit with the growth since the last snapshot, not with the total size. A snapshot
  // cannot remove unapplied entries. If those alone exceeded the limit, every request would trigger
  // another snapshot.
  needsSnapshot: (stateSize, maxRaftState, sizeAfterLast) =>
    stateSize - sizeAfterLast >= maxRaftState,

  // An older snapshot would undo requests that were applied since.
  acceptsSnapshot: (lastApplied, index) => index > lastApplied,
};
