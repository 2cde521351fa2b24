import type { Operation } from '../../history/operation.ts';
import type { TransactionInput, TransactionOutput } from '../../models/transactions.ts';
import type { Anomaly } from '../level-result.ts';

/** The isolation levels, from the strongest to the weakest. */
export const isolationLevels = [
  'strict-serializable',
  'serializable',
  'snapshot-isolation',
  'read-committed',
] as const;

/**
 * An isolation level, as defined by Adya (1999). Each one implies those below it.
 * - `strict-serializable`: a serial order explains all reads, and it agrees with real time.
 * - `serializable`: a serial order explains all reads. It may reorder a client's transactions.
 * - `snapshot-isolation`: each transaction reads from one snapshot, which may be old, and no other
 *   transaction writes one of the keys that it writes between that snapshot and its commit.
 * - `read-committed`: each read returns a committed state, and there is one order of commits.
 */
export type IsolationLevel = (typeof isolationLevels)[number];

export type TransactionAnomaly = Anomaly<IsolationLevel>;

/** A transaction as an operation of a history. */
export type TransactionOperation = Operation<TransactionInput, TransactionOutput>;
