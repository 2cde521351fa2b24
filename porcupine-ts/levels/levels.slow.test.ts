/** Tests the names and evidence of anomalies. The property tests cover the verdicts. */
import { describe, expect, test } from 'vitest';
import { parseAnnotatedHistory } from '../formats/parse-history.ts';
import { appendListModel } from '../models/append-list.ts';
import { counterModel } from '../models/counter.ts';
import { startingFrom } from '../models/initial-state.ts';
import { registerModel } from '../models/register.ts';
import { listAppendModel, rwRegisterModel } from '../models/transactions.ts';
import { done } from '../testing/build-history.ts';
import { randomSource } from '../testing/random-source.ts';
import { drawLaggingRegisters, drawTransactions } from '../testing/weak-histories.ts';
import { checkConsistency } from './consistency/check-consistency.ts';
import type { LevelResult } from './level-result.ts';
import { checkTransactions } from './transactions/check-transactions.ts';

/** Parses operations like `a w x 1` (client a writes 1 to x) that run one after another. */
function registers(text: string): ReturnType<typeof drawLaggingRegisters> {
  return text.split(', ').map((words, index) => {
    const [client = '', f, key = '', digits] = words.split(' ');
    const value = digits === undefined ? null : Number(digits);
    return f === 'w'
      ? done(client, 2 * index, 2 * index + 1, { op: 'write', key, value: value! } as const, {})
      : done(client, 2 * index, 2 * index + 1, { op: 'read', key } as const, { value });
  });
}

describe('consistency levels', () => {
  test.each([
    ['a w x 1, b r x', 'sequential', undefined, undefined],
    ['a w x 1, b w y 1, a r y, b r x', 'causal+', 'single order', [0, 1, 2, 3]],
    ['a w x 1, b w x 2, a r x 2, b r x 1', 'causal', 'convergence', [0, 1, 2, 3]],
    ['a w x 1, a r x', 'none', 'read your writes', [0, 1]],
    ['a w x 1, b r x 1, b r x', 'none', 'monotonic reads', [0, 1, 2]],
    ['a w x 1, a w y 1, b r y 1, b r x', 'none', 'monotonic writes', [0, 1, 2, 3]],
    ['a w x 1, b r x 1, b w y 1, c r y 1, c r x', 'none', 'writes follow reads', [0, 1, 2, 3, 4]],
    [
      'a w x 1, a w y 1, b r y 1, b w z 1, c r z 1, c r x',
      'none',
      'causal order',
      [0, 1, 2, 3, 4, 5],
    ],
    ['a r x 1, a w x 1', 'none', 'read before written', [0, 1]],
    ['a r x 1', 'none', 'unwritten value', [0]],
  ])('%s is %s', (text, level, kind, operations) => {
    const result = checkConsistency(registerModel, registers(text));
    expect(result.level).toBe(level);
    expect(result.anomalies[0]?.kind).toBe(kind);
    expect(result.anomalies[0]?.operations.toSorted((a, b) => a - b)).toEqual(operations);
  });

  test('a list must keep the order of the appends of one client', () => {
    const history = [
      done('a', 0, 1, { op: 'append', value: 1 } as const, {}),
      done('a', 2, 3, { op: 'append', value: 2 } as const, {}),
      done('b', 4, 5, { op: 'read' } as const, { values: [2, 1] }),
    ];
    expect(checkConsistency(appendListModel, history).anomalies[0]?.kind).toBe('monotonic writes');
  });

  test('a value that was written twice leaves only the causal levels undecided', () => {
    const history = registers('a w x 1, b w y 1, a r y, b r x, c w z 7, d w z 7, c r z 7');
    expect(checkConsistency(registerModel, history, { level: 'causal' })).toMatchObject({
      verdict: 'unknown',
      reason: 'duplicates',
      verdicts: { sequential: 'illegal', causal: 'unknown' },
      duplicates: [{ operations: [4, 5], description: '7 to key "z"' }],
    });
  });

  test('an initial state precedes the operations of every client', () => {
    const history = startingFrom(registerModel, registers('a r x'), 5) as ReturnType<
      typeof registers
    >;
    expect(checkConsistency(registerModel, history).level).toBe('none');
  });

  test('a long history of lagging replicas is sequential, unless the step limit is reached', () => {
    const size = { operations: 5000, clients: 20, keys: 10, pending: 2 };
    const history = drawLaggingRegisters(randomSource(1), size, 100);
    expect(checkConsistency(registerModel, history).level).toBe('sequential');
    const limited = checkConsistency(registerModel, history, { level: 'sequential', maxSteps: 10 });
    expect(limited).toMatchObject({ verdict: 'unknown', reason: 'steps', level: 'causal+' });
  });

  test('an unsupported model is rejected', () => {
    expect(() => checkConsistency(counterModel, [])).toThrow('"counter" has no consistency levels');
  });
});

