/**
 * @module The contract of Chardonnay. An implementation exports `makeRangeServer` and
 *   `makeChardonnayClient`, and `hasDryRun = true` if it reads keys from disk before it locks
 *   them. Faultlab provides the epoch service and the transaction store.
 *   `faultlab init chardonnay FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';
import type { LoggedLease } from '../parts/leader-lease.ts';
import type { Step } from '../parts/transaction.ts';

/** The layout and the timeouts of the database, which all nodes know. */
export interface Layout {
  /**
   * The nodes of the epoch service. To get the current epoch, call their RPC `ask` with
   * `{ op: 'read' }`.
   */
  readonly epochs: readonly string[];
  /** The nodes of the transaction store. Their RPC `ask` takes a {@link DecideRequest}. */
  readonly stores: readonly string[];
  /** The replicas of each range, by the range's name. */
  readonly ranges: Readonly<Record<string, readonly string[]>>;
  /** Returns the name of the range that stores a key. */
  readonly rangeOf: (key: string) => string;
  /** The length of a leader lease, in epochs. */
  readonly leaseEpochs: number;
  /** The time to read a key that is not cached, in ms. */
  readonly diskMs: number;
  /** The time after which a request without a reply should be sent again, in ms. */
  readonly repeatMs: number;
  /**
   * The time in ms after which a range assumes that a transaction's client has failed, and releases
   * the locks or tries to abort the transaction.
   */
  readonly giveUpMs: number;
}

/** The decision to commit or abort one attempt of a transaction. */
export type Decision = 'COMMITTED' | 'ABORTED';

/**
 * Proposes to commit or abort a transaction. The transaction store replies with the first decision
 * that was proposed for `tx`.
 */
export interface DecideRequest {
  /** Identifies one attempt of a transaction. */
  readonly tx: string;
  readonly decision: Decision;
}

/**
 * The event that a replica reports when it stores a new version of a key. Several replicas may
 * report the same version.
 */
export interface ChardonnayEvent {
  readonly type: 'written';
  readonly tx: string;
  readonly key: string;
  readonly epoch: number;
  readonly value: number;
}

/** The settings of a replica of a range. */
export interface RangeServerConfig extends Layout {
  /** The replicas of this server's range. */
  readonly replicas: readonly string[];
  /** The value of a key that has never been written. */
  readonly initialValue: number;
  /**
   * Reports a new version of a key to Faultlab's checks. Call it before sending any message that
   * reveals the version.
   */
  readonly report: (event: ChardonnayEvent) => void;
}

/**
 * The methods with which scenarios inspect a replica of a range. They are called from outside the
 * simulated node, so they must not use `env`.
 */
export interface RangeReplica {
  /** Returns the newest lease that this replica has applied. `until` is the lease's last epoch. */
  loggedLease(): LoggedLease;
  /** Returns true if this replica believes that it is the Raft leader. */
  isRaftLeader(): boolean;
  /** Returns the keys that are locked at this replica, if it holds the lease. */
  lockedKeys(): readonly string[];
}

/**
 * A transaction whose keys can depend on the values that it reads. It yields one step at a time,
 * and receives the balance before that step. It is deterministic, and may be run several times.
 */
export type Program = () => Generator<Step, void, number>;

/** A client, which coordinates the commit of its own transactions and runs one at a time. */
export interface DatabaseClient {
  /**
   * Executes the steps atomically, and retries until they commit.
   * @param done receives the value that each step read
   */
  transact(steps: readonly Step[], done: (values: readonly number[]) => void): void;
  /**
   * Executes a program atomically, and retries until it commits. Only the part
   * `general-transactions` needs this method.
   * @param done receives the value that each step read in the run that committed
   */
  runProgram?(program: Program, done: (values: readonly number[]) => void): void;
  /**
   * Reads the keys without locks, as of the end of the previous epoch.
   * @param done receives the value of each key, and the epoch of the snapshot
   */
  readSnapshot(
    keys: readonly string[],
    done: (values: readonly number[], epoch: number) => void,
  ): void;
}

/** Starts a replica. It is called when the node starts, and again after each crash. */
export type MakeRangeServer = (env: Env, config: RangeServerConfig) => RangeReplica;

/** Creates a client. It is called when the node starts, and again after each crash. */
export type MakeChardonnayClient = (env: Env, layout: Layout) => DatabaseClient;

/** The names that a replica may pass to `env.point`, so that scenarios can crash it there. */
export const rangeCrashPoints: readonly string[] = ['range:prepared'];

/** The names that a client may pass to `env.point`, so that scenarios can crash it there. */
export const clientCrashPoints: readonly string[] = [
  'client:locked',
  'client:epoch-read',
  'client:after-one-prepare',
  'client:decided',
];
