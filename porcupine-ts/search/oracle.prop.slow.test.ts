import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { PartResult, Violation } from '../check-result.ts';
import { replay } from '../certify.ts';
import { checkOperations } from '../check.ts';
import { ModelError } from '../model/model-error.ts';
import type { Model } from '../model/model.ts';
import type { RegisterInput, RegisterOutput } from '../models/register.ts';
import { isPending, type Operation } from '../history/operation.ts';
import { partitionHistory } from '../history/partition.ts';
import { buildTimeline } from '../history/timeline.ts';
import { closedLoop } from '../testing/closed-loop.ts';
import { everyModel, workloadOf } from '../testing/every-workload.ts';
import { isLinearizable } from '../testing/oracle.ts';
import { randomSource, type RandomSource } from '../testing/random-source.ts';
import * as workloads from '../testing/workloads.ts';
import type { FaultyWorkload } from '../testing/workloads.ts';
import { MemoryBudget } from './memory-budget.ts';
import { PartitionSearch } from './partition-search.ts';

const histories = 5 * (fc.readConfigureGlobal().numRuns ?? 100);
/** Minimum number of legal histories, and of illegal ones, for a meaningful comparison. */
const eachVerdictMin = histories / 7;

const varieties: readonly workloads.Variety[] = [
  { keys: 1, values: 2 },
  { keys: 2, values: 3 },
];

/**
 * Generates a legal history of up to 7 completed operations, and usually mutates it by changing a
 * result, moving a return, making timestamps equal, or changing an owner.
 */
function suspiciousHistory<S, I, O>(
  workload: FaultyWorkload<S, I, O>,
  random: RandomSource,
): Operation<I, O>[] {
  const legal = closedLoop(
    workload,
    {
      operations: 3 + random.below(5),
      clients: 1 + random.below(4),
      pendingPercent: [10, 20, 50][random.below(3)]!,
    },
    random,
  );
  const coarse = random.chance(30) ? 4 : 1;
  const wrong = random.chance(85) ? random.below(legal.length) : -1;
  return legal.map((operation, index) => {
    const call = Math.floor(operation.call / coarse);
    // Give each operation its own client, so that moving a timestamp keeps the history well formed.
    const base = { ...operation, clientId: index, call };
    if (operation.return === undefined) return base;
    const end = Math.floor(operation.return / coarse);
    if (index !== wrong) return { ...base, return: end };
    const early = random.chance(50) ? call : end;
    const input = workload.confuse?.(random, operation.input) ?? operation.input;
    return { ...base, input, return: early, output: workload.guess(random, input) };
  });
}

/**
 * Returns true if `order` respects real time: no operation in it was called after the return of an
 * operation that comes later in `order`, or of one that was left out (`left`).
 */
function respectsRealTime(
  order: readonly Operation<unknown, unknown>[],
  left: readonly Operation<unknown, unknown>[] = [],
): boolean {
  return order.every(({ call }, place) =>
    [...order.slice(place + 1), ...left].every((later) => (later.return ?? Infinity) >= call),
  );
}

/**
 * Asserts that each partition's order is legal, respects real time, and has every completed
 * operation.
 */
function expectWitness<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  linearization: readonly (readonly number[])[],
): void {
  const placed = linearization.flat();
  expect(new Set(placed).size).toBe(placed.length);
  expect(history.every((each, index) => isPending(each) || placed.includes(index))).toBe(true);
  for (const order of linearization) {
    const operations = order.map((index) => history[index]!);
    replay(model, operations, [...operations.keys()]);
    expect(respectsRealTime(operations)).toBe(true);
  }
}

/**
 * Asserts that the violation blames the right operation. The operations that had returned by the
 * blamed operation's return must have no linearization. Without the blamed operation they must have
 * one, unless the model defines `deadStates`. In both cases, a linearization may also use
 * operations that were still in progress, with their results.
 */
function expectFirstBreak<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  { operation, partition, attempt }: Violation<I, O>,
): void {
  const { prefix, candidates } = attempt!;
  const placed = prefix.map((index) => history[index]!);
  replay(model, placed, [...placed.keys()]);
  expect(placed).not.toContain(operation);
  for (const candidate of candidates) {
    const next = [...placed, history[candidate]!];
    expect(() => replay(model, next, [...next.keys()])).toThrow(ModelError);
  }
  const instant = operation.return!;
  const part = history.filter(({ input }) => model.partitionKey?.(input) === partition);
  // Check whether another operation returned at the same timestamp as the blamed one. If so, the
  // checker may process those returns in either order.
  const isAlone = part.filter(({ return: end }) => end === instant).length === 1;
  const until = (last: number): Operation<I, O>[] =>
    part
      .filter(({ call }) => call <= instant)
      .map((each) => ((each.return ?? Infinity) <= last ? each : { ...each, return: undefined }));
  expect(isLinearizable(model, until(instant))).toBe(false);
  if (model.deadStates !== undefined) return;
  expect(part.every((each) => !(each.return! < instant) || placed.includes(each))).toBe(true);
  if (isAlone) expect(isLinearizable(model, until(instant - 0.5))).toBe(true);
}

