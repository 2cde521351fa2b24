/** Describes bank transactions as reads and writes of registers, so that anomalies can be named. */
import type { MicroOperation } from '../../../porcupine-ts/index.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';

/** The fields of a bank transaction that are needed to derive its reads and writes. */
interface Input {
  readonly steps: readonly { key: string; add?: number | undefined; set?: number | undefined }[];
}
interface Output {
  readonly values: readonly (number | null)[];
}

/**
 * The maximum number of possible balances to track per key. If a key has more, all of its reads are
 * omitted.
 */
const MAX_BALANCES = 10_000;

/**
 * Returns the reads and writes of each transaction. If a client did not learn the balance that a
 * step read, the balance that the step wrote is unknown too. Such a write is omitted, together with
 * every read of a balance that it may have produced.
 */
export function bankSteps(lines: readonly HistoryLine[], firstBalance: number): MicroOperation[][] {
  /** For each key, the amounts that transactions added to it without learning its balance. */
  const unknownChanges = new Map<string, number[]>();
  const transactions = lines.map(({ input, output }) => {
    const steps: MicroOperation[] = [];
    const balances = new Map<string, number>();
    const changes = new Map<string, number>();
    for (const [place, { key, add, set }] of (input as Input).steps.entries()) {
      const read = (output as Output | undefined)?.values[place] ?? undefined;
      // Omit the read if this transaction has already added to the key without learning its
      // balance. Such a read reveals nothing about other transactions.
      if (read !== undefined && !changes.has(key)) steps.push(['r', key, read]);
      const before = read ?? balances.get(key);
      const after = set ?? (before === undefined ? undefined : before + (add ?? 0));
      if (after !== undefined) balances.set(key, after);
      if (add === undefined && set === undefined && !changes.has(key)) continue;
      if (after === undefined) changes.set(key, (changes.get(key) ?? 0) + (add ?? 0));
      else {
        changes.delete(key);
        steps.push(['w', key, after]);
      }
    }
    for (const [key, change] of changes)
      unknownChanges.set(key, [...(unknownChanges.get(key) ?? []), change]);
    return steps;
  });
  const all = transactions.flat();
  const doubtful = new Map<unknown, Set<number> | undefined>(
    Array.from(unknownChanges, ([key, changes]) => {
      const known = all.filter((step) => step[1] === key).map((step) => step[2] as number);
      return [key, reachableBalances([firstBalance, ...known], changes)];
    }),
  );
  const isReliable = ([f, key, value]: MicroOperation): boolean =>
    f !== 'r' || !doubtful.has(key) || doubtful.get(key)?.has(value as number) === false;
  return transactions.map((steps) => steps.filter(isReliable));
}

/**
 * Returns every balance that results from adding one or more of `changes` to a balance in `known`.
 * Returns undefined if there are more than {@link MAX_BALANCES}.
 */
function reachableBalances(
  known: readonly number[],
  changes: readonly number[],
): Set<number> | undefined {
  const reachable = new Set<number>();
  for (const change of changes) {
    for (const balance of [...known, ...reachable]) reachable.add(balance + change);
    if (reachable.size > MAX_BALANCES) return undefined;
  }
  return reachable;
}
