import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { packageFile } from '../../common/node-package-file.ts';
import {
  failureKey,
  identityOfFinding,
  isSameFailure,
  type FailureIdentity,
} from './failure-key.ts';

function crash(signature: string, ...places: string[]): FailureIdentity {
  const stack = places.map((place) => `    at f (${place})`).join('\n');
  return { verdict: 'crash', check: 'exception', signature, stack };
}

test.each([
  ['<faultlab>/harness/run/a.ts:1:2', '<faultlab>/framework/harness/run/a.ts:1:2'],
  ['file:///x/dist/nodejs/a.js:1:2', 'file:///x/dist/framework/nodejs/a.js:1:2'],
  ['file:///x/dist/testing/a.js:1:2', 'file:///x/dist/tools/testing/a.js:1:2'],
  [
    '<faultlab>/framework/harness/workload/a.ts:1:2',
    '<faultlab>/framework/authoring/workload/a.ts:1:2',
  ],
  ['file:///x/dist/framework/harness/a.js:1:2', 'file:///x/dist/framework/common/a.js:1:2'],
])('a crash that an earlier release saved at %s is the same failure today', (before, now) => {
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

test.each([
  ...readdirSync(packageFile('framework')).map((name) => `framework/${name}`),
  'tools/go',
])('an error that %s/ throws belongs to its caller', (name) => {
  const thrown = crash('words', `<faultlab>/${name}/a.ts:1:2`, 'raft.ts:5:1');
  expect(failureKey(thrown)).toBe(failureKey(crash('words', 'raft.ts:5:1')));
});

test("a user's dist/common/ is not taken for Faultlab's", () => {
  const thrown = crash('words', '/app/dist/common/a.js:1:2', 'raft.ts:5:1');
  expect(failureKey(thrown)).toContain('/app/dist/common/a.js:1:2');
});
