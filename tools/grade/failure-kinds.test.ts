import { expect, test } from 'vitest';
import type { GradedTest } from './grading.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { FailureKinds } from './failure-kinds.ts';

test('the shortest essential failure represents its kind, in any order of the runs', () => {
  const runs = [
    { scenario: 'chaos', events: 10 },
    { scenario: 'essential', events: 30 },
    { scenario: 'essential', events: 20 },
  ];

  for (const order of [runs, runs.toReversed()]) {
    const kinds = new FailureKinds(({ scenario }) => scenario === 'essential');
    for (const run of order) {
      const result = {
        ...run,
        seed: run.events,
        verdict: 'violation',
        expect: 'pass',
        signature: 'stale read',
      };
      kinds.add({ name: run.scenario } as GradedTest, result as unknown as RunResult, 'mine.ts');
    }

    expect(kinds.sorted()).toMatchObject([{ count: 3, smallest: { events: 20 } }]);
  }
});

test('the first failing test comes first, before shorter and more frequent failures', () => {
  const kinds = new FailureKinds(() => false);
  ['stuck', 'stuck', 'throws', 'throws', 'throws'].forEach((signature, i) => {
    const result = { signature, events: 100 - i, verdict: 'crash', expected: 'pass' } as RunResult;
    kinds.add({ name: `Test${i}` } as GradedTest, result, 'mine.ts');
  });
  expect(kinds.sorted().map(({ test: { name } }) => name)).toEqual(['Test0', 'Test2']);
});

test('the failures of one check are one kind, with the signature of its shortest run', () => {
  const kinds = new FailureKinds(() => false);
  ['stale read', 'lost write'].forEach((signature, i) => {
    const result = {
      seed: `${i}`,
      check: 'linearizable',
      signature,
      events: 100 - i,
      verdict: 'violation',
    };
    kinds.add({ name: 'chaos' } as GradedTest, result as RunResult, 'mine.ts');
  });
  expect(kinds.sorted()).toMatchObject([{ count: 2, signature: 'lost write' }]);
});

test('errors are grouped by the place where they were thrown', () => {
  const kinds = new FailureKinds(() => false);
  for (const [i, signature] of ['no term', 'no index', 'no index'].entries()) {
    const stack = `    at append (mine.ts:${i < 2 ? 10 : 20}:1)`;
    const result = {
      seed: `${i}`,
      signature,
      stack,
      verdict: 'crash',
      expected: 'pass',
    } as RunResult;
    kinds.add({ name: 'Test' } as GradedTest, result, 'mine.ts');
  }
  expect(kinds.sorted().map(({ count }) => count)).toEqual([2, 1]);
});

test('a seed that is repeated with fewer checks counts once', () => {
  const kinds = new FailureKinds(() => false);
  for (const seed of ['1', '2', '1'])
    kinds.add({ name: 'Test' } as GradedTest, { seed, verdict: 'crash' } as RunResult, 'mine.ts');

  expect(kinds.sorted()).toMatchObject([{ count: 2 }]);
});
