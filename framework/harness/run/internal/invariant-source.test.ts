import { expect, test } from 'vitest';
import { changedOuterVariable } from './invariant-source.ts';

test.each([
  ['({ node }) => { winners.set(node.term, node.id); }', 'winners'],
  ['({ node }) => { if (node.term > last) last = node.term; }', 'last'],
  ['() => ++calls < 9', 'calls'],
  ['({ node }) => (seen[node.term] ??= node.id) === node.id', 'seen'],
  ['({ node }) => __vite_ssr_import_2__.logs.push(node)', 'logs'],
  ['({ node }) => node.term < limit || `term = ${node.term}`', undefined],
  ['({ memory: kept }) => kept.set(1, 2)', undefined],
  ['(step) => step.memory.set(1, 2)', undefined],
  ['function f({ memory }) { let a = 0, b = 0; for (const [k] of memory) b += k; }', undefined],
  ['({ nodes }) => { const ids = new Set(); nodes.forEach((n) => ids.add(n.id)); }', undefined],
  ['({ nodes }) => nodes.reduce((all, n) => all.add(n.id), new Set())', undefined],
  ['(s) => { let a = f(1), n = 0; n++; }', undefined],
  ['(s) => { ({ term } = s.node); }', 'term'],
  ['check({ node }) { logs[ids[node.id]].push(1); }', 'logs'],
  ['function () { [native code] }', undefined],
])('%s changes %s', (source, expected) => {
  expect(changedOuterVariable(source)).toBe(expected);
});
