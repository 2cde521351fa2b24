/** The messages between clients, coordinators, the ledger and partitions. */

/** An operation on one item. */
export interface Operation {
  readonly op: 'put' | 'update' | 'delete' | 'check';
  readonly key: string;
  /** The new value for `put`, or the amount to add for `update`. */
  readonly value?: number;
  /** The condition: the value that the item must have. Undefined if there is no condition. */
  readonly expected?: number;
}

/** The reason why a partition rejects a request. */
export type Refusal = 'condition failed' | 'conflict' | 'too late';
export type Vote = 'yes' | Refusal;

/** The result of reading one item. */
export interface Found {
  readonly key: string;
  readonly value: number;
  /** A log sequence number that changes whenever the item is written or deleted (§3.4). */
  readonly lsn: number;
  /** True if a prepared transaction includes the item. */
  readonly isPending: boolean;
}

/** A write transaction. A client that sends it again keeps the ID, also at another coordinator. */
export interface TransactionRequest {
  readonly id: string;
  readonly operations: readonly Operation[];
}
export type TransactionResult = 'committed' | Refusal;

/**
 * The result of a read transaction. `place` is the name that the coordinator gave this read in its
 * `reading` event, if it reported one.
 */
export type ReadResult =
  { readonly items: readonly Found[]; readonly place?: string | undefined } | 'conflict';

/** A transaction with its timestamp. A partition receives only its own operations. */
export interface PrepareRequest extends TransactionRequest {
  readonly ts: number;
}

/** A write outside any transaction. A client numbers its writes, and a retry keeps the number. */
export interface WriteRequest {
  readonly id: string;
  readonly client: string;
  readonly number: number;
  readonly operation: Operation;
}

/** A request to a partition. `op` is also the name of the RPC method. */
export type PartitionRequest =
  | ({ readonly op: 'prepare' } & PrepareRequest)
  | { readonly op: 'commit' | 'cancel'; readonly id: string }
  | ({ readonly op: 'write' } & WriteRequest)
  | { readonly op: 'get'; readonly keys: readonly string[] };

/** The decision on a transaction. */
export type Outcome = 'COMMITTING' | 'CANCELLING';

/** A transaction's record in the ledger (§3.3). */
export interface Entry extends PrepareRequest {
  readonly state: 'PREPARING' | Outcome;
  /** The reason for a cancellation. */
  readonly refusal?: Refusal | undefined;
  /** True once all partitions have acknowledged the decision. */
  readonly isCompleted: boolean;
}

/** A request to the ledger. */
export type LedgerRequest =
  /** Adds a transaction unless its ID is known. Returns its entry. */
  | { readonly op: 'begin'; readonly transaction: PrepareRequest }
  /** Records a decision unless there already is one. Returns the entry. */
  | {
      readonly op: 'decide';
      readonly id: string;
      readonly state: Outcome;
      readonly refusal: Refusal | undefined;
    }
  | { readonly op: 'complete'; readonly id: string }
  /** Returns the entry, or null if the ID is unknown. */
  | { readonly op: 'look'; readonly id: string }
  /** Returns the entries that are not completed and have a timestamp below `before`. */
  | { readonly op: 'open'; readonly before: number };
