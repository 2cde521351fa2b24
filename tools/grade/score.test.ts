import { describe, expect, test } from 'vitest';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { SweepSummary } from '../../framework/harness/sweep/summary.ts';
import {
  exitCodeOfGrades,
  isOpen,
  officialScore,
  rowOf,
  statusOf,
  type Grade,
  type GradeRow,
} from './grade-rows.ts';
import type { GradedTest } from './grading.ts';
import {
  noRuns,
  tallyOf,
  type Outcome,
  type RanOutcome,
  type SeedTally,
  type Unrun,
} from './outcome.ts';
import { gradeOf, type GradeParts } from './score.ts';

const TEST: GradedTest = {
  name: 'T',
  scenario: 'log/chaos',
  part: 'log',
  component: 'log',
  isOfficial: true,
  set: [],
  weight: 1,
};
const PASS = { verdict: 'pass', ran: 2, passed: 2 } as const;
const FAIL = { verdict: 'violation', ran: 1, failed: ['1'] } as const;
const EXTRA = { isOfficial: false };
const LAB = { lab: 3 };
const GO = { ...LAB, ...EXTRA, unscored: 'observers' } as const;

const ran = (tally: Partial<SeedTally>, own: Partial<GradedTest> = {}): RanOutcome => ({
  kind: 'ran',
  test: { ...TEST, ...own },
  tally: { ...noRuns(2), ...tally },
});
const unrun = (why: Unrun, own: Partial<GradedTest> = {}): Outcome => ({
  ...why,
  test: { ...TEST, ...own },
  seeds: 2,
});
const passed = ran(PASS);
const failed = ran(FAIL);
const extra = ran(PASS, EXTRA);
const withEvents = ran({ ...PASS, checkedEvents: ['one leader'] }, EXTRA);
const uncompiled = unrun({ kind: 'notCompiled', errors: 'raft1 does not compile:\nx' });
const skipped = unrun({ kind: 'skipped', reason: 'slow' });

function graded(outcomes: readonly Outcome[], more: object = {}): Grade {
  const parts: GradeParts = {
    file: 'log.ts',
    outcomes,
    kinds: [],
    remarks: [],
    elapsedMs: 0,
    isInterrupted: false,
    isNondeterministic: false,
  };
  return gradeOf({ ...parts, ...more });
}

const outcomeOf = ({ score, verdict, exitCode }: Grade): string =>
  `${score} ${verdict} ${exitCode}`;

describe('the score, verdict and exit code of a grade', () => {
  const unsupported = { kind: 'unsupported', reason: 'cgo' } as const;
  const lacking = (isRequired: boolean): Outcome =>
    unrun({ kind: 'notImplemented' }, { missingExports: ['f'], isRequired });
  const bug = 'passed with a bug found';

  test.each<[string, Outcome, string, string]>([
    ['passes', passed, 'passed', '100 pass 0'],
    ['fails', failed, 'failed', '50 violation 1'],
    ['is unofficial and fails', ran(FAIL, EXTRA), 'found a bug', '50 violation 1'],
    ['is vacuous', ran({ ...PASS, verdict: 'vacuous' }), 'inconclusive', '50 vacuous 2'],
    ['is undecided', ran({ ...PASS, verdict: 'unknown' }), 'inconclusive', '50 unknown 2'],
    ['lacks a seed', ran({ ...PASS, ran: 1 }), 'passed', '50 pass 0'],
    ['earns nothing', ran(PASS, { unearned: 'it ran the reference' }), 'passed', '50 pass 0'],
    ['never started', ran({}), 'not run', '50 unknown 2'],
    ['was left out', skipped, 'not run', '100 pass 0'],
    ['is forfeited', unrun({ kind: 'forfeited', reason: '', cause: '' }), 'not run', '50 pass 0'],
    ['has no code', unrun({ kind: 'noCode' }), 'not run', '50 vacuous 2'],
    ['does not compile', uncompiled, 'not compiled', '50 crash 64'],
    ['is unsupported', unrun(unsupported), 'unsupported', '100 unknown 2'],
    ['is unofficial and unsupported', unrun(unsupported, EXTRA), 'unsupported', '100 pass 0'],
    ['lacks optional code', lacking(false), 'not implemented', '100 pass 0'],
    ['lacks required code', lacking(true), 'not implemented', '50 pass 0'],
    ['is required and fails', ran(FAIL, { isRequired: true }), 'failed', '50 violation 1'],
    ['fails a stricter check', { ...ran(PASS, LAB), stricter: failed.tally }, bug, '100 pass 1'],
    ['fails an observer', { ...ran(PASS, GO), stricter: failed.tally }, bug, '100 pass 1'],
    [
      'is not scored',
      { ...ran(FAIL, { ...GO, unscored: 'all' }), lacks: 'x' },
      'found a bug',
      '100 pass 1',
    ],
    ['reports correct events', withEvents, 'passed', '100 pass 0'],
    ['reports wrong events', { ...withEvents, stricter: failed.tally }, bug, '66 violation 1'],
    ['reports no events', ran({ ...PASS, checkedEvents: [] }, EXTRA), 'passed', '66 pass 0'],
    [
      'omits some events',
      ran({ ...withEvents.tally, unchecked: ['order'] }, EXTRA),
      'passed',
      '66 pass 0',
    ],
  ])('if one test passes and another %s', (_, other, status, outcome) => {
    expect(statusOf(rowOf('log.ts', other))).toBe(status);
    expect(outcomeOf(graded([passed, other]))).toBe(outcome);
  });

  const by = (...authors: string[]): object => ({
    authorship: authors.map((author) => ({ author })),
  });
  const three = [passed, passed, passed];

  test.each<[string, Outcome[], object, string]>([
    ['no test ran', [], {}, '0 vacuous 2'],
    ['it was interrupted', [passed], { isInterrupted: true }, '0 pass 130'],
    ['an option left out tests', [passed, failed], { limitedBy: '--bail' }, '0 violation 1'],
    ['a seed did not repeat', [uncompiled], { isNondeterministic: true }, '0 nondeterministic 1'],
    ['the code that compiles fails', [uncompiled, failed], {}, '0 crash 1'],
    ['its plan has a cap', [ran(PASS, { cap: { score: 30, reason: '' } })], {}, '30 pass 0'],
    ['an essential check fails', [...three, { ...failed, lacks: 'order' }], {}, '50 violation 1'],
    ['one is never reached', [...three, { ...failed, isUndecided: true }], {}, '50 violation 1'],
    ['another check fails', [...three, failed], {}, '75 violation 1'],
    ['it fails without faults', [...three, ran(FAIL, { isBaseline: true })], {}, '0 violation 1'],
    [
      'only some seeds fail without faults',
      [...three, ran({ ...FAIL, ran: 2, passed: 1 }, { isBaseline: true })],
      {},
      '75 violation 1',
    ],
    ['the baseline did not start', [...three, ran({}, { isBaseline: true })], {}, '75 unknown 2'],
    ['all code is imported', [ran(PASS, { unearned: 'imported' })], by('imported'), '0 vacuous 2'],
    ['imported code fails', [failed], by('imported'), '0 violation 1'],
    ["one layer is the user's", [passed], by('imported', 'user'), '100 pass 0'],
    ["a part of a layer is the user's", [passed], by('imported', 'mixed'), '100 pass 0'],
  ])('if %s', (_, rows, more, outcome) => {
    expect(outcomeOf(graded(rows, more))).toBe(outcome);
  });
});

