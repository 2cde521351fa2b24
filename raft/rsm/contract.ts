import type { Env, Peer } from '../../sim/index.ts';
import type { MakeRaft, Persister, Raft, ServerState } from '../contract.ts';

/** The interfaces of lab 4A, the replicated state machine. Requests and results are plain data. */

/** A deterministic service that every replica runs. Its results depend only on the requests. */
export interface StateMachine {
  /**
   * Executes a request and returns its result. Must be deterministic and synchronous. Must not
   * mutate the request, because Raft's log holds the same object, and must not mutate the result
   * after returning it.
   * @param index the request's one-based log index, if the `Rsm` implementation provides it
   */
  doOp(request: unknown, index?: number): unknown;
  /**
   * Serialises the whole state. Replicas that have applied the same requests, directly or through a
   * snapshot, must return the same string.
   */
  snapshot(): string;
  /** Replaces the whole state with that of a snapshot. */
  restore(snapshot: string): void;
  /** Optionally answers a query from the current state without changing it. */
  read?(question: unknown): unknown;
}

/** The outcome of a submitted request. */
export type SubmitResult =
  /** The request was applied at this log index. */
  | { readonly err: 'OK'; readonly result: unknown; readonly index: number }
  | {
      readonly err: 'ErrWrongLeader';
      /**
       * True if the request may have been executed, or may still be. False if it has not been
       * executed and never will be.
       */
      readonly isMaybe: boolean;
      /** Index of the probable leader among the peers, if known. */
      readonly leader?: number | undefined;
    };

/** One replica: a state machine and the Raft server below it. */
export interface Rsm {
  /**
   * Replicates and executes a request. Resolves once, with the result or with ErrWrongLeader. It
   * stays pending while this server believes that it is the leader but cannot reach a majority.
   * @throws CommandTooLarge if the request does not fit in a log entry
   */
  submit(request: unknown): Promise<SubmitResult>;
  /**
   * Optional callback version of `submit`, for synchronous nodes. `done` may be called immediately.
   */
  propose?(request: unknown, done: (result: SubmitResult) => void): void;
  /** Calls the local state machine's `read` once this replica has applied the log up to `index`. */
  readAt?(index: number, question: unknown, done: (answer: unknown) => void): void;
  /** See {@link Raft.getState}. */
  getState(): ServerState;
  /** Handlers of the RPCs between servers, by method. */
  readonly handlers: Raft['handlers'];
}

/** The configuration and lower layers that a replica is built on. */
export interface RsmHost {
  /** All servers of the cluster including this one, in the same order on every server. */
  readonly peers: readonly Peer[];
  /** This server's index in `peers`. */
  readonly me: number;
  readonly persister: Persister;
  /** Take a snapshot when Raft's state approaches this many bytes. -1 disables snapshots. */
  readonly maxRaftState: number;
  readonly makeRaft: MakeRaft;
}

/** Creates a replica, restoring any state that the persister holds. */
export interface MakeRsm {
  (env: Env, host: RsmHost, machine: StateMachine): Rsm;
  /** True if the replica creates no promises, provided that its Raft creates none. */
  readonly isSynchronous?: boolean;
  /**
   * True if a deposed leader may keep a request pending until another entry is applied at that
   * request's index, which the course allows. The scenarios then send further requests while one
   * waits. Default: false.
   */
  readonly mayWaitForIndex?: boolean;
}

/** The export that a user's file must provide to replace the reference `Rsm` (lab 4A). */
export interface RsmLayers {
  readonly makeRsm: MakeRsm;
}
