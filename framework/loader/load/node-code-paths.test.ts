import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { writeSources } from '../../nodejs/testing/run-sources.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { codeOfPlan, portableCode } from './node-code-paths.ts';

// The working directory has a package.json too, which must not be taken for the project's.
const path = writeSources({ 'package.json': '{}', 'src/kv.js': '' });
const found = (impl: string, file: string): string =>
  resolve(codeOfPlan({ code: { impl } } as Plan, path(file), false).impl!);

test.each([
  ['package.json', 'regressions/a.json', 'package.json'],
  ['src/kv.js', 'regressions/old/a.json', 'src/kv.js'],
  ['src/kv.js', 'test/failures/a.json', 'src/kv.js'],
  ['src/kv.js', 'test/regressions/a.json', '../src/kv.js'],
])('%s is stored in %s as %s, and found again', (impl, file, stored) => {
  expect(portableCode({ impl: path(impl), hash: 'a' }, path(file))).toEqual({ impl: stored });
  expect(found(stored, file)).toBe(path(impl));
});

test('finds an absolute path after the project has moved', () => {
  expect(found('/before/src/kv.js', '.faultlab/kv/1/plan.json')).toBe(path('src/kv.js'));
});
