import { expect, test } from 'vitest';
import { diffSides, type DiffOptions } from './sides.ts';

function told(whats: readonly string[], options: DiffOptions = {}): unknown[] {
  return diffSides(whats, options).map((side) =>
    side.kind === 'run'
      ? [side.subject.scenario, side.subject.job.from, side.subject.choices.impl, side.name]
      : side,
  );
}

test('two seeds of one scenario, with the same code', () => {
  expect(told(['kv/chaos'], { seed: ['1', 'x'], impl: 'a.ts' })).toEqual([
    ['kv/chaos', { seed: '1', isTyped: true }, 'a.ts', ''],
    ['kv/chaos', { seed: 'x', isTyped: true }, 'a.ts', ''],
  ]);
});

test('the reference implementation against other code, with one seed', () => {
  expect(told(['kv/chaos'], { seed: ['7'], impl: 'a.ts' })).toEqual([
    ['kv/chaos', { seed: '7', isTyped: true }, undefined, 'original code'],
    ['kv/chaos', { seed: '7', isTyped: true }, 'a.ts', 'with a.ts'],
  ]);
  expect(told(['kv/chaos'], { bug: 'KV1' })[1]).toContain('with bug KV1');
});

test('two scenarios, with one seed', () => {
  expect(told(['kv/chaos', 'lock/chaos'], { seed: ['3'] })).toEqual([
    ['kv/chaos', { seed: '3', isTyped: true }, undefined, 'kv/chaos'],
    ['lock/chaos', { seed: '3', isTyped: true }, undefined, 'lock/chaos'],
  ]);
});

test.each<[string[], DiffOptions, string]>([
  [['kv/chaos'], {}, 'nothing to compare this run with'],
  [['kv/chaos'], { seed: ['1'] }, 'nothing to compare this run with'],
  [['kv/chaos'], { seed: ['1', '2', '3'] }, 'at most two'],
  [['a', 'b'], { seed: ['1', '2'] }, 'only once if two runs are named'],
  [['a', 'b', 'c'], {}, 'cannot compare 3 runs'],
  [['./nowhere'], { seed: ['1', '2'] }, './nowhere: no such file'],
])('%j with %j is rejected', (whats, options, why) => {
  expect(() => diffSides(whats, options)).toThrow(why);
});
