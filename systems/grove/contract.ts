/**
 * @module The contract of Grove's key/value store. An implementation exports `makeGroveReplica`.
 *   Faultlab provides the configuration service, the nodes that change the configuration, and the
 *   clients. `faultlab init grove FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';

/**
 * The events that a replica reports to the checks. An implementation must report either all of
 * these event types or none of them. Operation indexes start at 0.
 */
export type ReplicaEvent =
  /** The replica became the primary of `epoch`, whose replicas are `servers`. */
  | { readonly type: 'primary'; readonly epoch: number; readonly servers: readonly string[] }
  /** The replica applied a client's write as the operation with this index. */
  | {
      readonly type: 'applied';
      readonly epoch: number;
      readonly index: number;
      readonly client: string;
      readonly number: number;
    }
  /**
   * All operations with an index below `next` are on the replica's disk. A replica must also report
   * this event after it has stored the initial state of a new epoch.
   */
  | { readonly type: 'stored'; readonly epoch: number; readonly next: number }
  /** The replica learned that all operations with an index below `next` are committed. */
  | { readonly type: 'committed'; readonly epoch: number; readonly next: number }
  /** The replica was sealed, or stopped being the primary, because its epoch is ending. */
  | { readonly type: 'stopped'; readonly epoch: number };

/** The settings of a replica. */
export interface ReplicaConfig {
  /**
   * The node name of the configuration service. Its `lease` RPC takes `{ epoch }`, and returns the
   * lease's expiry time, or undefined if the lease is denied.
   */
  readonly configService: string;
  /** The duration of the read leases that the configuration service grants, in ms. */
  readonly leaseMs: number;
  /** A suitable time after which to retransmit an unacknowledged operation. */
  readonly repeatMs: number;
  /**
   * Reports an event to the checks. Report each event before sending any message that depends on
   * it, such as an acknowledgement.
   */
  readonly report: (event: ReplicaEvent) => void;
}

/**
 * The RPCs that a replica serves so that other nodes can change the configuration. `State` is the
 * format in which the implementation transfers its state between replicas.
 */
export interface ReconfigurationRpcs<State = unknown> {
  /** Returns the replica's current epoch. A new replica is in epoch 0. */
  epoch(): number;
  /**
   * Seals the replica, so that it accepts no more writes in its epoch, and returns its state. Does
   * nothing and returns undefined unless `epoch` is newer than the replica's epoch.
   */
  getState(request: { readonly epoch: number }): State | undefined;
  /**
   * Enters `epoch` with the given state, if `epoch` is newer than the replica's epoch. Returns true
   * if the replica is in `epoch` afterwards.
   */
  setState(request: { readonly epoch: number; readonly state: State }): boolean;
  /** Asks the replica to lead `epoch`. Returns true if it is that epoch's primary afterwards. */
  becomePrimary(request: { readonly epoch: number; readonly servers: readonly string[] }): boolean;
}

/**
 * Starts a replica from its disk. It must serve the {@link ReconfigurationRpcs}, and handle the
 * clients' `read` and `write` messages.
 */
export type MakeGroveReplica = (env: Env, config: ReplicaConfig) => unknown;

/** The names that a replica may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'primary:before-send',
  'primary:before-durable',
  'primary:after-commit',
  'backup:before-durable',
];
