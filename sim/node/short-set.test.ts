import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ShortSet } from './short-set.ts';

test('a ShortSet has the elements and the order of a Set', async () => {
  const step = fc.tuple(fc.constantFrom('add', 'delete'), fc.nat(3));
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const [short, set] = [new ShortSet<number>(), new Set<number>()];
      for (const [method, element] of steps) for (const one of [short, set]) one[method](element);
      expect([short.takeAll(), short.takeAll()]).toEqual([[...set], []]);
    }),
  );
});
