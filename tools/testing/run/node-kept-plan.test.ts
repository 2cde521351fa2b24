import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { scratchFolder } from '../../test-support/scratch-folder.ts';
import { KeptPlans } from './node-kept-plan.ts';

const root = scratchFolder('faultlab-kept-');

/** Saves the candidates of one shrinking as a new process would, and returns the last folder. */
function shrinkThrough(...digests: string[]): string {
  const kept = new KeptPlans(root);
  const plan = { scenario: 'x', seed: '1', faults: [], clients: [] } as unknown as Plan;
  const failure = { verdict: 'violation', expected: 'pass', check: 'c', signature: 's' };
  const files = digests.map((digest) =>
    kept.keep(plan, { ...failure, digest } as RunResult, 'a', true),
  );
  return basename(dirname(files.at(-1)!));
}

test('a test keeps the failures of its earlier runs, but no candidate of shrinking', () => {
  expect(shrinkThrough('large', 'small')).toBe('test-a');
  expect(shrinkThrough('large', 'small')).toBe('test-a');
  const other = shrinkThrough('large', 'small', 'smaller');

  expect(shrinkThrough('large', 'smaller')).toBe(other);
  expect(readdirSync(join(root, 'x')).toSorted()).toEqual(['test-a', other]);
  expect(readFileSync(join(root, 'x/test-a/result.json'), 'utf8')).toContain('"small"');
});

test('two failures of one test both stay outside a property', () => {
  const kept = new KeptPlans(root);
  const plan = { scenario: 'y', seed: '1', faults: [], clients: [] } as unknown as Plan;
  for (const digest of ['first', 'second'])
    kept.keep(plan, { verdict: 'violation', expected: 'pass', digest } as RunResult, 'a', false);

  expect(readdirSync(join(root, 'y'))).toHaveLength(2);
});
