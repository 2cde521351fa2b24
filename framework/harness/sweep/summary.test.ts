import { describe, expect, test } from 'vitest';
import type { Latencies, Latency } from '../../definitions/define/latency.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import type { Verdict } from '../../definitions/define/verdict.ts';
import { exitCodeOf, exitCodeOfVerdict, worstExitCode } from '../../definitions/judge/exit-code.ts';
import { median } from './summary.ts';
import { summarise } from './tally.ts';
import { demand } from '../../definitions/judge/demands.ts';

function resultOf(change: Partial<RunResult> = {}): RunResult {
  return {
    format: 1,
    scenario: 'adhoc',
    seed: '1',
    verdict: 'pass',
    expected: 'pass',
    digest: '00000000000000aa',
    events: 100,
    simMs: 1.5,
    wallMs: 3,
    operations: 10,
    messages: 20,
    calls: 20,
    bytes: 900,
    latency: {},
    activity: {},
    probes: {},
    repro: '',
    ...change,
  };
}

const failure = (signature: string, events: number, seed = '1'): RunResult =>
  resultOf({ verdict: 'violation', signature, events, seed });

test.each<[string, Partial<RunResult>]>([
  ['a new result', { messages: undefined, sent: 35, replies: 15 }],
  ['a stored result', { messages: 20, sent: 35 }],
])('a summary of %s counts replies, but atLeast does not', (_what, counts) => {
  const results = Array.from({ length: 30 }, () => resultOf(counts));
  const summaryFor = (messages: number): ReturnType<typeof summarise> =>
    summarise('adhoc', results, [], false, { messages });

  expect(summaryFor(20)).toMatchObject({ sent: 35, tooLow: [] });
  expect(summaryFor(20).activity.map(({ name }) => name)).not.toContain('messages');
  expect(summaryFor(21).tooLow).toEqual([expect.stringContaining('"messages" stayed below 21')]);
});

describe('exit codes', () => {
  test.each([
    [[0, 0], 0],
    [[0, 2], 2],
    [[2, 1], 1],
    [[1, 3, 2], 3],
    [[3, 70, 1], 70],
    [[70, 130, 0], 130],
    [[], 0],
  ])('the most severe of %j is %i', (codes, worst) => {
    expect(worstExitCode(codes)).toBe(worst);
    expect(worstExitCode(codes.toReversed())).toBe(worst);
  });

  test.each<[Verdict, number]>([
    ['violation', 1],
    ['crash', 1],
    ['unknown', 2],
    ['vacuous', 2],
    ['nondeterministic', 3],
    ['pass', 1],
  ])('an unexpected verdict of %s gives %i', (verdict, code) => {
    expect(exitCodeOfVerdict(verdict)).toBe(code);
  });

  test('any expected verdict gives 0', () => {
    expect(exitCodeOf(resultOf())).toBe(0);
    expect(exitCodeOf(resultOf({ verdict: 'violation', expected: 'violation' }))).toBe(0);
    expect(exitCodeOf(resultOf({ expected: 'violation' }))).toBe(1);
  });
});

