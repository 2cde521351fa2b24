/**
 * @module The contract of Spanner. An implementation exports `makeSpannerReplica`, and
 * `hasFollowerReads = true` if every replica serves snapshots. Faultlab provides the clients.
 * `faultlab init spanner FOLDER` writes a skeleton and a handout. All timestamps are integers, in
 * µs.
 */
import type { RaftRules } from '../../raft/index.ts';
import type { Env } from '../../sim/index.ts';
import type { Age } from '../parts/transaction.ts';

export { TrueTime } from './true-time.ts';

/** The layout and the timeouts of the database, which all nodes know. */
export interface Universe {
  /** The replicas of each group, by the group's name. */
  readonly groups: Readonly<Record<string, readonly string[]>>;
  /** Returns the name of the group that stores a key. */
  readonly groupOf: (key: string) => string;
  /** The length of a leader lease, in ms. */
  readonly leaseMs: number;
  /** The time after which a request without a reply should be sent again, in ms. */
  readonly repeatMs: number;
  /** The time after which a transaction that has not been prepared should be aborted, in ms. */
  readonly giveUpMs: number;
}

/** The RPC `read`: lock a key for a read-write transaction, and return its newest value. */
export interface ReadRequest {
  /** Identifies one attempt of a transaction. */
  readonly tid: string;
  readonly age: Age;
  readonly key: string;
  /**
   * The opaque token from this group's previous `read` reply, or undefined in the first request. A
   * leader uses it to verify that the transaction has held its locks without interruption.
   */
  readonly ticket?: string | undefined;
}

/** The reply to a read in a read-write transaction: the value with a ticket, or `ABORTED`. */
export type ReadReply = { readonly ticket: string; readonly value: number } | 'ABORTED';

/** A transaction's writes, as pairs of a key and its new value. */
export type Writes = readonly (readonly [key: string, value: number])[];

/** The RPC `commit`. A client sends it to every group at which the transaction has read. */
export interface CommitRequest {
  readonly tid: string;
  readonly ticket: string;
  /** The group that decides the outcome. */
  readonly coordinator: string;
  /** The other groups of the transaction. */
  readonly participants: readonly string[];
  /** The new values of this group's keys. The transaction has read each of these keys. */
  readonly writes: Writes;
}

/** The reply to `commit`: the commit timestamp, or `ABORTED`. */
export type Outcome = number | 'ABORTED';

/** The RPC `snapshot`: return the value of each key at a timestamp. Any replica may receive it. */
export interface SnapshotRequest {
  readonly ts: number;
  readonly keys: readonly string[];
}

/** The events that a replica may report. */
export type SpannerEvent =
  /** A leader has assigned a timestamp to a log record, under the lease `[from, until)`. */
  | {
      readonly type: 'timestamp';
      readonly ts: number;
      readonly lease: { readonly from: number; readonly until: number };
    }
  /**
   * A leader has served a read at `ts`. By doing so, it promises that every timestamp that its
   * group assigns from now on is greater than `ts`.
   */
  | {
      readonly type: 'promise';
      readonly ts: number;
      readonly lease: { readonly from: number; readonly until: number };
    }
  /**
   * A replica of the coordinator group has applied a transaction's commit or abort record. Several
   * replicas may report the same outcome.
   */
  | { readonly type: 'outcome'; readonly tid: string; readonly outcome: Outcome }
  /** A replica has stored the versions of a transaction that committed at `ts`. */
  | { readonly type: 'written'; readonly ts: number }
  /**
   * A replica's safe time is now `ts`, so the replica will store no more versions with a timestamp
   * up to `ts`. Report the `written` events for those timestamps first.
   */
  | { readonly type: 'safe'; readonly ts: number }
  /**
   * A replica is about to reply to a read. `ts` is the timestamp of the newest version in the
   * reply.
   */
  | { readonly type: 'returned'; readonly ts: number };

/** The settings of a replica. */
export interface SpannerReplicaConfig extends Universe {
  /** The name of this replica's group. */
  readonly group: string;
  /** The value of a key that has never been written. */
  readonly initialValue: number;
  /** Rules for `serveMachine`, with which a follower's reads do not wait for a heartbeat. */
  readonly raftRules?: RaftRules | undefined;
  /**
   * Reports an event to Faultlab's invariant checks. Call it before sending any message from which
   * another node could learn of the event.
   */
  readonly report: (event: SpannerEvent) => void;
}

/** The replica state that scenarios inspect. The methods must not call `env`. */
export interface SpannerReplica {
  /**
   * Returns the time at which the group's leader lease expires, in µs, if this replica believes
   * that it holds the lease. Otherwise returns undefined.
   */
  leaseEnd(): number | undefined;
  /** Returns the keys that are locked at this replica. */
  lockedKeys(): readonly string[];
}

/** Starts a replica. It is called when the node starts, and again after each crash. */
export type MakeSpannerReplica = (env: Env, config: SpannerReplicaConfig) => SpannerReplica;

/**
 * The names of the commit steps at which scenarios can crash a replica. A replica marks a step by
 * calling `env.point(name)`.
 */
export const crashPoints: readonly string[] = [
  'participant:prepared',
  'coordinator:before-commit',
  'coordinator:in-commit-wait',
  'coordinator:after-reply',
];
