import type { Env, Peer } from '../../sim/index.ts';
import type { MakeRsm, RaftLayers, RsmHost, RsmLayers, ServerState } from '../../raft/index.ts';
import type {
  ClerkOptions,
  GetArgs,
  GetReply,
  KvClerk,
  KvLayers,
  PutArgs,
  PutReply,
} from '../contract.ts';

/**
 * The interfaces of lab 4B: the key/value service of lab 2 on a replicated state machine. Clients
 * see the same gets and puts as in lab 2.
 */

/** The server is not the leader, or lost its leadership before it learned the outcome. */
export interface WrongLeader {
  readonly err: 'ErrWrongLeader';
  /** True if the request may have been executed, or may still be. */
  readonly isMaybe?: boolean;
  /** Index of the probable leader in the list of servers. */
  readonly leader?: number;
}

/**
 * The request exceeds the maximum size of a log entry (1 MiB in the reference Raft). It has not
 * been executed and never will be.
 */
export interface TooLarge {
  readonly err: 'ErrTooLarge';
  /** The request's size in bytes, which exceeds the limit given in `most`. */
  readonly bytes: number;
  readonly most: number;
}

/** A replicated server, given as its RPC handlers for both clients and other servers. */
export interface ReplicatedKvServer {
  readonly handlers: Readonly<Record<string, (args: never) => unknown>> & {
    get(args: GetArgs): unknown;
    put(args: PutArgs): unknown;
  };
  /** Returns the server's term and whether it is the leader, for tests that target the leader. */
  getState(): ServerState;
}

/** The lower layers that a server is built on. */
export interface ReplicatedKvHost extends RsmHost {
  readonly makeRsm: MakeRsm;
}

export interface MakeReplicatedKvServer {
  (env: Env, host: ReplicatedKvHost): ReplicatedKvServer;
  /** True if the server creates no promises, provided that its lower layers create none. */
  readonly isSynchronous?: boolean;
}

/**
 * Creates a clerk for the given servers, which must be in the same order as the servers' own peer
 * lists. Its gets and puts reject with `CommandTooLarge` if a server replies {@link TooLarge}.
 */
export interface MakeReplicatedKvClerk {
  (env: Env, servers: readonly Peer[], options?: ClerkOptions): KvClerk;
  /**
   * The average number of operations that the service executes for one put, if the clerk emulates
   * versioned puts. The time limits of the official tests are multiplied by it. Default: 1.
   */
  readonly requestsPerPut?: number;
}

/** The RPC reply to a `get`. */
export type ReplicatedGetReply = GetReply | WrongLeader | TooLarge;
export type ReplicatedPutReply = PutReply | WrongLeader | TooLarge;

/** The replaceable layers of lab 4. A user's file may export any subset of these names. */
export interface ReplicatedKvLayers extends RaftLayers, RsmLayers, Pick<KvLayers, 'makeLock'> {
  readonly makeReplicatedKvServer: MakeReplicatedKvServer;
  readonly makeReplicatedKvClerk: MakeReplicatedKvClerk;
}