describe('the summary of a sweep', () => {
  test.for<[string, number, string, string]>([
    ['one statement with two messages', 1, 'ann a.ts:1 a.ts:5', 'bob a.ts:1 a.ts:5'],
    ['one error with two callers', 1, 'full a.ts:1 a.ts:5', 'full a.ts:1 a.ts:6'],
    ['two errors of a helper', 2, 'full a.ts:1 a.ts:5', 'stale a.ts:1 a.ts:6'],
    ['two errors of nested helpers', 2, 'full a.ts:1 a.ts:2 a.ts:5', 'stale a.ts:1 a.ts:2 a.ts:6'],
    ['two wrong calls', 2, 'x <faultlab>/sim/a.ts:1 a.ts:5', 'x <faultlab>/sim/a.ts:1 a.ts:6'],
    ['two errors of a library', 2, 'full node:a:1 a.ts:5', 'stale node:a:2 a.ts:5'],
    ['one statement in two tests', 1, 'ann a.ts:1 node:a:1 b.ts:5', 'bob a.ts:1 node:a:1 b.ts:6'],
  ])('counts %s as %i', ([, count, ...errors]) => {
    const results = errors.map((error) => {
      const [signature, ...places] = error.split(' ');
      const stack = places.map((place) => `    at f (${place}:1)`).join('\n');
      return resultOf({ verdict: 'crash', signature, stack });
    });

    expect(summarise('s', results, [], false).groups).toHaveLength(count);
  });

  test('names the faults that had no effect in any run', () => {
    const results = [['a', 'b'], ['b', 'c'], ['b']].map((idleFaults) => resultOf({ idleFaults }));
    const killed = resultOf({ digest: '', verdict: 'crash' });

    expect(summarise('s', [...results, killed], [], false).idleFaults).toEqual(['b']);
    expect(summarise('s', [...results, resultOf()], [], false).idleFaults).toBeUndefined();
  });

  test('activity: medians and totals of everything that was counted', () => {
    const results = [
      resultOf({ operations: 1, activity: { crashes: 4, lost: 0 } }),
      resultOf({ operations: 9, activity: { crashes: 0 } }),
      resultOf({ operations: 2, activity: { crashes: 2, late: 6 } }),
    ];
    const { activity } = summarise('adhoc', results, [], false);
    const of = (name: string): unknown => activity.find((row) => row.name === name);

    expect(of('operations')).toEqual({ name: 'operations', median: 2, total: 12 });
    expect(of('crashes')).toEqual({ name: 'crashes', median: 2, total: 6 });
    expect(of('late')).toEqual({ name: 'late', median: 0, total: 6 });
  });

  test('medians of latencies leave out runs without the operation', () => {
    const of = (count: number, ms: number): Latency => {
      return { count, p50: ms, p90: ms, p99: ms, max: ms };
    };
    const runs: Latencies[] = [
      { put: of(3, 9) },
      { get: of(2, 7), put: of(1, 5) },
      {},
      { put: of(2, 6) },
    ];
    const results = runs.map((latency: Latencies) => resultOf({ latency }));

    expect(summarise('adhoc', results, [], false).latency).toEqual({
      get: of(2, 7),
      put: of(2, 6),
    });
  });

  test.each([
    [[], 0],
    [[5], 5],
    [[1, 9], 1],
    [[9, 1, 5], 5],
  ])('the median of %j is %i', (values, middle) => {
    expect(median(values)).toBe(middle);
  });

  test('classifies probes as hit, not yet hit, or never hit', () => {
    const results = [resultOf(), resultOf({ probes: { a: 3 } }), resultOf()];
    const probes = [
      { name: 'a', within: 2 },
      { name: 'b', within: 4 },
      { name: 'c', within: 3 },
    ];
    const summary = summarise('adhoc', results, probes, false);

    expect(summary.probes.map(({ status, seeds }) => [status, seeds])).toEqual([
      ['hit', 1],
      ['not yet', 0],
      ['never', 0],
    ]);
    expect(summary).toMatchObject({ verdict: 'vacuous', exitCode: 2, failures: 0 });
    expect(summarise('adhoc', results, probes.slice(0, 2), false).verdict).toBe('pass');
  });

  test('only the runs whose plan can hit a probe count against it', () => {
    const results = [resultOf({ awaited: [] }), resultOf({ awaited: ['a'] }), resultOf()];
    const status = (within: number): unknown =>
      summarise('adhoc', results, [{ name: 'a', within }], false).probes[0]?.status;

    expect([status(2), status(3)]).toEqual(['never', 'not yet']);
  });

  test('a sweep without runs is vacuous', () => {
    expect(summarise('adhoc', [], [], false)).toMatchObject({ verdict: 'vacuous', exitCode: 2 });
  });

  test('failures of one check are one group, shown by its smallest run', () => {
    const results = [
      failure('a', 50, '1'),
      failure('b', 10, '2'),
      resultOf({ seed: '3' }),
      failure('a', 30, '4'),
      failure('c', 5, '5'),
    ].map((result) => ({ ...result, check: result.signature }));
    const { groups, failures, verdict, exitCode } = summarise('adhoc', results, [], false);

    expect(
      groups.map(({ signature, count, smallest }) => [signature, count, smallest.seed]),
    ).toEqual([
      ['a', 2, '4'],
      ['c', 1, '5'],
      ['b', 1, '2'],
    ]);
    expect({ failures, verdict, exitCode }).toEqual({
      failures: 4,
      verdict: 'violation',
      exitCode: 1,
    });
  });

  test('a violation comes first, even if more runs are undecided', () => {
    const undecided = { ...failure('a', 5, '1'), verdict: 'unknown' } as const;
    const results = [undecided, failure('a', 50, '2'), { ...undecided, seed: '3' }];
    const { groups } = summarise('adhoc', results, [], false);

    expect(groups.map(({ count, smallest }) => [count, smallest.seed])).toEqual([
      [1, '2'],
      [2, '1'],
    ]);
  });

  test('names the calls of added handlers only if all runs pass', () => {
    const results = [0, 2].map((txn) => resultOf({ handlers: { txn, scan: 0 } }));

    expect(summarise('s', results, [], false).handlers).toEqual({ txn: 2, scan: 0 });
    expect(summarise('s', [...results, failure('a', 5, '3')], [], false).handlers).toBeUndefined();
  });

  test('an expected violation is not a failure', () => {
    const wanted = { verdict: 'violation', expected: 'violation' } as const;
    const summary = summarise('adhoc', [resultOf(wanted)], [], false);

    expect(summary).toMatchObject({ failures: 0, groups: [], exitCode: 0 });
  });

  test('the verdict of the sweep is the worst verdict of its runs', () => {
    const worst = (...verdicts: Verdict[]): Verdict =>
      summarise(
        'adhoc',
        verdicts.map((verdict) => resultOf({ verdict })),
        [],
        false,
      ).verdict;

    expect(worst('pass', 'violation', 'unknown')).toBe('violation');
    expect(worst('violation', 'crash')).toBe('crash');
    expect(worst('unknown', 'pass')).toBe('unknown');
    expect(worst('crash', 'nondeterministic')).toBe('nondeterministic');
    expect(worst('pass', 'pass')).toBe('pass');
  });

  test('the digest covers all runs in order', () => {
    const a = resultOf({ digest: 'aaaaaaaaaaaaaaaa' });
    const b = resultOf({ digest: 'bbbbbbbbbbbbbbbb' });
    const digest = (...results: RunResult[]): string =>
      summarise('adhoc', results, [], false).digest;

    expect(digest(a, b)).toBe(digest(a, b));
    expect(new Set([digest(a, b), digest(b, a), digest(a), digest(a, a)]).size).toBe(4);
    expect(digest(a)).toMatch(/^[0-9a-f]{16}$/);
  });

  test('an interrupted sweep says so, and exits with 130', () => {
    expect(summarise('adhoc', [failure('a', 1)], [], true)).toMatchObject({
      isInterrupted: true,
      exitCode: 130,
      seeds: 1,
    });
  });

  test('simulated times add up without rounding errors', () => {
    const results = [resultOf({ simMs: 4.727 }), resultOf({ simMs: 6.143 })];

    expect(summarise('adhoc', results, [], false).simMs).toBe(10.87);
  });
});

