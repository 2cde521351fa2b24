/**
 * @module The interface that a PBFT implementation must provide. It exports `makePbftReplica`.
 *   Faultlab provides the clients, the replicated service, the cryptography and the Byzantine
 *   faults. `faultlab init pbft FOLDER` writes starter code and instructions.
 */
import type { Env } from '../../sim/index.ts';
import type { IdealHash } from '../parts/ideal-hash.ts';
import type { Sign, Signatures } from '../parts/signatures.ts';
import type { Checkpoint, Vote } from './messages.ts';

export type * from './messages.ts';
export { Service } from './service.ts';

/** The configuration and cryptographic functions that all replicas and clients share. */
export interface Group {
  /** The names of the 3f + 1 replicas. The primary of view v is `replicas[v % replicas.length]`. */
  readonly replicas: readonly string[];
  /** The maximum number of faulty replicas. */
  readonly f: number;
  /** `K`: a replica takes a checkpoint after each sequence number that is a multiple of this. */
  readonly checkpointEvery: number;
  readonly hash: IdealHash;
  /** Verifies the signatures of replicas. */
  readonly keys: Pick<Signatures, 'verify'>;
  /** Verifies the signatures of clients. */
  readonly clientKeys: Pick<Signatures, 'verify'>;
}

/**
 * The events that a replica may report, so that the simulator can check PBFT's invariants. Report
 * either all event types or none. Report an event after saving the state change to disk, and before
 * sending any message that depends on it. An event may be reported more than once.
 */
export type PbftEvent =
  /**
   * The replica accepted a pre-prepare signed by the replica `by`. A primary also reports this for
   * its own pre-prepares.
   */
  | ({ readonly type: 'accepted'; readonly by: string } & Vote)
  /** The paper's predicate `prepared` became true for a request, so the replica sends a commit. */
  | ({ readonly type: 'prepared' } & Vote)
  /**
   * The paper's predicate `committed-local` became true, so the replica may execute the request.
   */
  | ({ readonly type: 'committed' } & Vote)
  /**
   * The replica reached the state with this digest, by executing requests or by a state transfer.
   */
  | ({ readonly type: 'checkpoint' } & Checkpoint)
  /** The replica considers this checkpoint stable, and discards the messages up to it. */
  | ({ readonly type: 'stable' } & Checkpoint)
  /**
   * The replica sends a view-change message for `view`. `prepared` lists the prepared requests that
   * the message includes (the set `P` in the paper).
   */
  | { readonly type: 'view-change'; readonly view: number; readonly prepared: readonly Vote[] }
  /**
   * The replica starts to participate in `view`, either on startup or because of a new-view
   * message.
   */
  | { readonly type: 'entered'; readonly view: number };

/** The settings of a replica. */
export interface PbftConfig {
  readonly group: Group;
  /** Signs a message in this replica's name. */
  readonly sign: Sign;
  /** `T`: how long a replica waits for a request to execute before it changes the view, in ms. */
  readonly timeoutMs: number;
  /** How long a replica that makes no progress waits before it asks for retransmissions, in ms. */
  readonly repeatMs: number;
  /** Reports a protocol event to the simulator, which uses it to check invariants. */
  readonly report: (event: PbftEvent) => void;
}

/** Creates a replica, which registers its handlers. It is called again after each crash. */
export type MakePbftReplica = (env: Env, config: PbftConfig) => object;

/** The names that a replica may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'replica:before-save',
  'replica:before-view',
  'replica:after-prepared',
  'replica:before-commit',
  'primary:before-new-view',
];
