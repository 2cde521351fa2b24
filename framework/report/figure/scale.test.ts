import { expect, test } from 'vitest';
import { scaleOf } from './scale.ts';

test.for([
  { values: [2.4, 780], ticks: [1, 10, 100, 1000] },
  { values: [0.1, 10], ticks: [0.1, 1, 10] },
])('the ticks of a logarithmic scale enclose $values', ({ values, ticks }) => {
  expect(scaleOf(values, 100, 6)).toMatchObject({ isLogarithmic: true, ticks });
});
