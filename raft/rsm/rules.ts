import type { ServerState } from '../contract.ts';

/** A request that was started on this server and whose outcome is not known yet. */
export interface Waiting {
  /** Unique across all servers and all their incarnations. */
  readonly id: string;
  /** The log index that the request will have if it is ever committed. */
  readonly index: number;
  /** The term in which it was started. */
  readonly term: number;
}

/**
 * The replicated state machine's protocol rules, as pure functions. Tests override one of them to
 * inject a bug.
 */
export interface RsmRules {
  /**
   * Returns true if the request that was applied at the waiting request's index is that request.
   */
  isSame(waiting: Waiting, applied: { readonly id: string; readonly index: number }): boolean;
  /**
   * Returns true if the server is no longer the leader of the term in which the request started.
   */
  hasLostLeadership(waiting: Waiting, state: ServerState): boolean;
  /** Returns true if a request that the server abandons may have been executed, or may still be. */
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

  // An entry that was overwritten in the log is gone permanently. Any other entry may still be
  // committed by the next leader.
  mayHappen: (_waiting, why) => why !== 'another took its place',

  // Measure growth since the last snapshot. Otherwise, if unapplied entries alone exceeded the
  // limit, every request would trigger another snapshot.
  needsSnapshot: (stateSize, maxRaftState, sizeAfterLast) =>
    stateSize - sizeAfterLast >= maxRaftState,

  // An older snapshot would undo requests that were applied since.
  acceptsSnapshot: (lastApplied, index) => index > lastApplied,
};