test('each part, and the official tests, have their own share', () => {
  const grade = graded([passed, ran(FAIL, { part: 'snapshots' }), withEvents]);

  expect(grade.parts.map(({ part, counted, tests }) => `${part} ${counted}/${tests}`)).toEqual([
    'log 2/2',
    'snapshots 0/1',
    'events 1/1',
  ]);
  expect([grade, { ...grade, isInterrupted: true }, graded([extra])].map(officialScore)).toEqual([
    50,
    undefined,
    undefined,
  ]);
});

test('a grade lists its gaps', () => {
  const unearned = ['a', 'b', 'b'].map((reason) => ran(PASS, { unearned: reason }));
  const grade = graded([...unearned, skipped, uncompiled]);

  expect(grade).toMatchObject({
    unearned: [
      { reason: 'a', tests: 1 },
      { reason: 'b', tests: 2 },
    ],
    notRun: ['T'],
    courseFailures: ['raft1 does not compile'],
  });
  expect(grade.unchecked).toBeUndefined();
});

test('a row counts its runs, and only a passing run can have checked events', () => {
  const rowAfter = (...verdicts: string[]): GradeRow => {
    const results = verdicts.map((verdict) => ({ verdict, expected: 'pass' }) as RunResult);
    const failures = verdicts.filter((verdict) => verdict !== 'pass').length;
    const summary: Partial<SweepSummary> = {
      seeds: results.length,
      failures,
      probes: [],
      tooLow: [],
      unchecked: ['b (no event)'],
    };
    const own = { ...TEST, eventChecks: ['a', 'b'], isRequired: true, unearned: 'why' };
    const tally = tallyOf(own, 2, { results, summary: summary as SweepSummary });
    return rowOf('log.ts', { kind: 'ran', test: own, tally });
  };

  expect(rowAfter('pass', 'crash')).toMatchObject({
    passed: 1,
    checkedEvents: ['a'],
    unchecked: ['b (no event)'],
    isRequired: true,
    unearned: 'why',
  });
  expect(rowAfter('crash')).toMatchObject({ checkedEvents: [], remark: undefined });
  expect(
    [rowAfter(), rowAfter('pass'), rowAfter('pass', 'pass')].map(({ remark }) => remark),
  ).toEqual(['not run', 'only 1 of 2 seeds were run', undefined]);
  expect([rowAfter('pass'), rowAfter('crash'), rowAfter('pass', 'pass')].map(isOpen)).toEqual([
    true,
    false,
    false,
  ]);
});

test.each([
  [[0, 0], 0],
  [[0, 64], 64],
  [[64, 1], 1],
  [[1, 130], 130],
])('grades with the exit codes %j exit with %i', (codes, code) => {
  expect(exitCodeOfGrades(codes.map((exitCode) => ({ exitCode }) as Grade))).toBe(code);
});

test('a missing main idea limits only its own part of a lab', () => {
  const inPart = (part: string): RanOutcome[] =>
    Array.from({ length: 4 }, () => ran(PASS, { lab: 3, part }));
  const lacking = { ...ran(FAIL, { lab: 3, part: '3D' }), lacks: 'storage is bounded' };

  expect(graded([...inPart('3C'), ...inPart('3D').with(0, lacking)])).toMatchObject({
    score: 75,
    lacks: 'storage is bounded',
    caps: [{ unit: 'lab 3D', score: 50 }],
  });
});
