import { expect, test } from 'vitest';
import type { RunResult } from '../../definitions/judge/result.ts';
import type { FixtureInfo } from './job.ts';
import { showsCode } from './shown-code.ts';

const CLONE = { hasReferenceSource: true };
const FAILURE = { verdict: 'violation', expected: 'pass', check: 'linearizable' };

test.each([
  ['a failure of the lab', CLONE, {}, true, true],
  ['a known bug', { ...CLONE, bug: { title: 'a bug' } }, {}, false, true],
  ['a known bug that edits a solution', { codeHash: 'a', isEditedSolution: true }, {}, false, true],
  ['a pass', CLONE, { verdict: 'pass' }, false, true],
  ['an expected failure', CLONE, { expected: 'violation' }, false, true],
  ["a test's own assertion", CLONE, { check: 'the test passes' }, false, true],
  ['a call without a majority', CLONE, { check: 'every call of the test returns' }, false, true],
  ['an installed package', {}, {}, false, false],
])("the reference's code after %s", (_name, info, change, unasked, asked) => {
  const result = { ...FAILURE, ...change } as RunResult;
  expect(showsCode(info as FixtureInfo, result)).toBe(unasked);
  expect(showsCode(info as FixtureInfo, result, true)).toBe(asked);
});
