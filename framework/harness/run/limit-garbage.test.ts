import { expect, test } from 'vitest';
import { limitGarbage } from './node-heap.ts';

const heapMb = (): number => process.memoryUsage().heapUsed / 2 ** 20;

test('the garbage of a large run is collected before the next one', () => {
  const arrays = Array.from({ length: 250 }, () => Array<number>(1 << 17).fill(0));
  const withArraysMb = heapMb();
  arrays.length = 0;

  limitGarbage();

  expect(heapMb()).toBeLessThan(withArraysMb - 200);
});
