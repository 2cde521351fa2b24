import { expect, test } from 'vitest';
import { nodeProblems } from './check-node.ts';

test.each([
  ['26.10.0', []],
  ['27.0.0', ['has not been tested']],
])('Node.js %s has the problems %j', (node, problems) => {
  expect(nodeProblems({ versions: { node }, _tickCallback() {} })).toEqual(
    problems.map((text) => expect.stringContaining(text)),
  );
});

test('a missing private function is named', () => {
  expect(nodeProblems({ versions: { node: '26.0.0' } })).toEqual([
    expect.stringContaining('has no process._tickCallback'),
  ]);
});
