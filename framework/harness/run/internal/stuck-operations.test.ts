import { expect, test } from 'vitest';
import type { HistoryLine } from '../../../definitions/define/history.ts';
import type { Finding } from '../../../definitions/define/verdict.ts';
import { withStuckOperations } from './stuck-operations.ts';

const LATE: Finding = { verdict: 'violation', check: 'the run finishes', message: 'late' };

const pending = (client: string, id: number): HistoryLine => {
  return { id, client, invoked: id, status: 'pending', input: 'put', invokedUs: 1000 * id };
};

test('a client that has abandoned its operation is not said to wait', () => {
  const abandoned = { ...pending('pump', 0), abandonedUs: 0 };
  const noteOn = (...lines: HistoryLine[]): unknown => withStuckOperations(LATE, lines, 5e6).note;

  expect(noteOn(abandoned)).toBeUndefined();
  expect(noteOn(abandoned, pending('c0', 1))).toMatch(/^c0 has been waiting .* since 0\.001 s\.$/);
});
