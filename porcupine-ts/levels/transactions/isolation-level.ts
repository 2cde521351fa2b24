import type { Operation } from '../../history/operation.ts';
import type { TransactionInput, TransactionOutput } from '../../models/transactions.ts';
import type { Anomaly } from '../level-result.ts';

/** The isolation levels that every check examines, from the strongest to the weakest. */
export const isolationLevels = [
  'strict-serializable',
  'serializable',
  'snapshot-isolation',
  'read-committed',
] as const;

/** The rules for what a transaction may read, from the strongest to the weakest. */
const BASES = ['serializable', 'snapshot-isolation', 'read-committed', 'read-uncommitted'] as const;

/**
 * The definition of a level: a rule for reads, and optionally an order of the transactions that the
 * database must respect.
 */
export type LevelDefinition = readonly [
  base: (typeof BASES)[number],
  order?: 'session' | 'realtime',
];

const DEFINITIONS: Readonly<Record<AnyIsolationLevel, LevelDefinition>> = {
  'strict-serializable': ['serializable', 'realtime'],
  'strong-serializable': ['serializable', 'realtime'],
  'strong-session-serializable': ['serializable', 'session'],
  serializable: ['serializable'],
  'repeatable-read': ['serializable'],
  'strong-snapshot-isolation': ['snapshot-isolation', 'realtime'],
  'strong-session-snapshot-isolation': ['snapshot-isolation', 'session'],
  'snapshot-isolation': ['snapshot-isolation'],
  'strong-read-committed': ['read-committed', 'realtime'],
  'strong-session-read-committed': ['read-committed', 'session'],
  'read-committed': ['read-committed'],
  'strong-read-uncommitted': ['read-uncommitted', 'realtime'],
  'strong-session-read-uncommitted': ['read-uncommitted', 'session'],
  'read-uncommitted': ['read-uncommitted'],
};

/** All isolation levels that can be requested, by the names that Elle uses, strongest first. */
export const allIsolationLevels = Object.keys(DEFINITIONS) as readonly AnyIsolationLevel[];

/**
 * An isolation level, as defined by Adya (1999). Each one implies those below it.
 * - `strict-serializable`: a serial order explains all reads, and it agrees with real time.
 * - `serializable`: a serial order explains all reads. It may reorder a client's transactions.
 * - `snapshot-isolation`: each transaction reads from one snapshot, which may be old, and no other
 *   transaction writes one of the keys that it writes between that snapshot and its commit.
 * - `read-committed`: each read returns a committed state, and there is one order of commits.
 */
export type IsolationLevel = (typeof isolationLevels)[number];

/**
 * An {@link IsolationLevel}, or one of the levels that are examined only on request.
 * - `read-uncommitted`: reads may return any write, but committed writes have one order.
 * - `repeatable-read`: differs from `serializable` only for predicate reads, which these histories
 *   do not have.
 * - `strong-session-X`: X, and a transaction starts after its client's earlier ones have committed.
 * - `strong-X`: X, and a transaction starts after all that returned before its call have committed.
 */
export type AnyIsolationLevel =
  | IsolationLevel
  | 'repeatable-read'
  | `${'' | 'strong-' | 'strong-session-'}${LevelDefinition[0]}`;

export function definitionOf(level: AnyIsolationLevel): LevelDefinition {
  return DEFINITIONS[level];
}

/**
 * Returns true if every history that satisfies `stronger` also satisfies `weaker`. Real-time order
 * does not imply session order, because a client may call at the timestamp of its previous return.
 */
export function implies(stronger: AnyIsolationLevel, weaker: AnyIsolationLevel): boolean {
  const [[base, order], [weakerBase, weakerOrder]] = [DEFINITIONS[stronger], DEFINITIONS[weaker]];
  return BASES.indexOf(base) <= BASES.indexOf(weakerBase) && (weakerOrder ?? order) === order;
}

export type TransactionAnomaly = Anomaly<AnyIsolationLevel>;

/** A transaction as an operation of a history. */
export type TransactionOperation = Operation<TransactionInput, TransactionOutput>;
