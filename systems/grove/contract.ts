/**
 * @module The contract of Grove's key/value store. An implementation exports `makeGroveReplica`.
 *   Faultlab provides the configuration service, the nodes that change the configuration, and the
 *   clients. `faultlab init grove FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';

/** The events that a replica may report: all of them, or none. Operations are numbered from 0. */
export type ReplicaEvent =
  /** The replica became the primary of `servers`. */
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
   * The operations before `next` are on the replica's disk. Also report this event after storing
   * the initial state of a new epoch.
   */
  | { readonly type: 'stored'; readonly epoch: number; readonly next: number }
  /** The replica learned that the operations before `next` are committed. */
  | { readonly type: 'committed'; readonly epoch: number; readonly next: number }
  /** The replica was sealed, or stopped being the primary, because its epoch is ending. */
  | { readonly type: 'stopped'; readonly epoch: number };

/** The settings of a replica. */
export interface ReplicaConfig {
  /** The node of the configuration service. Its `lease` RPC takes `{ epoch }`. */
  readonly configService: string;
  /** The length of a lease. */
  readonly leaseMs: number;
  /** A suitable time after which to retransmit an unacknowledged operation. */
  readonly repeatMs: number;
  /**
   * Reports an event to the invariants. Call it before sending any message that reveals the event.
   */
  readonly report: (event: ReplicaEvent) => void;
}

/** The RPCs with which any node can change the configuration. `State` is the replica's own type. */
export interface ReconfigurationRpcs<State = unknown> {
  /** Returns the replica's epoch, which is 0 at first. */
  epoch(): number;
  /** Seals the replica and returns its state, or returns undefined if `epoch` is not newer. */
  getState(request: { readonly epoch: number }): State | undefined;
  /** Installs the state if `epoch` is newer. Returns true if the replica is now in that epoch. */
  setState(request: { readonly epoch: number; readonly state: State }): boolean;
  /** Returns true if the replica is now the primary of that epoch. */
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
