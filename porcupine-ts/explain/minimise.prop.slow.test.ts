import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { Operation } from '../history/operation.ts';
import type { Model } from '../model/model.ts';
import { casRegisterModel, type CasRegisterInput } from '../models/cas-register.ts';
import { closedLoop, type LoopOptions } from '../testing/closed-loop.ts';
import { everyModel, workloadOf } from '../testing/every-workload.ts';
import { isLinearizable } from '../testing/oracle.ts';
import { randomSource } from '../testing/random-source.ts';
import * as workloads from '../testing/workloads.ts';
import type { FaultyWorkload } from '../testing/workloads.ts';
import { minimise, type MinimalHistory } from './minimise.ts';

const anySeed = fc.integer({ min: 0, max: 2 ** 31 });
const twoKeys = { keys: 2, values: 3 };

interface Planted<I, O> {
  readonly history: readonly Operation<I, O>[];
  /** Index of the one operation whose result was replaced. */
  readonly fault: number;
}

/** Generates a legal history and replaces one result. The history may still be legal. */
function planted<S, I, O>(
  workload: FaultyWorkload<S, I, O>,
  options: LoopOptions,
  seed: number,
): Planted<I, O> {
  const random = randomSource(seed);
  const legal = closedLoop(workload, options, random);
  const returned = [...legal.keys()].filter((index) => legal[index]!.return !== undefined);
  const fault = returned[random.below(returned.length)] ?? 0;
  const history = legal.map((operation, index) => {
    if (index !== fault || operation.return === undefined) return operation;
    const input = workload.confuse?.(random, operation.input) ?? operation.input;
    return { ...operation, input, output: workload.guess(random, input) };
  });
  return { history, fault };
}

/** Returns a copy of an operation without its return and result, which makes it pending. */
function relaxed<I, O>({ clientId, input, call }: Operation<I, O>): Operation<I, O> {
  return { clientId, input, call };
}

/**
 * Asserts by brute force that the reported results (the core) contradict each other, and no longer
 * do if any one of them is dropped.
 */
function expectMinimal<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  minimal: MinimalHistory<I, O>,
): void {
  const core = new Set(minimal.core);
  const keeping = (kept: ReadonlySet<number>): Operation<I, O>[] =>
    history.map((operation, index) => (kept.has(index) ? operation : relaxed(operation)));
  const { before, relaxed: others } = minimal;
  expect(minimal.history.length).toBe(core.size + others.length + before.length);
  expect(isLinearizable(model, minimal.history)).toBe(false);
  if (before.length > 0) {
    expectIndependent(model, history, minimal);
    return;
  }
  expect(isLinearizable(model, keeping(core))).toBe(false);
  for (const index of core) {
    const fewer = new Set(core);
    fewer.delete(index);
    expect(isLinearizable(model, keeping(fewer))).toBe(true);
  }
}

/**
 * Asserts that the reported operations contradict each other no matter which of the operations that
 * returned before them took effect.
 */
function expectIndependent<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  { core, before }: MinimalHistory<I, O>,
): void {
  const start = Math.min(...core.map((index) => history[index]!.call));
  for (let chosen = 0; chosen < 2 ** before.length; chosen++) {
    const some = history.flatMap((operation, index) => {
      if (core.includes(index)) return operation;
      const place = before.indexOf(index);
      if (place === -1) return relaxed(operation);
      expect(operation.return).toBeLessThanOrEqual(start);
      return ((chosen >> place) & 1) === 1 ? { ...operation, output: undefined } : [];
    });
    expect(isLinearizable(model, some)).toBe(false);
  }
}

async function minimalCores<S, I, O>(workload: FaultyWorkload<S, I, O>): Promise<void> {
  const { model } = workload;
  let illegal = 0;
  await fc.assert(
    fc.property(anySeed, (seed) => {
      const options = { operations: 6, clients: 3, pendingPercent: 10 };
      const { history, fault } = planted(workload, options, seed);
      const { violation } = checkOperations(model, history);
      if (violation === undefined) return;
      illegal++;
      const minimal = minimise(model, history, violation);
      expect(minimal.isMinimal).toBe(true);
      // The report must list the operation whose result was corrupted. Workloads with `confuse` are
      // exempt: they corrupt an input instead, which can cause a violation regardless of its
      // result.
      if (workload.confuse === undefined) expect(minimal.core).toContain(fault);
      expectMinimal(model, history, minimal);
      expect(minimise(model, history, violation)).toEqual(minimal);
    }),
    { seed: 1 },
  );
  expect(illegal).toBeGreaterThan(10);
}

describe('the reported operations are illegal, are minimal, and contain the planted error', () => {
  test.each(Object.keys(everyModel))('%s', (name) => minimalCores(workloadOf(name, twoKeys)));
});

test.each([
  ['is still running', 20],
  ['has returned', 2],
])('a write that %s can have enabled an earlier compare-and-set', (_, writeReturn) => {
  const at = (call: number, end: number, input: CasRegisterInput, output: object) => {
    return { clientId: call, call, return: end, input, output };
  };
  // The values repeat, so that the minimiser has to enumerate the earlier states.
  const history = [
    at(0, writeReturn, { op: 'write', value: 'a' }, {}),
    at(1, writeReturn, { op: 'write', value: 'a' }, {}),
    at(3, 4, { op: 'cas', from: 'a', to: 'b' }, { ok: false }),
    at(5, 6, { op: 'cas', from: 'a', to: 'b' }, { ok: false }),
    at(7, 8, { op: 'read' }, { value: 'b' }),
  ];
  const { violation } = checkOperations(casRegisterModel, history);

  expectMinimal(casRegisterModel, history, minimise(casRegisterModel, history, violation!));
});

test('hundreds of operations are reduced to the few that matter', async () => {
  const workload = workloads.versionedKv({ keys: 3, values: 1000 });
  const { model } = workload;
  const sizes: number[] = [];
  await fc.assert(
    fc.property(anySeed, (seed) => {
      const { history, fault } = planted(workload, { operations: 300, clients: 5 }, seed);
      const { violation } = checkOperations(model, history);
      if (violation === undefined) return;
      const { core } = minimise(model, history, violation);
      expect(core).toContain(fault);
      sizes.push(core.length);
    }),
    { numRuns: 30, seed: 1 },
  );
  expect(sizes.length).toBeGreaterThan(15);
  expect(sizes.toSorted((a, b) => a - b)[sizes.length >> 1]).toBeLessThanOrEqual(3);
});

test('an exhausted budget gives a larger contradiction that is marked as not minimal', () => {
  const workload = workloads.register({ keys: 1, values: 1000 });
  const legal = closedLoop(workload, { operations: 200, clients: 5 }, randomSource(1));
  const last = { clientId: 'last', call: 1e6, return: 1e6, input: { op: 'read', key: 'k0' } };
  const history = [...legal, { ...last, output: { value: 'never written' } } as (typeof legal)[0]];
  const { violation } = checkOperations(workload.model, history);
  const minimal = minimise(workload.model, history, violation!, { maxSteps: 150 });
  expect(minimal.isMinimal).toBe(false);
  expect(minimal.core).toContain(history.length - 1);
  expect(checkOperations(workload.model, minimal.history).verdict).toBe('illegal');
  expect(minimise(workload.model, history, violation!).core).toEqual([history.length - 1]);
});
