import { expect, test } from 'vitest';
import { watchRaft } from './node-go-watch.ts';

/** Lets s0 grant a vote and then ask for votes itself, and returns the advice that it gets. */
function adviceAfter(pauseMs: number, terms: readonly number[] = [1, 3]): unknown[] {
  const advice: unknown[] = [];
  let nowMs = 0;
  const host = {
    expect: (_check: string, holds: boolean) => expect(holds).toBe(true),
    advise: (check: string, problem: () => unknown) => advice.push([check, problem()]),
    world: { now: () => nowMs },
  };
  const watch = watchRaft(host as unknown as Parameters<typeof watchRaft>[0], ['s0', 's1']);
  const own = { method: 'RequestVote', isOwn: true };
  for (const term of terms) {
    watch.onMessage('s0', { ...own, args: { term }, reply: { term, voteGranted: true } });
    nowMs += pauseMs;
    for (let peer = 0; peer < 3; peer++)
      watch.onMessage('s0', { ...own, args: { term: term + 1 }, reply: undefined });
  }
  return advice;
}

test("a run of the course's tests gets the advice on the election timer", () => {
  const message = [2, 4]
    .map((term) => `s0 started an election for term ${term} only 5 ms after it granted a vote`)
    .join('; ');

  expect(adviceAfter(5)[0]).toMatchObject([expect.stringContaining('election timer'), { message }]);
  expect(adviceAfter(5, [1])).toEqual([]);
  expect(adviceAfter(300)).toEqual([]);
});
