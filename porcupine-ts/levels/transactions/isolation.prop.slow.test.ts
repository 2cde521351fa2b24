import { describe, expect, test } from 'vitest';
import {
  listAppendModel,
  type MicroOperation,
  rwRegisterModel,
} from '../../models/transactions.ts';
import { isIsolated } from '../../testing/level-oracles.ts';
import { type RandomSource, randomSource } from '../../testing/random-source.ts';
import { drawTransactions } from '../../testing/weak-histories.ts';
import { checkTransactions } from './check-transactions.ts';
import {
  allIsolationLevels,
  implies,
  isolationLevels,
  type TransactionOperation,
} from './isolation-level.ts';

const isDeep = process.env['FAULTLAB_DEEP'] === '1';
const HISTORIES = isDeep ? 10_000 : 2000;

/** Draws up to five transactions, and sometimes replaces a few results with arbitrary ones. */
function drawHistory(random: RandomSource, write: 'w' | 'append'): TransactionOperation[] {
  const size = {
    operations: 2 + random.below(4),
    clients: 3,
    keys: 2 + random.below(2),
    pending: 10,
  };
  const flaws = {
    lag: random.below(4),
    detectsConflicts: random.chance(70),
    skew: random.below(2) * 30,
  };
  const history = drawTransactions(random, write, size, flaws);
  const written = history.flatMap(({ input }) => input.value).filter(([f]) => f !== 'r');
  const noise = random.chance(30) ? 20 : 0;
  return mapSteps(
    history,
    (step) => {
      if (step[0] !== 'r' || !random.chance(noise)) return step;
      const values = written
        .filter(([, key]) => key === step[1] && random.chance(50))
        .map(([, , value]) => value as number);
      if (random.chance(30)) values.reverse();
      return ['r', step[1], write === 'w' ? (values[0] ?? null) : values];
    },
    (step) => step,
  );
}

function mapSteps(
  history: readonly TransactionOperation[],
  mapResult: (step: MicroOperation) => MicroOperation,
  mapCall: (step: MicroOperation) => MicroOperation = mapResult,
): TransactionOperation[] {
  return history.map((each) => ({
    ...each,
    input: { op: 'txn', value: each.input.value.map(mapCall) },
    output: each.output && { value: each.output.value.map(mapResult) },
  }));
}

describe.each([
  [listAppendModel, 'append'],
  [rwRegisterModel, 'w'],
] as const)('$name', (model, write) => {
  test('every isolation level agrees with brute force, and each violation has evidence', () => {
    const counts = new Map<string, number>();
    for (let seed = 0; seed < HISTORIES; seed++) {
      const history = drawHistory(randomSource(seed), write);
      const { verdicts, level, anomalies } = checkTransactions(model, history);
      const expected = isolationLevels.map((each) => [
        each,
        isIsolated(history, each) ? 'ok' : 'illegal',
      ]);
      expect(verdicts, `seed ${seed}`).toEqual(Object.fromEntries(expected));
      const weakestViolated = isolationLevels.findLast((each) => verdicts[each] === 'illegal');
      expect(anomalies[0]?.level, `seed ${seed}`).toBe(weakestViolated);
      for (const { cycle } of anomalies) {
        expect(cycle.map(({ from }) => from)).toEqual(
          cycle.map((_, place) => cycle.at(place - 1)!.to),
        );
      }
      counts.set(level, (counts.get(level) ?? 0) + 1);
    }
    for (const level of [...isolationLevels, 'none'])
      expect(counts.get(level), `${level} histories`).toBeGreaterThan(HISTORIES / 200);
  });

  test('the levels that are examined on request agree with brute force', () => {
    const others = allIsolationLevels.filter((each) => !isolationLevels.includes(each as never));
    const seen = new Set<string>();
    for (let seed = 0; seed < HISTORIES; seed++) {
      const history = drawHistory(randomSource(seed), write);
      for (const level of isDeep ? others : [others[seed % others.length]!]) {
        const { verdict, anomalies } = checkTransactions(model, history, { level });
        const expected = isIsolated(history, level) ? 'ok' : 'illegal';
        expect(verdict, `seed ${seed}, ${level}`).toBe(expected);
        seen.add(`${level} ${verdict}`);
        if (verdict === 'ok') continue;
        const { cycle, level: violated } = anomalies[0]!;
        expect(implies(level, violated), `seed ${seed}, ${level}`).toBe(true);
        expect(cycle.map(({ from }) => from)).toEqual(
          cycle.map((_, place) => cycle.at(place - 1)!.to),
        );
      }
    }
    // The generator writes every value that it reads, so registers never violate read uncommitted.
    expect(seen.size).toBe(2 * others.length - (write === 'w' ? 3 : 0));
  });

  test('with repeated values, a verdict is either right or unknown', () => {
    const shrink = (value: unknown): unknown =>
      Array.isArray(value) ? value.map(shrink) : value === null ? null : (value as number) % 3;
    let unknown = 0;
    for (let seed = 0; seed < HISTORIES / 4; seed++) {
      const history = mapSteps(
        drawHistory(randomSource(seed), write),
        ([f, key, value]) => [f, key, shrink(value)] as MicroOperation,
      );
      const { verdicts, duplicates } = checkTransactions(model, history);
      expect(verdicts['strict-serializable'], `seed ${seed}`).not.toBe('unknown');
      for (const level of isolationLevels) {
        if (verdicts[level] === 'unknown') unknown += Math.sign(duplicates.length) || NaN;
        else
          expect(verdicts[level] === 'ok', `seed ${seed}, ${level}`).toBe(
            isIsolated(history, level),
          );
      }
    }
    expect(unknown).toBeGreaterThan(0);
  });
});
