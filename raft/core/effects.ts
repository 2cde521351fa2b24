import type { ApplyMessage, StartResult } from '../contract.ts';
import type { LogEntry, Method, Request, Rpcs } from './messages.ts';

/** The changes that a step made to the persistent state. */
export interface Changes {
  /** The current term and vote, if either changed. */
  readonly vote:
    | { readonly currentTerm: number; readonly votedFor: number | undefined }
    | undefined;
  /** New log entries, which replace everything from index `from` onwards. */
  readonly log: { readonly from: number; readonly entries: readonly LogEntry[] } | undefined;
  /** A new snapshot. If set, the whole state must be rewritten together with it. */
  readonly snapshot: string | undefined;
  /**
   * The last log index after these changes. Once the changes are durable, the caller passes this
   * index back to the core in a `Persisted` input.
   */
  readonly lastIndex: number;
  readonly term: number;
}

/**
 * The actions that the server must perform after one step of the Raft core. The changes in
 * `persist` must be durable before any other action becomes visible outside the server.
 */
export interface Effects {
  readonly persist: Changes | undefined;
  /** The reply to the RPC that this step handled. */
  readonly reply: Rpcs[Method]['reply'] | undefined;
  /** The result of a `Start` input. */
  readonly started: StartResult | undefined;
  readonly requests: readonly Request[];
  readonly apply: readonly ApplyMessage[];
  /** True if the election timer must restart with a new random timeout (§5.2). */
  readonly resetElectionTimer: boolean;
  /** True if the server just became the leader and must start sending heartbeats. */
  readonly becameLeader: boolean;
}
