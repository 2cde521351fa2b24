import { expect, test } from 'vitest';
import { Waiters } from './waiters.ts';

test('a long chain of callbacks that release each other does not overflow the stack', () => {
  const waiters = new Waiters();
  let released = 0;
  const release = (): void => {
    released++;
    waiters.recheck();
  };
  for (let n = 1; n < 15_000; n++) waiters.when(() => released === n, release);
  release();

  expect(released).toBe(15_000);
});
