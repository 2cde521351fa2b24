/**
 * @module The contract of PBFT. An implementation exports `makePbftReplica`. Faultlab provides the
 *   clients, the replicated service, the cryptography and the Byzantine faults. `faultlab init pbft
 *   FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';
import type { IdealHash } from '../parts/ideal-hash.ts';
import type { Sign, Signatures } from '../parts/signatures.ts';
import type { Checkpoint, Vote } from './messages.ts';

export type * from './messages.ts';
export { Service } from './service.ts';

/** What all replicas and clients know. */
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
 * The events that a replica may report: all types, or none. Report an event after saving its
 * effect, and before sending a message that reveals it. An event may be reported more than once.
 */
export type PbftEvent =
  /** The replica accepted a pre-prepare that `by` signed. A primary accepts its own. */
  | ({ readonly type: 'accepted'; readonly by: string } & Vote)
  /** The predicate `prepared` became true, so the replica sends its commit. */
  | ({ readonly type: 'prepared' } & Vote)
  /** The predicate `committed-local` became true. */
  | ({ readonly type: 'committed' } & Vote)
  /**
   * The replica reached the state with this digest, by executing requests or by a state transfer.
   */
  | ({ readonly type: 'checkpoint' } & Checkpoint)
  /** The replica considers this checkpoint stable, and discards the messages up to it. */
  | ({ readonly type: 'stable' } & Checkpoint)
  /** The replica sends a view change for `view`. `prepared` lists the contents of its set `P`. */
  | { readonly type: 'view-change'; readonly view: number; readonly prepared: readonly Vote[] }
  /** The replica takes part in `view`, after a start, a restart or a new-view message. */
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
  /** Reports an event to the invariants. */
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
