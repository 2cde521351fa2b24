import { describe, expect, test } from 'vitest';
import { avalanche, exponential, scale } from './bits.ts';
import { Streams } from './streams.ts';

const EDGES = [0, 1, 2, 3, 2 ** 16, 2 ** 31 - 1, 2 ** 31, 2 ** 31 + 1, 2 ** 32 - 2, 2 ** 32 - 1];
const random = new Streams('bits').stream('draws');
const draws = [...EDGES, ...Array.from({ length: 20_000 }, () => random.uint32())];

describe('the exponential draw', () => {
  test('is within 1e-5 of the logarithm, for every size of draw', () => {
    const MEAN = 1e9;
    let worst = 0;
    // Test on both sides of every power of two, where `exponential` switches to a different
    // exponent.
    const powers = Array.from({ length: 32 }, (_, k) => [2 ** k - 1, 2 ** k]).flat();
    for (const draw of [...draws, ...powers]) {
      const exact = -Math.log((draw + 1) / 2 ** 32) * MEAN;
      worst = Math.max(worst, Math.abs(exponential(draw, MEAN) - exact) / MEAN);
    }
    expect(worst).toBeLessThan(1e-5);
  });

  test('is a non-negative integer', () => {
    for (const draw of draws) {
      const value = exponential(draw, 40_000);
      expect(Number.isInteger(value) && value >= 0).toBe(true);
    }
  });

  test('has the expected mean, median and tail', () => {
    const values = draws.slice(EDGES.length).map((draw) => exponential(draw, 1_000_000));
    const share = (above: number): number =>
      values.filter((value) => value > above * 1_000_000).length / values.length;
    const mean = values.reduce((a, b) => a + b, 0) / values.length;
    // The mean of the 20,000 samples must be within four standard errors (7,072 each) of 1,000,000.
    expect(Math.abs(mean - 1_000_000)).toBeLessThan(4 * 7072);
    for (const [above, expected] of [
      [Math.LN2, 0.5],
      [1, Math.exp(-1)],
      [3, Math.exp(-3)],
    ] as const) {
      expect(Math.abs(share(above) - expected)).toBeLessThan(0.0142);
    }
  });

  test('decreases monotonically with its draw', () => {
    const values = draws.toSorted((a, b) => a - b).map((draw) => exponential(draw, 1_000_000));
    expect(values).toEqual(values.toSorted((a, b) => b - a));
  });
});

test('a scaled draw stays in its range and reaches both ends', () => {
  expect([scale(0, 7), scale(2 ** 32 - 1, 7), scale(2 ** 32 - 1, 2 ** 20)]).toEqual([
    ...[0, 6],
    2 ** 20 - 1,
  ]);
});

test('avalanche has no collisions on the sampled inputs', () => {
  expect(new Set(draws.map((draw) => avalanche(draw))).size).toBe(new Set(draws).size);
});
