import { expect, test } from 'vitest';
import { withNames } from './display-names.ts';

const names = { s0: 'S1', c1: 'Ann', 'c1.0': 'milk', 'c1.0:2': 'eggs', '#1': 'block A' };

test.each([
  ['s0 and s01 reply to c1.', 'S1 and s01 reply to Ann.'],
  ['put {value:c1.0 old:c1.1}', 'put {value:milk old:c1.1}'],
  ['c1.0:2, c1.0:3, s0:c1', 'eggs, milk:3, S1:Ann'],
  ['#1 and #12 of constructor', 'block A and #12 of constructor'],
])('"%s" is shown as "%s"', (text, shown) => {
  expect(withNames(text, names)).toBe(shown);
});
