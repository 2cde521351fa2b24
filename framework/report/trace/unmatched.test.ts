import { expect, test } from 'vitest';
import type { Plan } from '../../definitions/define/plan.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { unmatchedTexts } from './unmatched.ts';

const result = { simMs: 1000 } as RunResult;
const plan = {
  overrides: [1, 2, 3, 4, 5],
  faults: [{ id: 'f1' }, { id: 'f2' }, { id: 'f3' }],
} as unknown as Plan;

test('a plan whose faults all had an effect gets no warning', () => {
  expect(unmatchedTexts({ plan, result, unmatchedOverrides: 0, idleFaults: [] })).toEqual([]);
});

test('overrides and faults without effect are counted', () => {
  expect(unmatchedTexts({ plan, result, unmatchedOverrides: 3, idleFaults: ['f2'] })).toEqual([
    '3 of 5 message faults matched no message',
    '1 of 3 faults had no effect: f2',
  ]);
});

test('only the first faults are named if there are many', () => {
  const idleFaults = Array.from({ length: 200 }, (_, i) => `f${i}`);
  const many = { ...plan, faults: idleFaults.map((id) => ({ id })) } as unknown as Plan;
  expect(unmatchedTexts({ plan: many, result, unmatchedOverrides: 0, idleFaults })).toEqual([
    '200 of 200 faults had no effect: f0, f1, f2, f3, f4, f5, f6, f7 and 192 more',
  ]);
});

test('the warning gives the likely reason: the time or the message type', () => {
  const faults = [
    { id: 'late', kind: 'crash', atMs: 2000, node: 's0' },
    { id: 'typo', kind: 'loss', atMs: 0, ppm: 1_000_000, types: ['Put', 'Get'] },
  ];
  const idleFaults = ['late', 'typo'];
  const written = { ...plan, faults } as unknown as Plan;
  expect(unmatchedTexts({ plan: written, result, unmatchedOverrides: 0, idleFaults })).toEqual([
    '2 of 2 faults had no effect: late (it was planned for ' +
      '2000 ms, but the run ended at 1000 ms), ' +
      'typo (no message had the type Put or Get)',
  ]);
});

test('faults with the same reason share it', () => {
  const faults = ['a', 'b'].map((id) => ({ id, kind: 'loss', atMs: 0, ppm: 1, types: ['Put'] }));
  const idleFaults = ['a', 'b'];
  const written = { ...plan, faults } as unknown as Plan;
  expect(unmatchedTexts({ plan: written, result, unmatchedOverrides: 0, idleFaults })).toEqual([
    '2 of 2 faults had no effect: a and b (no message had the type Put)',
  ]);
});

test("the faults of a script are not counted against the plan's", () => {
  expect(unmatchedTexts({ plan, result, unmatchedOverrides: 0, idleFaults: ['clog #3'] })).toEqual([
    '1 of the faults had no effect: clog #3',
  ]);
});
