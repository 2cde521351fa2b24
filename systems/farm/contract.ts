/**
 * @module The contract of FaRM. An implementation exports `makeFarmCoordinator`, which executes
 *   and commits transactions (§4). Faultlab provides the regions, the logs, reconfiguration,
 *   recovery and the clients. `faultlab init farm FOLDER` writes a skeleton and a handout.
 */
import type { Env, LaterReply } from '../../sim/index.ts';
import type { Step } from '../parts/transaction.ts';

/** The final result of a FaRM transaction. */
export type Outcome = 'COMMITTED' | 'ABORTED';

/** An application's request to execute a transaction, sent to the machine on which it runs. */
export interface TransactRequest {
  /** The application's sequence number for this request, from 0. A retransmission reuses it. */
  readonly number: number;
  readonly steps: readonly Step[];
}

/** The state of an object, as returned by a one-sided RDMA read of its primary. */
export interface ObjectRead {
  readonly value: number;
  readonly version: number;
  readonly isLocked: boolean;
}

/** A transaction's write to one object, with the version that the transaction read. */
export interface Write {
  readonly key: string;
  /** The version that the object had when the transaction read it. */
  readonly version: number;
  /** The value to write to the object. */
  readonly value: number;
}

/** The content of COMMIT-PRIMARY, ABORT and TRUNCATE records. */
export interface TransactionAtRegion {
  /** Identifies one attempt of a transaction, uniquely among all machines. */
  readonly tx: string;
  readonly region: string;
}

/** The content of LOCK and COMMIT-BACKUP records: a transaction's writes in one region. */
export interface WriteRecord extends TransactionAtRegion {
  /** The name of the coordinator's machine. */
  readonly coordinator: string;
  /** All regions that the transaction writes. */
  readonly regions: readonly string[];
  readonly writes: readonly Write[];
}

/** A primary's reply to a LOCK record. */
export interface LockReply extends TransactionAtRegion {
  /**
   * True if the primary locked all objects of the LOCK record. False if it locked none, because an
   * object was already locked or its version had changed.
   */
  readonly isLocked: boolean;
}

/** Maps each type of log record that a coordinator writes (Table 1) to the record's content. */
export interface CommitRecords {
  readonly LOCK: WriteRecord;
  readonly 'COMMIT-BACKUP': WriteRecord;
  readonly 'COMMIT-PRIMARY': TransactionAtRegion;
  readonly ABORT: TransactionAtRegion;
  readonly TRUNCATE: TransactionAtRegion;
}

/** Given a region's replicas, with the primary first, returns those that receive a record. */
export type SelectReplicas = (replicas: readonly string[]) => readonly string[];

/** Selects only a region's primary to receive a record. */
export const primary: SelectReplicas = (replicas) => replicas.slice(0, 1);
/** Selects a region's backups, but not its primary, to receive a record. */
export const backups: SelectReplicas = (replicas) => replicas.slice(1);
/** Selects a region's primary and all of its backups to receive a record. */
export const allReplicas: SelectReplicas = (replicas) => replicas;

/**
 * Reports the outcome of one attempt of a transaction to the checks. A coordinator reports
 * `COMMITTED` when it replies to the application, and `ABORTED` when it abandons the attempt.
 */
export interface FarmEvent {
  readonly type: 'outcome';
  readonly tx: string;
  readonly outcome: Outcome;
}

/** The services of the machine on which a coordinator runs. */
export interface FarmMachine {
  readonly env: Env;
  /**
   * The machine's current configuration, whose number is `epoch`. `isCommitted` becomes true once
   * all members have stopped serving the previous configuration (§5.2).
   */
  readonly configuration: { readonly epoch: number; readonly isCommitted: boolean };
  /**
   * The machine's lease. `isHeld` is false if the other machines may have removed this machine from
   * the configuration.
   */
  readonly lease: { readonly isHeld: boolean };
  /** Reports an event to the checks. */
  readonly report: (event: FarmEvent) => void;
  /** Returns the name of the region that stores a key. */
  regionOf(key: string): string;
  /** Reads an object at its primary, and retries until it succeeds or `isOver` returns true. */
  read(key: string, done: (object: ObjectRead) => void, isOver: () => boolean): void;
  /**
   * Writes each element of `contents` as a log record to the replicas of its region that
   * `receivers` selects. Records are delivered reliably and in order.
   * @param onAcked called immediately with `count` 0, and then after each acknowledgement from a
   *   network card, as long as the configuration has not changed. `all` is the number of records
   *   written
   */
  write<Type extends keyof CommitRecords>(
    type: Type,
    contents: readonly CommitRecords[Type][],
    receivers: SelectReplicas,
    onAcked?: (count: number, all: number) => void,
  ): void;
}

/** The transaction coordinator of one machine. It serves the applications on that machine. */
export interface FarmCoordinator {
  /**
   * Executes a transaction, and retries until it commits. The reply lists the value that each step
   * read. Must return undefined if `request` is older than the client's latest request.
   */
  transact(
    request: TransactRequest,
    client: string,
  ): LaterReply<readonly number[]> | Promise<readonly number[] | undefined> | undefined;
  onLockReply(reply: LockReply): void;
  /** Called when the machine learns of a new configuration, which is not committed yet. */
  onNewConfiguration(): void;
  /**
   * Called when the new configuration has been committed, just after a call of {@link undecided}.
   */
  onConfigurationCommitted(): void;
  /**
   * Returns the attempts that recovery must decide: those that have written LOCK records, but no
   * ABORT or TRUNCATE records. Each attempt is represented by any one of its LOCK records.
   */
  undecided(): readonly WriteRecord[];
  /**
   * Called after recovery has decided the attempt `tx` and truncated its records. The attempt may
   * have been started by another machine's coordinator.
   */
  onRecovered(tx: string, outcome: Outcome): void;
  /**
   * Returns the IDs of the transaction attempts that are still in progress. The checks call this
   * method from outside the simulated machine, so it must not use `env`.
   */
  unfinished(): readonly string[];
}

/**
 * Creates the coordinator of a machine. A machine that rejoins gets a new one, which sees neither
 * the requests nor the transaction IDs of its predecessor.
 */
export type MakeFarmCoordinator = (machine: FarmMachine) => FarmCoordinator;

/** The names that a coordinator may pass to `env.point`, so that scenarios can crash it there. */
export const coordinatorCrashPoints: readonly string[] = [
  'coordinator:after-lock',
  'coordinator:after-one-backup',
  'coordinator:after-one-primary',
];
