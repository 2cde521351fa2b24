import { expect, test } from 'vitest';
import { Waiters } from './waiters.ts';

test('callbacks that release each other do not nest, so a backlog cannot grow the stack', () => {
  const waiters = new Waiters();
  const returned: number[] = [];
  let next = 0;
  const release = (): void => {
    const own = next++;
    waiters.recheck();
    returned.push(own);
  };
  for (const n of [3, 2, 1]) waiters.when(() => next === n, release);
  release();

  expect(returned).toEqual([1, 2, 3, 0]);
});