/** Checks transactions in Jepsen's notation that all overlap. A leading `!` marks a failed one. */
function checkOverlapping(...transactions: string[]): LevelResult {
  const model = transactions.some((each) => each.includes(':w'))
    ? rwRegisterModel
    : listAppendModel;
  const calls = transactions.map((each, id) => `${id} :invoke :txn [${each.replace('!', '')}]`);
  const ends = transactions.map(
    (each, id) => `${id} :${each.startsWith('!') ? 'fail' : 'ok'} :txn [${each.replace('!', '')}]`,
  );
  const { history, failed } = parseAnnotatedHistory(
    [...calls, ...ends].join('\n'),
    'jepsen',
    model,
  );
  return checkTransactions(model, history, { failed });
}

describe('isolation levels', () => {
  test.each([
    [
      'G0',
      'none',
      ['[:append 1 1] [:append 2 1]', '[:append 1 2] [:append 2 2]', '[:r 1 [1 2]] [:r 2 [2 1]]'],
    ],
    ['G1a', 'none', ['![:w 1 1]', '[:r 1 1]']],
    ['G1a', 'none', ['![:append 1 1]', '[:r 1 [1]]']],
    ['G1b', 'none', ['[:w 1 1] [:w 1 2]', '[:r 1 1]']],
    ['G1b', 'none', ['[:append 1 1] [:append 1 2]', '[:r 1 [1]]']],
    ['G1c', 'none', ['[:w 1 1] [:r 2 1]', '[:w 2 1] [:r 1 1]']],
    ['internal', 'none', ['[:w 1 1] [:r 1 nil]']],
    ['incompatible order', 'none', ['[:append 1 1]', '[:append 1 2]', '[:r 1 [1]]', '[:r 1 [2]]']],
    ['repeated element', 'none', ['[:append 1 1]', '[:r 1 [1 1]]']],
    ['lost update', 'read-committed', ['[:r 1 nil] [:w 1 1]', '[:r 1 nil] [:w 1 2]']],
    ['non-repeatable read', 'read-committed', ['[:w 1 1]', '[:r 1 nil] [:r 1 1]']],
    ['G-single', 'read-committed', ['[:append 1 1] [:append 2 1]', '[:r 1 nil] [:r 2 [1]]']],
    ['G-single', 'read-committed', ['[:w 1 1] [:w 2 1]', '[:w 1 2] [:w 2 2]', '[:r 1 1] [:r 2 2]']],
    [
      'G-nonadjacent',
      'read-committed',
      ['[:w 1 1]', '[:w 2 1]', '[:r 1 1] [:r 2 nil]', '[:r 1 nil] [:r 2 1]'],
    ],
    ['G2', 'snapshot-isolation', ['[:r 1 nil] [:w 2 1]', '[:r 2 nil] [:w 1 1]']],
  ])('%s leaves the level %s: %j', (kind, level, transactions) => {
    const result = checkOverlapping(...transactions);
    expect([result.anomalies[0]?.kind, result.level]).toEqual([kind, level]);
  });

  test('a value that was written twice is reported, and leaves the weaker levels undecided', () => {
    const result = checkOverlapping(
      '[:r 1 nil] [:w 2 1]',
      '[:r 2 nil] [:w 1 1]',
      '[:w 3 7]',
      '[:w 3 7]',
      '[:r 3 7]',
    );
    expect(result).toMatchObject({
      verdicts: { serializable: 'illegal', 'snapshot-isolation': 'unknown' },
      reason: 'duplicates',
      duplicates: [{ operations: [2, 3] }],
    });
  });

  test.each([
    [listAppendModel, 'append'],
    [rwRegisterModel, 'w'],
  ] as const)('long histories of $name get the level of their database', (model, write) => {
    const size = { operations: 2000, clients: 10, keys: 8, pending: 2 };
    const levelWith = (lag: number): string =>
      checkTransactions(
        model,
        drawTransactions(randomSource(1), write, size, { lag, detectsConflicts: true, skew: 0 }),
      ).level;
    expect([levelWith(0), levelWith(3)]).toEqual(['strict-serializable', 'snapshot-isolation']);
  });
});