/** Asserts that the partial linearizations are legal, distinct, and respect real time. */
function expectPartialLinearizations<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  { verdict, operations, partialLinearizations }: PartResult<I, O>,
): void {
  expect(new Set(partialLinearizations.map(String)).size).toBe(partialLinearizations.length);
  for (const order of partialLinearizations) {
    replay(model, history, order);
    const left = operations
      .filter((index) => !order.includes(index))
      .map((index) => history[index]!);
    expect(
      respectsRealTime(
        order.map((index) => history[index]!),
        left,
      ),
    ).toBe(true);
    if (verdict === 'ok') expect(left.every(isPending)).toBe(true);
    // Each partial linearization must be the longest one that contains some operation.
    const isLongestOf = (index: number): boolean =>
      partialLinearizations.find((other) => other.includes(index)) === order;
    expect(order.length === 0 || order.some(isLongestOf)).toBe(true);
  }
  expect(partialLinearizations.length).toBeLessThanOrEqual(operations.length);
}

/**
 * Runs the search on each partition. The optimization that skips operations with equal input and
 * output is enabled from the first step, instead of only in long searches.
 */
function searchClasses<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
): 'ok' | 'illegal' {
  const parts = partitionHistory(model, history, buildTimeline(history));
  const outcomes = parts.map((part) =>
    new PartitionSearch(model, part, new MemoryBudget(), { stepsUnclassified: 0 }).advance(
      Infinity,
    ),
  );
  return outcomes.every((outcome) => outcome === 'ok') ? 'ok' : 'illegal';
}

async function agreement<S, I, O>(
  create: (variety: workloads.Variety) => FaultyWorkload<S, I, O>,
): Promise<void> {
  const counts = { ok: 0, illegal: 0, unknown: 0 };
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 2 ** 31 }), fc.constantFrom(...varieties), (seed, v) => {
      const { model, ...workload } = create(v);
      const history = suspiciousHistory({ model, ...workload }, randomSource(seed));
      const expected = isLinearizable(model, history) ? 'ok' : 'illegal';
      const verbose = seed % 4 === 0;
      const result = checkOperations(model, history, { algorithm: 'search', verbose });
      const { verdict, linearization, violation } = result;
      counts[verdict]++;
      expect(verdict).toBe(expected);
      expect(searchClasses(model, history)).toBe(expected);
      if (linearization !== undefined) expectWitness(model, history, linearization);
      if (violation !== undefined) expectFirstBreak(model, history, violation);
      for (const part of result.parts ?? []) expectPartialLinearizations(model, history, part);
      if (model.deadStates === undefined) return;
      const { deadStates: _, ...blind } = model;
      const unaided = checkOperations(blind, history, { algorithm: 'search' });
      expect(unaided.verdict).toBe(expected);
      if (unaided.violation !== undefined) expectFirstBreak(blind, history, unaided.violation);
    }),
    { numRuns: histories, seed: 1 },
  );
  expect(counts.unknown).toBe(0);
  expect(counts.ok).toBeGreaterThan(eachVerdictMin);
  expect(counts.illegal).toBeGreaterThan(eachVerdictMin);
}

test('operations that occupy slots but have no effect do not change a verdict', async () => {
  const workload = workloads.register({ keys: 1, values: 2 });
  const idle = (count: number, call: number): Operation<RegisterInput, RegisterOutput>[] =>
    Array.from({ length: count }, (_, index) => ({
      clientId: `idle ${call} ${index}`,
      call,
      input: { op: 'read', key: 'k0' },
    }));
  await fc.assert(
    fc.property(
      fc.integer({ min: 0, max: 2 ** 31 }),
      fc.constantFrom(28, 31, 60, 64, 92),
      fc.nat(20),
      (seed, count, call) => {
        const history = suspiciousHistory(workload, randomSource(seed));
        const { verdict } = checkOperations(workload.model, [...history, ...idle(count, call)]);
        expect(verdict).toBe(isLinearizable(workload.model, history) ? 'ok' : 'illegal');
      },
    ),
    { seed: 1 },
  );
});

describe('the search agrees with the definition of linearizability', () => {
  test.each(Object.keys(everyModel))('%s', (name) => agreement((v) => workloadOf(name, v)));
});
