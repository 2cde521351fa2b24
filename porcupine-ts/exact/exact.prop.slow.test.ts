/**
 * Compares the exact algorithms with the general search and, on small histories, with brute force.
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { Operation } from '../history/operation.ts';
import { closedLoop } from '../testing/closed-loop.ts';
import { distinct } from '../testing/distinct-values.ts';
import { everyModel, workloadOf } from '../testing/every-workload.ts';
import { isLinearizable, verdictOfOrders } from '../testing/oracle.ts';
import { randomSource, type RandomSource } from '../testing/random-source.ts';
import * as workloads from '../testing/workloads.ts';
import type { FaultyWorkload } from '../testing/workloads.ts';

const histories = 10 * fc.readConfigureGlobal().numRuns!;

/**
 * The minimum numbers of the 2,500 generated histories that must be illegal, and that must be
 * decided without a search. With fewer, agreement between the algorithms would prove little.
 */
interface MinimumCounts {
  readonly illegal: number;
  /**
   * The minimum number of histories that a model-specific algorithm must decide without a search.
   */
  readonly exact: number;
}

/**
 * Corrupts an operation's result. The replacement is another operation's result, a truncated
 * result, a random result, or an unknown result.
 */
function misreport<S, I extends { readonly op: string }, O>(
  workload: FaultyWorkload<S, I, O>,
  history: readonly Operation<I, O>[],
  { input, output }: Operation<I, O>,
  random: RandomSource,
): O | undefined {
  const kind = random.below(10);
  if (kind === 0) return undefined;
  if (kind === 1) return workload.guess(random, input);
  if (kind < 4) return cut(output, random);
  const others = history.filter((other) => other.input.op === input.op && other.output);
  return others.length === 0 ? output : others[random.below(others.length)]!.output;
}

/** Truncates the strings and lists in a result. */
function cut<O>(output: O, random: RandomSource): O {
  const fields = Object.entries(output as object).map(([name, value]: [string, unknown]) => {
    const keep = (length: number): number => random.below(length + 1);
    if (typeof value === 'string') return [name, value.slice(0, keep(value.length))];
    if (Array.isArray(value)) return [name, value.slice(0, keep(value.length))];
    return [name, value];
  });
  return Object.fromEntries(fields) as O;
}

/**
 * Generates a short linearizable history. In most cases it then corrupts the history, which may or
 * may not make it illegal.
 */
function suspiciousHistory<S, I extends { readonly op: string }, O>(
  workload: FaultyWorkload<S, I, O>,
  random: RandomSource,
): Operation<I, O>[] {
  const size = { operations: 3 + random.below(9), clients: 1 + random.below(5) };
  const legal = closedLoop(workload, { ...size, pendingPercent: 15 }, random);
  const coarse = random.chance(30) ? 4 : 1;
  const wrong = new Set(Array.from({ length: random.below(5) }, () => random.below(legal.length)));
  return legal.map((operation, index) => {
    const call = Math.floor(operation.call / coarse);
    // Give each operation its own client, so that moving a timestamp keeps the history well formed.
    const base = { ...operation, clientId: index, call };
    if (operation.return === undefined) return base;
    const end = Math.floor(operation.return / coarse);
    if (!wrong.has(index)) return { ...base, return: end };
    const output = misreport(workload, legal, operation, random);
    return { ...base, return: random.chance(30) ? call : end, output };
  });
}

async function agreement<S, I extends { readonly op: string }, O>(
  create: () => FaultyWorkload<S, I, O>,
  least: MinimumCounts,
): Promise<void> {
  const counts = { ok: 0, illegal: 0, unknown: 0, exact: 0 };
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 2 ** 31 }), (seed) => {
      const workload = create();
      const history = suspiciousHistory(workload, randomSource(seed));
      const exact = checkOperations(workload.model, history);
      counts[verdictOfOrders(exact)]++;
      if (exact.steps === 0) counts.exact++;
      const searched = checkOperations(workload.model, history, { algorithm: 'search' });
      expect(exact.verdict).toBe(searched.verdict);
      if (history.length <= 7) {
        expect(verdictOfOrders(exact)).toBe(
          isLinearizable(workload.model, history) ? 'ok' : 'illegal',
        );
      }
      if (exact.violation !== undefined) expectEvidence(workload, history, exact.violation);
    }),
    { numRuns: histories, seed: 1 },
  );
  expect(counts.unknown).toBe(0);
  expect(counts.illegal).toBeGreaterThan((least.illegal * histories) / 2500);
  expect(counts.exact).toBeGreaterThan((least.exact * histories) / 2500);
}

/**
 * Asserts that a violation's list of operations includes the operation that it blames, and that all
 * listed operations belong to the same partition, such as one key.
 */
function expectEvidence<S, I, O>(
  { model }: FaultyWorkload<S, I, O>,
  history: readonly Operation<I, O>[],
  violation: NonNullable<ReturnType<typeof checkOperations<S, I, O>>['violation']>,
): void {
  const { index, operations, partition, reason } = violation;
  expect(operations).toContain(index);
  expect(new Set(operations).size).toBe(operations.length);
  for (const each of operations) {
    expect(model.partitionKey?.(history[each]!.input)).toBe(partition);
  }
  expect(reason).not.toMatch(/undefined|NaN/);
}

const one = { keys: 1, values: 3 };
const two = { keys: 2, values: 3 };
const value = (nth: number): string => `v${nth}`;
/** Returns the n-th value to write. Some values are prefixes or concatenations of others. */
const overlapping = (nth: number): string =>
  ['a', 'b', 'ab', 'ba', 'c', 'cab', 'd'][nth] ?? `<${nth}>`;
const separate = (nth: number): string => `<${nth}>`;

/** The models whose algorithms decide most histories even if values are repeated. */
const MINIMUM_WITH_REPEATS: Readonly<Record<string, MinimumCounts>> = {
  'write-once-register': { illegal: 450, exact: 2499 },
  'cas-register': { illegal: 100, exact: 1500 },
  queue: { illegal: 100, exact: 1500 },
  set: { illegal: 100, exact: 1500 },
  log: { illegal: 500, exact: 2250 },
};

const withAlgorithm = Object.keys(everyModel).filter((name) => {
  const { decide, findOrder } = everyModel[name]!;
  return (decide ?? findOrder) !== undefined;
});

describe('the exact algorithms agree with the general search', () => {
  test.each(withAlgorithm)('%s, with repeated values', async (name) => {
    const least = MINIMUM_WITH_REPEATS[name] ?? { illegal: 100, exact: 100 };
    await agreement(() => workloadOf(name, one), least);
  });
  test('register', async () => {
    await agreement(() => distinct(workloads.register(two), value), { illegal: 400, exact: 2300 });
  });
  test('cas-register', async () => {
    await agreement(() => distinct(workloads.casRegister(one), value), {
      illegal: 300,
      exact: 1400,
    });
  });
  test('append, with distinguishable strings', async () => {
    await agreement(() => distinct(workloads.append(one), separate), { illegal: 500, exact: 2250 });
  });
  test('append, with overlapping strings', async () => {
    await agreement(() => distinct(workloads.append(one), overlapping), {
      illegal: 450,
      exact: 1700,
    });
  });
  test('append-list', async () => {
    await agreement(() => distinct(workloads.appendList(one), value), {
      illegal: 350,
      exact: 2200,
    });
  });
});
