import { expect, test } from 'vitest';
import { identityOfFinding, isSameFailure, type FailureIdentity } from './failure-key.ts';

function crash(signature: string, ...places: string[]): FailureIdentity {
  const stack = places.map((place) => `    at f (${place})`).join('\n');
  return { verdict: 'crash', check: 'exception', signature, stack };
}

test.each([
  ['<faultlab>/harness/run/a.ts:1:2', '<faultlab>/framework/harness/run/a.ts:1:2'],
  ['file:///x/dist/nodejs/a.js:1:2', 'file:///x/dist/framework/nodejs/a.js:1:2'],
  ['file:///x/dist/testing/a.js:1:2', 'file:///x/dist/tools/testing/a.js:1:2'],
])('a crash that 0.12.0 saved at %s is the same failure today', (before, now) => {
  const saved = crash('old words', before, 'raft.ts:5:1');
  expect(isSameFailure(saved, crash('new words', now, 'raft.ts:5:1'))).toBe(true);
  expect(isSameFailure(saved, crash('new words', now, 'raft.ts:6:1'))).toBe(false);
});

test.each([
  ["a user's", undefined, 'rule 2'],
  ['a built-in', true, 'rule #'],
])('the kind "rule 2" of %s scenario, with isBuiltIn %s, is "%s"', (_, isBuiltIn, failureKind) => {
  const finding = { verdict: 'violation', check: 'rules', message: '', kind: 'rule 2' } as const;
  expect(identityOfFinding(finding, { isBuiltIn })).toMatchObject({ failureKind });
});

test('a parenthesis in the path of an unnamed frame does not hide its folder', () => {
  const at = (path: string): FailureIdentity => ({ ...crash(path), stack: `    at ${path}:3:4` });

  expect(isSameFailure(at('/a/raft (1)/x.ts'), at('/a/kv (1)/x.ts'))).toBe(false);
});
