import { expect, test } from 'vitest';
import { shortenMiddle } from './shorten.ts';

test.each([100, 101, 102, 103])('a long string keeps both ends within %i characters', (max) => {
  const short = shortenMiddle(`start${'🙂'.repeat(1000)}end`, max);

  expect(short).toMatch(/^start🙂+ \[\d+ characters omitted\] 🙂+end$/u);
  expect(short.length).toBeLessThanOrEqual(max);
  expect(shortenMiddle(short, max)).toBe(short);
});
