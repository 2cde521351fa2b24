/**
 * @module The contract of DynamoDB's transactions. An implementation exports `makeDynamoPartition`
 *   and `makeDynamoCoordinator`. Faultlab provides the ledger, the replication of partitions and
 *   the clients. `faultlab init dynamodb FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';
import type { Found, PartitionRequest, Vote } from './messages.ts';

export type * from './messages.ts';

/** The nodes of a table. */
export interface Table {
  readonly coordinators: readonly string[];
  /** The replicas of the ledger. */
  readonly ledger: readonly string[];
  /** The replicas of each partition. */
  readonly partitions: readonly (readonly string[])[];
  /** Returns the index of the partition that stores a key. */
  partitionOf(key: string): number;
  /** The time after which a request without a reply is sent again, in ms. */
  readonly repeatMs: number;
}

/** A transaction that is unfinished after this many ms may have lost its coordinator (§3.5). */
export const STALLED_MS = 1000;

/** The timestamp and the log sequence number of a write. */
export interface Stamp {
  readonly ts: number;
  readonly lsn: number;
}

/** The part of a partition's state that protects it from late and repeated requests. */
export interface PartitionSummary {
  /** The number of requests other than `get` that the partition has executed. */
  readonly lsn: number;
  /** The items that exist, each with the timestamp and the `lsn` of its last write. */
  readonly items: Readonly<Record<string, Stamp & { readonly value: number }>>;
  /** The highest timestamp and the last `lsn` of any delete. */
  readonly deleted: Stamp;
  /** Each client's last write outside a transaction, with the reply to that write. */
  readonly written: Readonly<
    Record<string, { readonly id: string; readonly number: number; readonly answer: Vote }>
  >;
}

/** The items of one partition. It is a deterministic state machine, which Faultlab replicates. */
export interface DynamoPartition {
  /** Executes a request. Returns a vote for `prepare` and `write`, and the items for `get`. */
  doOp(request: PartitionRequest): Vote | readonly Found[] | 'done';
  snapshot(): string;
  restore(snapshot: string): void;
  /** Returns the ID of the prepared transaction on each key that has one. */
  pending(): ReadonlyMap<string, string>;
  /**
   * Returns a summary of the current state, which must not be modified afterwards. The method is
   * optional. If it exists, Faultlab runs two more checks.
   */
  summary?(): PartitionSummary;
}

export interface PartitionConfig {
  /** The value that a missing item has for reads, conditions and updates. */
  readonly firstValue: number;
}

/** Creates an empty partition. It is called again after each crash, followed by `restore`. */
export type MakeDynamoPartition = (config: PartitionConfig) => DynamoPartition;

/**
 * Reports that a read transaction has finished its first round of gets and not yet started its
 * second. That moment is its position in the serial order. `place` is a unique name for this read.
 */
export interface ReadingEvent {
  readonly type: 'reading';
  readonly place: string;
}

export interface CoordinatorConfig {
  readonly table: Table;
  /** Reports where a read transaction belongs in the serial order. Reporting is optional. */
  readonly report: (event: ReadingEvent) => void;
}

/** Creates a coordinator, which serves the RPCs `write items`, `read items` and `recover`. */
export type MakeDynamoCoordinator = (env: Env, config: CoordinatorConfig) => object;

/** The names that a coordinator may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'coordinator:after-ledger',
  'coordinator:after-one-prepare',
  'coordinator:decided',
  'coordinator:after-one-commit',
];
