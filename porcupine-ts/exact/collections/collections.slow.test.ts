import { describe, expect, test } from 'vitest';
import { checkOperations } from '../../check.ts';
import type { Operation } from '../../history/operation.ts';
import type { AnyModel } from '../../model/model.ts';
import { queueModel } from '../../models/queue.ts';
import { setModel } from '../../models/set.ts';
import { done, pending } from '../../testing/build-history.ts';
import { drawQueueHistory, drawSetHistory } from '../../testing/collection-histories.ts';
import { type RandomSource, randomSource } from '../../testing/random-source.ts';

type History = Operation<unknown, unknown>[];
type Step = readonly [input: object, output: object];

/** Builds a history in which client 1 runs the steps one after another. */
const inTurn = (...steps: Step[]): History =>
  steps.map(([input, output], index) => done(1, 2 * index, 2 * index + 1, input, output));

const enqueue = (value: number): Step => [{ op: 'enqueue', value }, {}];
const dequeue = (value: number | null): Step => [{ op: 'dequeue' }, { value }];
const add = (value: number): Step => [{ op: 'add', value }, {}];
const remove = (value: number): Step => [{ op: 'remove', value }, {}];
const read = (...values: number[]): Step => [{ op: 'read' }, { values }];

describe('a violation is explained without a search', () => {
  test.each<[AnyModel, History, string]>([
    [queueModel, inTurn(dequeue(1)), 'client 1 dequeued 1, which no client enqueued'],
    [queueModel, inTurn(enqueue(1), dequeue(1), dequeue(1)), 'but it was enqueued only once'],
    [queueModel, inTurn(dequeue(1), enqueue(1)), '(returned at 1) before client 1 enqueued 1'],
    [
      queueModel,
      inTurn(enqueue(1), dequeue(null)),
      'but the queue contained 1 during all that time',
    ],
    [queueModel, inTurn(enqueue(1), enqueue(2), dequeue(2)), 'and no dequeue returned 1'],
    [
      queueModel,
      inTurn(enqueue(1), enqueue(2), dequeue(2), dequeue(1)),
      '1 was dequeued only later (called at 6)',
    ],
    [setModel, inTurn(read(1)), 'client 1 found 1, which no client added'],
    [setModel, inTurn(add(1), read(1, 1)), 'client 1 found 1 twice in one read'],
    [setModel, inTurn(add(1), read()), 'did not find 1 (called at 2) after client 1 had added 1'],
    [setModel, inTurn(add(1), remove(1), read(1)), '(called at 2) after client 1 had added 1'],
    [setModel, [pending(2, 0, add(1)[0]), ...inTurn(read(1), read())], 'the last before the first'],
  ])('case %#', (model, history, reason) => {
    const { violation, steps } = checkOperations(model, history);
    expect(violation?.reason).toContain(reason);
    expect(steps).toBe(0);
  });
});

describe.each<
  [string, AnyModel, (random: RandomSource, operations: number, clients: number) => History]
>([
  [
    'queue',
    queueModel,
    (random, operations, clients) =>
      drawQueueHistory(random, { operations, clients, keys: 1, pending: 5 }),
  ],
  [
    'set',
    setModel,
    (random, operations, clients) =>
      drawSetHistory(random, { operations, clients, keys: 1, pending: 5 }, 4),
  ],
])('%s', (_name, model, draw) => {
  test('a long correct history with many clients passes without a search', () => {
    const history = draw(randomSource(1), 10_000, 50);
    expect(checkOperations(model, history, { maxSteps: 1 })).toMatchObject({
      verdict: 'ok',
      steps: 0,
    });
  });

  test('agrees with the general search if intervals are moved or results are lost', () => {
    const counts = { ok: 0, illegal: 0, unknown: 0, searched: 0 };
    for (let seed = 0; seed < 10_000; seed++) {
      const random = randomSource(seed);
      const history = draw(random, 4 + random.below(9), 1 + random.below(5)).map(
        (each, clientId) => {
          const { input, output } = each;
          const call = each.call + (random.chance(25) ? random.below(21) - 10 : 0);
          if (each.return === undefined) return { clientId, input, call };
          const end = call + (random.chance(70) ? each.return - each.call : 0);
          const isRemove = (input as { op: string }).op === 'remove';
          return done(clientId, call, end, input, isRemove && random.chance(40) ? {} : output);
        },
      );
      const { verdict, steps } = checkOperations(model, history);
      const expected = checkOperations(model, history, { algorithm: 'search' }).verdict;
      expect(verdict, `seed ${seed}`).toBe(expected);
      counts[steps === 0 ? verdict : 'searched']++;
    }
    expect(counts.illegal).toBeGreaterThan(1000);
    expect(counts.ok).toBeGreaterThan(1000);
    expect(counts.searched).toBeLessThan(500);
  });
});
