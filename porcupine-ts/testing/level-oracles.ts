/**
 * Brute-force checkers for the consistency and isolation levels. They apply the definitions by
 * trying every order, and share no code with the real checkers, so they suit only tiny histories.
 */
import type { Operation } from '../history/operation.ts';
import type {
  AnyIsolationLevel,
  TransactionOperation,
} from '../levels/transactions/isolation-level.ts';
import { type AnyModel, ILLEGAL } from '../model/model.ts';

type AnyOperation = Operation<unknown, unknown>;

/**
 * Returns true if `accepts` is true for some order of the items that respects `isBefore`.
 * @param isPrefixClosed - true if `accepts` rejects every extension of an order that it rejects
 */
function someOrder<T>(
  items: readonly T[],
  isBefore: (a: T, b: T) => boolean,
  accepts: (order: readonly T[]) => boolean,
  isPrefixClosed = false,
  prefix: readonly T[] = [],
): boolean {
  if (isPrefixClosed && items.length > 1 && !accepts(prefix)) return false;
  if (items.length === 0) return accepts(prefix);
  return items.some((next) => {
    const rest = items.filter((each) => each !== next);
    return (
      !rest.some((each) => isBefore(each, next)) &&
      someOrder(rest, isBefore, accepts, isPrefixClosed, [...prefix, next])
    );
  });
}

/**
 * Returns one copy of the history for each subset of its pending operations. Each copy has all
 * completed operations and only that subset of the pending ones.
 */
function completions<T extends AnyOperation>(history: readonly T[]): T[][] {
  return history.reduce<T[][]>(
    (all, each) => [
      ...all.map((some) => [...some, each]),
      ...(each.return === undefined ? all : []),
    ],
    [[]],
  );
}

const isEarlier = (a: AnyOperation, b: AnyOperation): boolean => (a.return ?? Infinity) < b.call;
const isEarlierInSession = (a: AnyOperation, b: AnyOperation): boolean =>
  a.clientId === b.clientId && a.return !== undefined && a.call < b.call;

/** Returns true if one order that respects each client's order is legal in the model. */
export function isSequential(model: AnyModel, history: readonly AnyOperation[]): boolean {
  const isLegal = (order: readonly AnyOperation[]): boolean => {
    const states = new Map<unknown, unknown>();
    return order.every(({ input, output }) => {
      const key = model.partitionKey?.(input);
      const after = model.step(states.get(key) ?? model.init(), input, output);
      states.set(key, after);
      return after !== ILLEGAL;
    });
  };
  return completions(history).some((some) => someOrder(some, isEarlierInSession, isLegal, true));
}

/** An operation with the unique values that it read and wrote. */
export interface ReadWrite extends AnyOperation {
  readonly key: string;
  /** The list that was read, or a register's value as a list of at most one element. */
  readonly reads?: readonly unknown[] | undefined;
  readonly writes?: unknown;
}

/**
 * Returns true if each read equals the effect of the writes in its causal past, applied in an order
 * that respects causality.
 *
 * @param isConvergent - true for causal+, where all reads must use the same order
 */
export function isCausal(
  history: readonly ReadWrite[],
  isList: boolean,
  isConvergent: boolean,
): boolean {
  return completions(history).some((operations) => {
    const pastOf = new Map(operations.map((each) => [each, new Set<ReadWrite>()]));
    for (const [b, past] of pastOf) {
      for (const a of operations) {
        const isRead = a.key === b.key && b.reads?.includes(a.writes) === true;
        if (isRead || isEarlierInSession(a, b)) past.add(a);
      }
    }
    // Iterating over a set also visits the items that are added meanwhile, which closes it.
    for (const past of pastOf.values()) {
      for (const a of past) for (const each of pastOf.get(a)!) past.add(each);
    }
    const isBefore = (a: ReadWrite, b: ReadWrite): boolean => pastOf.get(b)!.has(a);
    if (operations.some((each) => isBefore(each, each))) return false;
    const explains = (order: readonly ReadWrite[], read: ReadWrite): boolean => {
      const visible = order.filter((each) => each.key === read.key && isBefore(each, read));
      const values = visible.map(({ writes }) => writes);
      return JSON.stringify(isList ? values : values.slice(-1)) === JSON.stringify(read.reads);
    };
    const writes = operations.filter((each) => each.writes !== undefined);
    const reads = operations.filter((each) => each.reads !== undefined);
    return isConvergent
      ? someOrder(writes, isBefore, (order) => reads.every((read) => explains(order, read)))
      : reads.every((read) => {
          const visible = writes.filter((each) => each.key === read.key && isBefore(each, read));
          return someOrder(visible, isBefore, (order) => explains(order, read));
        });
  });
}

