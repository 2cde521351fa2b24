/**
 * @module The interface that an implementation of Raft with production features must provide. It
 *   exports `makeRaftNode`, and `hasJointConsensus = true` if it serves the RPC `reconfigure`.
 *   Faultlab provides the clients, including an administrator that requests membership changes.
 *   `faultlab init raft-beyond FOLDER` writes starter code and instructions.
 */
import type { Env } from '../../sim/index.ts';

/** The members of a group. Learners receive the log, but do not vote or count in majorities. */
export interface Configuration {
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /**
   * Set only during joint consensus, to the voters of C_old. `voters` is then C_new, and every
   * decision needs a majority of each list.
   */
  readonly oldVoters?: readonly string[] | undefined;
  /** The number of each administrator's last executed request, as in the sessions of §6.3. */
  readonly sessions?: Readonly<Record<string, number>> | undefined;
}

/**
 * How a leader verifies its leadership before a read: by a round of heartbeats, or by its lease.
 */
export type ReadMode = 'round' | 'lease';

/** The arguments of the RPC `read`. Any member of the group may serve it. */
export interface ReadRequest {
  readonly group: number;
  readonly key: string;
  readonly mode: ReadMode;
}

/**
 * The arguments of the RPC `append`. A retry has the same `number`, and the append must take effect
 * only once.
 */
export interface AppendRequest {
  readonly group: number;
  readonly client: string;
  readonly number: number;
  readonly key: string;
  readonly text: string;
}

/**
 * Identifies an administrative request. An administrator's numbers increase, and a retry keeps its
 * number, so that a node can recognize a late copy.
 */
export interface RequestId {
  readonly client: string;
  readonly number: number;
}

/** The arguments of the RPC `admin`, which adds or removes a voter or transfers the leadership. */
export interface AdminRequest {
  readonly group: number;
  readonly op: 'add' | 'remove' | 'transfer';
  readonly server: string;
  readonly id?: RequestId | undefined;
}

/** The arguments of the RPC `reconfigure`, which replaces the voters by joint consensus. */
export interface ReconfigureRequest {
  readonly group: number;
  readonly voters: readonly string[];
  readonly id?: RequestId | undefined;
}

/** The reply to the RPCs `read`, `append`, `admin` and `reconfigure`. */
export type Outcome =
  /** `value` is the result of a read, and is otherwise empty. */
  | { readonly status: 'ok'; readonly value: string }
  /** This node cannot serve the request now. The request may still take effect. */
  | { readonly status: 'retry' }
  /** The leader will not perform this administrative request. */
  | { readonly status: 'rejected'; readonly reason: string };

/**
 * The events that a node may report, so that the simulator can check Raft's invariants. An
 * implementation must report either all event types or none.
 */
export type RaftEvent =
  /** The node won an election. `lastIndex` and `lastTerm` describe its log at that moment. */
  | {
      readonly type: 'elected';
      readonly group: number;
      readonly term: number;
      readonly lastIndex: number;
      readonly lastTerm: number;
    }
  /**
   * The node applied a log entry that was created in `entryTerm`. `term` is the node's current
   * term.
   */
  | {
      readonly type: 'applied';
      readonly group: number;
      readonly term: number;
      readonly index: number;
      readonly entryTerm: number;
    }
  /** The leader of `term` relied on its lease to start a read. */
  | { readonly type: 'leaseRead'; readonly group: number; readonly term: number };

/**
 * The state of one replica, with the latest configuration in its log. Scenarios use it to find
 * leaders, to time their faults and to check liveness.
 */
export interface ReplicaStatus extends Configuration {
  readonly isLeader: boolean;
  readonly term: number;
  readonly lastApplied: number;
  /** True while the leader rejects writes because it is transferring its leadership. */
  readonly isTransferring: boolean;
}

/** The settings of a node. */
export interface RaftNodeConfig {
  /** The names of all nodes, including those that are not yet members of any Raft group. */
  readonly nodes: readonly string[];
  /**
   * The initial voters of each group. The first voter in each list should campaign when the cluster
   * starts.
   */
  readonly groups: readonly (readonly string[])[];
  /** The minimum election timeout, in ms. The maximum is twice as long. */
  readonly electionMs: number;
  readonly heartbeatMs: number;
  /**
   * If true, a node combines the heartbeats of all Raft groups that it leads into one message per
   * peer. If false, each group sends its own messages.
   */
  readonly sharesHeartbeats: boolean;
  /**
   * If true, a new server catches up as a non-voting learner before it becomes a voter. If false,
   * it becomes a voter immediately.
   */
  readonly usesLearners: boolean;
  /** Reports a protocol event to the simulator, which uses it to check invariants. */
  readonly report: (event: RaftEvent) => void;
}

/** A running node, with one replica of every group. */
export interface RaftNode {
  status(group: number): ReplicaStatus;
}

/** Starts a node from its disk. It must serve the RPCs `read`, `append` and `admin`. */
export type MakeRaftNode = (env: Env, config: RaftNodeConfig) => RaftNode;

/** The maximum clock drift that leases must tolerate: a clock may run 10% fast or slow. */
export const MAX_DRIFT = 0.1;

/** The names that a node may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'leader:configuration-appended',
  'leader:configuration-committed',
  'leader:timeout-now-sent',
  'node:before-shared-sync',
];
