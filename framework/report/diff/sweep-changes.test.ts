import { expect, test } from 'vitest';
import type { RunResult } from '../../definitions/judge/result.ts';
import { ranges, sweepChanges, sweepChangesText } from './sweep-changes.ts';

const result = (seed: string, change: Partial<RunResult> = {}): RunResult =>
  ({
    seed,
    verdict: 'pass',
    expected: 'pass',
    digest: 'a',
    repro: `run ${seed}`,
    ...change,
  }) as RunResult;
const bad = { verdict: 'violation', check: 'c', signature: 'c: x' } as const;

test('changed outcomes are reported separately from changed executions', () => {
  const before = ['1', '2', '3', '4', '5'].map((seed) => result(seed));
  const after = [
    result('2'),
    result('3', { digest: 'b' }),
    result('4', { digest: 'b', ...bad }),
    result('5', { digest: 'b' }),
    result('6'),
  ];
  const changes = sweepChanges('a/b', before, after);

  expect(sweepChangesText(changes, 80)).toMatchInlineSnapshot(`
    "a/b  4 seeds compared, 1 identical
      1 with a different outcome: 4
        seed 4: pass -> violation (failed check: "c")
      2 with the same outcome but a different execution: 3, 5
      1 seed is only in the first sweep
      1 seed is only in the second sweep
      rerun    run 4"
  `);
  expect(sweepChanges('a/b', before, before)).toMatchObject({ same: 5, ends: [], ways: [] });
});

test('the same failure at another event is a changed execution', () => {
  const one = result('1', { ...bad, reason: 'at 5' });
  const other = result('1', { ...bad, reason: 'at 6' });

  expect(sweepChanges('a/b', [one], [other]).ways).toHaveLength(1);
});

test.each([
  [['1'], '1'],
  [['1', '2', '3'], '1..3'],
  [['9', '10', '12'], '9..10, 12'],
  [['x/1', 'x/2', 'y/3'], 'x/1..2, y/3'],
  [['a', 'b'], 'a, b'],
  [[], ''],
])('the seeds %j are %s', (seeds, text) => {
  expect(ranges(seeds)).toBe(text);
});

test('another message is the same outcome, and another kind is not', () => {
  const endsOf = (change: Partial<RunResult>): number =>
    sweepChanges('a/b', [result('1', bad)], [result('1', { ...bad, digest: 'b', ...change })]).ends
      .length;

  expect(endsOf({ signature: 'c: y' })).toBe(0);
  expect(endsOf({ signature: 'c: y', failureKind: 'y' })).toBe(1);
  // A sweep of 0.9.0 has the kind only in its signature.
  expect(endsOf({ failureKind: 'x' })).toBe(0);
});

test('two different crashes are told apart by their messages', () => {
  const [before, after] = ['lost', 'doubled'].map((reason) => [
    result('1', { verdict: 'crash', reason, signature: reason }),
  ]);
  expect(sweepChangesText(sweepChanges('a/b', before!, after!), 200)).toMatch(
    /: lost -> .*: doubled/,
  );
});