describe('minimum medians', () => {
  const runs = (count: number, operations: number): RunResult[] =>
    Array.from({ length: count }, (_, i) => resultOf({ seed: String(i), operations }));

  test('make a sweep vacuous in which too little happened', () => {
    const summary = summarise('s', runs(20, 9), [], false, { operations: 10 });
    expect(summary.tooLow).toEqual([
      '[unreached] in 20 of 20 runs, "operations" stayed below 10; make the runs do more, or ' +
        "lower atLeast. If this is intended, set allow: ['unreached'], or pass --allow unreached",
    ]);
    expect(summary).toMatchObject({ verdict: 'vacuous', exitCode: 2 });
  });

  test.each([
    [6, 20, 'pass'],
    [6, 100, 'vacuous'],
  ])('allow for chance: if %i of %i runs had enough, the verdict is %s', (enough, all, verdict) => {
    const results = [...runs(all - enough, 9), ...runs(enough, 10)];
    expect(summarise('s', results, [], false, { operations: 10 }).verdict).toBe(verdict);
  });

  test('are inclusive, and do not apply to small sweeps', () => {
    expect(summarise('s', runs(20, 10), [], false, { operations: 10 }).verdict).toBe('pass');
    expect(summarise('s', runs(19, 9), [], false, { operations: 10 }).verdict).toBe('pass');
  });

  test('fail for a counter that was never reported', () => {
    const summary = summarise('s', runs(20, 9), [], false, { 'under faults': 1 });
    expect(summary.tooLow).toEqual([expect.stringContaining('"under faults" stayed below 1')]);
  });
});

describe('what a sweep did not test', () => {
  const of = (...changes: Partial<RunResult>[]): ReturnType<typeof summarise> =>
    summarise('adhoc', changes.map(resultOf), [], false);
  const idle = { demands: demand('operation', 'set', 'no operation ran') };
  const busy = { demands: demand('operation', 'set') };

  test('makes it vacuous only if no run proves anything', () => {
    expect([of(idle, idle), of(idle, busy), of(busy, idle)].map(({ verdict }) => verdict)).toEqual([
      'vacuous',
      'pass',
      'pass',
    ]);
  });

  test('is not hidden by a failure, and neither are warnings', () => {
    const gaps = { unchecked: ['order'], warnings: ['a node threw'] };
    expect(of(gaps, { verdict: 'crash' }, gaps)).toMatchObject({
      unchecked: ['order'],
      warning: { text: 'a node threw', seeds: 2 },
    });
  });

  test('includes a failure that the scenario expects, which is a violation', () => {
    expect(of({ expected: 'violation' }).verdict).toBe('violation');
  });

  test('may still be tested by the seeds that an interruption has left out', () => {
    const results = Array.from({ length: 50 }, () => resultOf({ ...idle, isFaultless: true }));
    expect(summarise('adhoc', results, [], true)).toMatchObject({ tooLow: [], isFaultless: true });
  });

  test('counts a counter as 0 in the runs that lack it', () => {
    const { activity } = of({ activity: { elections: 4 } }, {}, {});
    expect(activity).toContainEqual({ name: 'elections', median: 0, total: 4 });
    const mostly = of({ activity: { elections: 4 } }, { activity: { elections: 4 } }, {});
    expect(mostly.activity).toContainEqual({ name: 'elections', median: 4, total: 8 });
  });
});
