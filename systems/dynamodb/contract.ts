/**
 * @module The contract of DynamoDB's transactions. An implementation exports `makeDynamoPartition`
 *   and `makeDynamoCoordinator`, and `hasTimestampOrder = true` if a commit also gives its
 *   timestamp to the items that it checked. Faultlab provides the ledger, the replication of
 *   partitions and the clients. `faultlab init dynamodb FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';
import type { Found, PartitionRequest, Vote } from './messages.ts';

export type * from './messages.ts';

/** The nodes of a table. */
export interface Table {
  readonly coordinators: readonly string[];
  /** The node names of the replicas of the ledger, which stores the state of every transaction. */
  readonly ledger: readonly string[];
  /** For each partition, the node names of its replicas. */
  readonly partitions: readonly (readonly string[])[];
  /** Returns the index of the partition that stores a key. */
  partitionOf(key: string): number;
  /** The time after which a request without a reply is sent again, in ms. */
  readonly repeatMs: number;
}

/**
 * The time after which an unfinished transaction counts as stalled, in ms. Its coordinator may have
 * crashed, so another coordinator may resume the transaction (§3.5).
 */
export const STALLED_MS = 1000;

/** The timestamp and the log sequence number of a write. */
export interface Stamp {
  readonly ts: number;
  readonly lsn: number;
}

/** The part of a partition's state that it uses to detect late and duplicate requests. */
export interface PartitionSummary {
  /** The log sequence number: a count that grows with each request that changes the state. */
  readonly lsn: number;
  /** The items that exist, each with the timestamp and the `lsn` of its last write. */
  readonly items: Readonly<Record<string, Stamp & { readonly value: number }>>;
  /** The highest timestamp of any delete on this partition, and the `lsn` of the last delete. */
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
  /** Returns a map from each reserved key to the ID of the prepared transaction that holds it. */
  pending(): ReadonlyMap<string, string>;
  /**
   * Returns a summary of the current state. The returned object must not be modified afterwards. If
   * this optional method exists, Faultlab also checks that timestamps never decrease, and verifies
   * the serial order that the nodes report.
   */
  summary?(): PartitionSummary;
}

/** The settings with which a partition's state machine is created. */
export interface PartitionConfig {
  /** The default value of an item. Reads, conditions and updates use it if the item is missing. */
  readonly firstValue: number;
}

/** Creates an empty partition. After a crash, Faultlab creates a new one and calls `restore`. */
export type MakeDynamoPartition = (config: PartitionConfig) => DynamoPartition;

/**
 * The event that a coordinator reports between the two rounds of gets of a read transaction. The
 * checker serializes the read at that moment. `place` is an ID for the read, which the coordinator
 * chooses and which must be unique.
 */
export interface ReadingEvent {
  readonly type: 'reading';
  readonly place: string;
}

/** The table and the reporting callback with which a transaction coordinator is created. */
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
