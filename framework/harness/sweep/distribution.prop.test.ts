import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Distribution } from './distribution.ts';
import { median } from './summary.ts';

test('a distribution gives the same statistics as a list of its values', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: -3, max: 9 })), fc.nat(4), (values, zeros) => {
      const distribution = new Distribution();
      for (const value of values) distribution.add(value);
      distribution.add(0, zeros);
      const all = [...values, ...Array.from({ length: zeros }, () => 0)];
      const again = distribution.sorted().flatMap(([value, count]) => Array(count).fill(value));

      expect(again).toEqual(all.toSorted((a, b) => a - b));
      expect(distribution.size).toBe(all.length);
      expect(distribution.median()).toBe(median(all));
      expect(2 * distribution.interpolatedMedian()).toBe(median(all) - median(all.map((v) => -v)));
      expect(distribution.total).toBe(all.reduce((sum, value) => sum + value, 0));
    }),
  );
});
