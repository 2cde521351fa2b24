import { expect, test } from 'vitest';
import { nodesText } from './lines.ts';

test.each([
  ['s2 s0 s1', 's0 s1 s2'],
  ['g1.s1 g1.s0 g1.s2', 'g1.s0..s2'],
  ['g1.s0 g1.s1 g2.s2', 'g1.s0 +2 more'],
  ['s0 s1 s2 s3 s5', 's0 +4 more'],
  ['coordinator w0', 'coordinator w0'],
])('the nodes %s are written as %s', (nodes, text) => {
  expect(nodesText(nodes.split(' '))).toBe(text);
});
