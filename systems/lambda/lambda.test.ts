import { expect, test } from 'vitest';
import { testFiguresBreak, testSystem } from '../testing/system-tests.ts';
import { fifthStripe } from './figure.ts';
import { lambda } from './system.ts';
import { decode, encode, FOUR_OF_FIVE } from './zone.ts';

testSystem(lambda, { seeds: 1, slow: [fifthStripe.name] });

// The figure's first points need 100,000 reads, so this tests only the last point of each curve.
const curves = fifthStripe.curves.map((curve) => ({ ...curve, points: curve.points.slice(-1) }));
testFiguresBreak({ ...lambda, figures: [{ ...fifthStripe, curves }] });

test.each([0, 1, 2, 3, 4])('a chunk is restored without stripe %i', (lost) => {
  const stripes = encode('0123456789abcdef', FOUR_OF_FIVE);
  const received = stripes.map((stripe, i) => (i === lost ? undefined : stripe));

  expect(decode(received, FOUR_OF_FIVE)).toBe('0123456789abcdef');
});
