/**
 * @module The contract of FaRM. An implementation exports `makeFarmCoordinator`, which executes and
 *   commits transactions (§4). Faultlab provides the regions, the logs, reconfiguration, recovery
 * and the clients. `faultlab init farm FOLDER` writes a skeleton and a handout.
 */
import type { Env, LaterReply } from '../../sim/index.ts';
import type { Step } from '../parts/transaction.ts';

export type Outcome = 'COMMITTED' | 'ABORTED';

/** An application's request to the machine on which it runs. */
export interface TransactRequest {
  /** Counts the application's transactions from 0. A retransmission has the same number. */
  readonly number: number;
  readonly steps: readonly Step[];
}

/** The result of a one-sided read. */
export interface ObjectRead {
  readonly value: number;
  readonly version: number;
  readonly isLocked: boolean;
}

export interface Write {
  readonly key: string;
  /** The version that the transaction read. */
  readonly version: number;
  /** The new value. */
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
  /** False if an object was locked or had another version. The primary then locked nothing. */
  readonly isLocked: boolean;
}

/** The records that a coordinator writes (Table 1), each with its content. */
export interface CommitRecords {
  readonly LOCK: WriteRecord;
  readonly 'COMMIT-BACKUP': WriteRecord;
  readonly 'COMMIT-PRIMARY': TransactionAtRegion;
  readonly ABORT: TransactionAtRegion;
  readonly TRUNCATE: TransactionAtRegion;
}

/** Selects the receivers of a record from the replicas of a region. The first is the primary. */
export type SelectReplicas = (replicas: readonly string[]) => readonly string[];

export const primary: SelectReplicas = (replicas) => replicas.slice(0, 1);
export const backups: SelectReplicas = (replicas) => replicas.slice(1);
export const allReplicas: SelectReplicas = (replicas) => replicas;

/**
 * An event that a coordinator reports: it has notified the application of a commit, or abandoned an
 * attempt.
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
   * The machine's current configuration. It is committed once all members have stopped serving the
   * previous configuration (§5.2).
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
   * Appends one record per element of `contents` to the logs of some replicas of its region. Logs
   * are reliable and ordered.
   * @param onAcked called at once with `count` 0, and then after each hardware acknowledgement, as
   *   long as the configuration has not changed. `all` is the number of records written
   */
  write<Type extends keyof CommitRecords>(
    type: Type,
    contents: readonly CommitRecords[Type][],
    receivers: SelectReplicas,
    onAcked?: (count: number, all: number) => void,
  ): void;
}

/** The coordinator of the transactions of one machine's applications. */
export interface FarmCoordinator {
  /**
   * Executes a transaction, and retries until it commits. The reply has the value that each step
   * read. Return undefined for a request that is older than the client's latest one.
   */
  transact(
    request: TransactRequest,
    client: string,
  ): LaterReply<readonly number[]> | Promise<readonly number[] | undefined> | undefined;
  onLockReply(reply: LockReply): void;
  /** Called when the machine learns of a new configuration, which is not committed yet. */
  onNewConfiguration(): void;
  /** Called when the configuration has been committed, after {@link undecided}. */
  onConfigurationCommitted(): void;
  /** Returns one LOCK record of each attempt that has written LOCK, but not ABORT or TRUNCATE. */
  undecided(): readonly WriteRecord[];
  /** Called when recovery has decided and truncated an attempt, which may be another machine's. */
  onRecovered(tx: string, outcome: Outcome): void;
  /** Returns the IDs of the attempts that have not ended. It must not call `env`. */
  unfinished(): readonly string[];
}

/** Creates the coordinator of a machine. A machine that crashes never rejoins. */
export type MakeFarmCoordinator = (machine: FarmMachine) => FarmCoordinator;

/** The names that a coordinator may pass to `env.point`, so that scenarios can crash it there. */
export const coordinatorCrashPoints: readonly string[] = [
  'coordinator:after-lock',
  'coordinator:after-one-backup',
  'coordinator:after-one-primary',
];
