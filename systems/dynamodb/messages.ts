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
/** A partition's reply to `prepare` or `write`: `yes`, or the reason for rejecting the request. */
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

/**
 * A request to run a write transaction. A client that resends the request uses the same ID, even if
 * it switches to another coordinator.
 */
export interface TransactionRequest {
  readonly id: string;
  readonly operations: readonly Operation[];
}
/** The result of a write transaction: `committed`, or the reason why it was rejected. */
export type TransactionResult = 'committed' | Refusal;

/**
 * The result of a read transaction. `place` is the ID that the coordinator gave this read in its
 * `ReadingEvent`. It is undefined if the coordinator reported no such event.
 */
export type ReadResult =
  | { readonly items: readonly Found[]; readonly place?: string | undefined }
  | 'conflict';

/**
 * A write transaction with its timestamp. When sent to a partition, it contains only the operations
 * on that partition's items.
 */
export interface PrepareRequest extends TransactionRequest {
  readonly ts: number;
}

/**
 * A write of one item outside any transaction. `number` is the client's sequence number for the
 * write, which stays the same if the request is resent.
 */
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

/** The decision to commit or cancel a transaction. */
export type Outcome = 'COMMITTING' | 'CANCELLING';

/** A transaction's record in the ledger (§3.5). */
export interface Entry extends PrepareRequest {
  readonly state: 'PREPARING' | Outcome;
  /** The reason for a cancellation. */
  readonly refusal?: Refusal | undefined;
  /** True once all partitions have acknowledged the decision. */
  readonly isCompleted: boolean;
}

/** A request to the ledger. */
export type LedgerRequest =
  /** Adds a transaction to the ledger, unless its ID is already there. Returns its ledger entry. */
  | { readonly op: 'begin'; readonly transaction: PrepareRequest }
  /**
   * Records the decision to commit or cancel, unless the transaction already has a decision.
   * Returns the transaction's ledger entry.
   */
  | {
      readonly op: 'decide';
      readonly id: string;
      readonly state: Outcome;
      readonly refusal: Refusal | undefined;
    }
  | { readonly op: 'complete'; readonly id: string }
  /** Returns a transaction's ledger entry, or null if the ID is unknown. */
  | { readonly op: 'look'; readonly id: string }
  /** Returns the entries that are not completed and have a timestamp below `before`. */
  | { readonly op: 'open'; readonly before: number };
