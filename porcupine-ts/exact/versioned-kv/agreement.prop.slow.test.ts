import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkOperations } from '../../check.ts';
import type { Violation } from '../../check-result.ts';
import { versionedKvLabModel } from '../../models/versioned-kv-lab.ts';
import type { VersionedKvInput, VersionedKvOperation, VersionedKvOutput } from './operation.ts';
import { versionedKvModel } from '../../models/versioned-kv.ts';
import type { LoopOptions } from '../../testing/closed-loop.ts';
import { isLinearizable } from '../../testing/oracle.ts';
import { randomSource } from '../../testing/random-source.ts';
import { harmedHistory } from '../../testing/versioned-kv-history.ts';

const models = { strict: versionedKvModel, lab: versionedKvLabModel };
/** Maximum history size for the brute-force oracle, which tries every order. */
const MAX_ORACLE_SIZE = 7;
/** The number of histories to compare. The deep tests raise it. */
const numRuns = 3 * (fc.readConfigureGlobal().numRuns ?? 100);

interface Comparison {
  readonly flavour: 'strict' | 'lab';
  readonly runs: number;
  readonly options: fc.Arbitrary<LoopOptions>;
  /** Step budget of the general search. Histories that it cannot decide are not compared. */
  readonly maxSteps: number;
}

/**
 * Asserts that the fast algorithm for versioned keys agrees with the general search on random
 * histories. Returns how often the fast algorithm gave each verdict.
 */
async function compare({ flavour, runs, options, maxSteps }: Comparison) {
  const model = models[flavour];
  const exact = { ok: 0, illegal: 0, unknown: 0 };
  const varieties = fc.record({
    flavour: fc.constant(flavour),
    keys: fc.constantFrom(1, 1, 2),
    // The `versioned-kv-lab` model infers the version that a get read from its value. Give that
    // model more distinct values, because a repeated value makes the version ambiguous.
    values: fc.constantFrom(...(flavour === 'strict' ? [2, 3, 50] : [3, 1000, 1e6])),
  });
  await fc.assert(
    fc.property(fc.nat(2 ** 31), options, varieties, (seed, loop, variety) => {
      const history = harmedHistory(variety, loop, randomSource(seed));
      // If the fast algorithm declines a history, the general search takes over and needs a limit.
      const { verdict, steps, violation } = checkOperations(model, history, { maxSteps });
      if (violation?.attempt === undefined && violation !== undefined) {
        expectRightPlace(violation, history);
      }
      const searched = checkOperations(model, history, { algorithm: 'search', maxSteps });
      if (searched.verdict === 'unknown') return;
      expect(verdict).toBe(searched.verdict);
      if (history.length <= MAX_ORACLE_SIZE) {
        expect(verdict).toBe(isLinearizable(model, history) ? 'ok' : 'illegal');
      }
      if (steps === 0) exact[verdict]++;
    }),
    { numRuns: runs, seed: 1 },
  );
  return exact;
}

/**
 * Asserts that a violation mentions only a few operations, that none is mentioned twice, and that
 * all of them are on the key that is not linearizable.
 */
function expectRightPlace(
  violation: Violation<VersionedKvInput, VersionedKvOutput>,
  history: readonly { readonly input: VersionedKvInput }[],
): void {
  const { index, operations, partition, reason, kind } = violation;
  expect(operations).toContain(index);
  expect(operations.length).toBeLessThanOrEqual(6);
  expect(new Set(operations).size).toBe(operations.length);
  for (const each of operations) expect(history[each]!.input.key).toBe(partition);
  expect(reason).toContain(`key "${partition}"`);
  expect(reason).not.toMatch(/undefined|NaN|null/);
  expect(kind).not.toMatch(/\d/);
}

const loops = (
  operations: [number, number],
  clients: [number, number],
): fc.Arbitrary<LoopOptions> =>
  fc.record({
    operations: fc.integer({ min: operations[0], max: operations[1] }),
    clients: fc.integer({ min: clients[0], max: clients[1] }),
    pendingPercent: fc.constantFrom(0, 0, 10, 30),
  });

describe.each(['strict', 'lab'] as const)('%s: the exact algorithm agrees', (flavour) => {
  test('with the definition and with the search on small histories', async () => {
    const options = loops([2, 7], [1, 5]);
    const runs = 10 * numRuns;
    const { ok, illegal } = await compare({ flavour, runs, options, maxSteps: Infinity });
    expect(ok).toBeGreaterThan(0.4 * runs);
    expect(illegal).toBeGreaterThan(0.14 * runs);
  });

  test('with the search on histories of a few versions', async () => {
    const options = loops([8, 40], [2, 8]);
    const { ok, illegal } = await compare({ flavour, runs: numRuns, options, maxSteps: 50_000 });
    expect(ok).toBeGreaterThan(0.3 * numRuns);
    expect(illegal).toBeGreaterThan(0.1 * numRuns);
  });

  test('with the search on histories of many clients, if the search finishes', async () => {
    const options = loops([200, 2000], [20, 50]).map((loop) => ({ ...loop, pendingPercent: 0 }));
    const runs = numRuns / 10;
    const { ok, illegal } = await compare({ flavour, runs, options, maxSteps: 10_000 });
    expect(ok).toBeGreaterThan(0.1 * runs);
    expect(illegal).toBeGreaterThan(0.025 * runs);
  });
});

/**
 * Returns a weaker history, in which only the operations at the indices `kept` have results. Other
 * puts become pending if they may have written, and all remaining operations are dropped.
 */
function relaxed(history: readonly VersionedKvOperation[], kept: readonly number[]) {
  return history.flatMap((operation, index) => {
    if (kept.includes(index)) return [operation];
    const { input, call, output } = operation;
    const wrote = input.op === 'put' && output?.err !== 'ErrVersion' && output?.err !== 'ErrNoKey';
    return wrote ? [{ clientId: `other ${index}`, call, input }] : [];
  });
}

test('the evidence alone is illegal, unless several puts may have written a version', () => {
  let proven = 0;
  for (let seed = 0; seed < 3000; seed++) {
    const options = { operations: 5 + (seed % 40), clients: 2 + (seed % 6) };
    const variety = { keys: 1, values: seed % 2 === 0 ? 3 : 50, flavour: 'strict' } as const;
    const history = harmedHistory(variety, options, randomSource(seed));
    const { violation } = checkOperations(versionedKvModel, history);
    if (violation === undefined) continue;
    const { reason, operations } = violation;
    const { verdict } = checkOperations(versionedKvModel, relaxed(history, operations));
    if (verdict === 'illegal') proven++;
    else expect(reason).toContain('may have written');
  }
  expect(proven).toBeGreaterThan(500);
});