/** The content of each key as a list. A register is a list of at most one element. */
type Snapshot = ReadonlyMap<unknown, readonly unknown[]>;

/**
 * Returns true if the transactions have a commit order in which every read returns a state that the
 * given isolation level allows.
 */
export function isIsolated(
  history: readonly TransactionOperation[],
  level: AnyIsolationLevel,
): boolean {
  const isStrong = /^str(?:ict|ong)-/.test(level);
  const isBefore = level.includes('session')
    ? isEarlierInSession
    : isStrong
      ? isEarlier
      : () => false;
  if (level.endsWith('read-uncommitted')) {
    const committed = history.filter((each) => each.return !== undefined);
    return someOrder(committed, isBefore, (order) => explainsDirtyReads(history, order));
  }
  const isLegal = (order: readonly TransactionOperation[]): boolean => {
    const states: Snapshot[] = [new Map()];
    return order.every((transaction, place) => {
      const latest = states[place]!;
      states.push(execute(transaction, latest).after);
      if (level.endsWith('serializable') || level === 'repeatable-read')
        return execute(transaction, latest).isRight.every(Boolean);
      const results = states
        .slice(0, place + 1)
        .map((state) => ({ state, ...execute(transaction, state) }));
      const steps = transaction.input.value;
      const isCurrent = (state: Snapshot, key: unknown): boolean =>
        state.get(key) === latest.get(key);
      if (level.endsWith('snapshot-isolation')) {
        const oldest = order.findLastIndex((each) => isBefore(each, transaction)) + 1;
        return results
          .slice(oldest)
          .some(
            ({ state, isRight }) =>
              isRight.every(Boolean) &&
              steps.every(([f, key]) => f === 'r' || isCurrent(state, key)),
          );
      }
      // Under read committed, each read may see a different committed state, but an append always
      // extends the latest state of its list.
      return steps.every(([, key], step) => {
        const hasAppended = steps
          .slice(0, step)
          .some(([f, each]) => f === 'append' && each === key);
        return results.some(
          ({ state, isRight }) => isRight[step]! && (!hasAppended || isCurrent(state, key)),
        );
      });
    });
  };
  return completions(history).some((some) => someOrder(some, isBefore, isLegal, true));
}

/**
 * Returns true if every value that was read was written, and if the committed elements of every
 * list that was read are a prefix of the list that the committed transactions build in this order.
 */
function explainsDirtyReads(
  history: readonly TransactionOperation[],
  order: readonly TransactionOperation[],
): boolean {
  const writtenBy = (transactions: readonly TransactionOperation[], key: unknown): unknown[] =>
    transactions
      .flatMap(({ input }) => input.value)
      .filter(([f, each]) => f !== 'r' && each === key)
      .map(([, , value]) => value);
  return order
    .flatMap(({ output }) => output!.value)
    .every(([f, key, value]) => {
      if (f !== 'r' || value === null) return true;
      const [written, final] = [writtenBy(history, key), writtenBy(order, key)];
      if (!Array.isArray(value)) return written.includes(value);
      const committed = value.filter((each) => final.includes(each) || !written.includes(each));
      return committed.every((each, place) => each === final[place]);
    });
}

/**
 * Runs a transaction against a database state. For each of its reads and writes, reports whether
 * the recorded result is the one that this state produces.
 */
function execute(
  { input, output }: TransactionOperation,
  state: Snapshot,
): { after: Snapshot; isRight: boolean[] } {
  const after = new Map(state);
  const isRight = (output ?? input).value.map(([f, key, value]) => {
    const stored = after.get(key) ?? [];
    if (f !== 'r') after.set(key, f === 'w' ? [value] : [...stored, value]);
    if (f !== 'r' || output === undefined) return true;
    return JSON.stringify(stored) === JSON.stringify([value ?? []].flat());
  });
  return { after, isRight };
}
