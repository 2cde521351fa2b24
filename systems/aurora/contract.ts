/**
 * @module The contract of Aurora. An implementation exports `makeAuroraWriter`. Faultlab provides
 *   the storage nodes, the control plane, a read replica and the clients.
 */
import type { Env } from '../../sim/index.ts';
import type { Step } from '../parts/transaction.ts';

/** The layout of the storage volume (§2.1). */
export interface Volume {
  /** The storage nodes of each protection group. */
  readonly groups: readonly (readonly string[])[];
  readonly writeQuorum: number;
  readonly readQuorum: number;
  /** The LSN allocation limit: no record may have an LSN above VDL + `lal` (§4.2.1). */
  readonly lal: number;
  /** The base interval of retransmissions and of gossip between storage nodes, in ms. */
  readonly retryMs: number;
}

/** A redo log record, which replaces the content of one page. */
export interface RedoRecord {
  readonly lsn: number;
  /** The LSN of the previous record in the same protection group, or 0. */
  readonly link: number;
  readonly group: number;
  readonly page: string;
  readonly value: unknown;
  /** True for the last record of a mini-transaction, which is a consistency point (CPL). */
  readonly isLast: boolean;
}

/** All LSN ranges that recoveries have annulled (§4.3). Only the highest epoch's list counts. */
export interface Truncation {
  readonly epoch: number;
  readonly ranges: readonly (readonly [above: number, upTo: number])[];
}

/** The durable state of a storage node, which it returns for the request `fence`. */
export interface Segment {
  readonly records: readonly RedoRecord[];
  readonly truncation: Truncation;
}

/** A client's transaction. A retry has the same `number`. */
export interface AuroraRequest {
  readonly client: string;
  readonly number: number;
  readonly steps: readonly Step[];
}

/** The events of a run. A writer may report `recovered` and `durable`: both, or neither. */
export type AuroraEvent =
  /** Recovery has computed the VDL from a read quorum of each protection group. */
  | { readonly type: 'recovered'; readonly epoch: number; readonly vdl: number }
  /**
   * The writer's VDL has advanced. Right after recovery, the VDL is the end of the annulled range.
   */
  | { readonly type: 'durable'; readonly epoch: number; readonly vdl: number }
  /** The read replica has applied the records up to `lsn`. */
  | { readonly type: 'applied'; readonly lsn: number }
  /** The read replica has replied to a read, from the records up to `lsn`. */
  | { readonly type: 'served'; readonly lsn: number }
  /** A storage node has received records or a truncation. */
  | { readonly type: 'stored'; readonly segment: Partial<Segment> };

/** The settings of a writer for one epoch. */
export interface AuroraWriterConfig extends Volume {
  readonly epoch: number;
  /** Returns true while no other writer can have been started. */
  readonly isLeaseHeld: () => boolean;
  /** Returns true once the node has learned of a later epoch. The writer should stop retrying. */
  readonly isDeposed: () => boolean;
  readonly report: (event: AuroraEvent) => void;
}

/** The database instance that writes the volume. */
export interface AuroraWriter {
  /**
   * Runs a transaction, and passes the balance that each step read to `reply`. The writer is
   * allowed to never call `reply`, because the client retries.
   */
  transact(request: AuroraRequest, reply: (values: readonly number[]) => void): void;
  /** Optionally returns the records above an LSN and the VDL, for the read replica (§4.2.4). */
  logAfter?(lsn: number): { records: readonly RedoRecord[]; vdl: number } | undefined;
}

/**
 * Creates a writer, which starts by recovering the volume. Called whenever a node becomes the
 * writer of a new epoch.
 */
export type MakeAuroraWriter = (env: Env, config: AuroraWriterConfig) => AuroraWriter;

/** The balance of an account whose page has never been written. */
export const INITIAL_BALANCE = 100;

/** The names that a writer may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'writer:after-send',
  'writer:after-answer',
  'recovery:after-epoch',
  'recovery:after-truncate',
];
