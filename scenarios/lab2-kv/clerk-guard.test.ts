import { expect, test } from 'vitest';
import type { Env, Peer } from '../../sim/index.ts';
import { ClerkGuard } from './clerk-guard.ts';

/** Sends one request for each key at the same instant, and returns the checks that have failed. */
function failuresOf(keys: readonly string[]): string[] {
  const failed: string[] = [];
  const expectWithin = (check: string, holds: boolean): void => void (holds || failed.push(check));
  const guard = new ClerkGuard({ expectWithin, world: { now: () => 0 } } as never, {} as Env);
  const server = guard.peer({ id: 's', request: () => {} } as Partial<Peer> as Peer);
  for (const key of keys) server.request('get', { key }, () => {});
  return failed;
}

test('only the requests for one key count towards the limit on retries', () => {
  const retries = Array.from({ length: 20 }, () => 'a');

  expect(failuresOf(['b', ...retries, 'b'])).toEqual([]);
  expect(failuresOf([...retries, 'b', 'a'])).toEqual(['a clerk pauses between retries']);
});
