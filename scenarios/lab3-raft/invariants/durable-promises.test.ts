import { expect, test } from 'vitest';
import { DurablePromises } from './durable-promises.ts';
import type { ObservedServer } from './observed-server.ts';

/** Returns a follower whose log has the same hash at every index. */
function followerWith(hash: number): ObservedServer {
  const view = { currentTerm: 1, log: { snapshotIndex: 0 } };
  return { id: 's0', view, hash: (_index: number) => hash } as ObservedServer;
}

test.each([
  [1, undefined],
  [2, undefined],
  [3, expect.objectContaining({ subject: { node: 's0', index: 2, field: 'log' } })],
])(
  'a truncation at index %i releases a promise only if it removes a promised entry',
  (from, problem) => {
    const promises = new DurablePromises(['s0']);
    const [follower, restarted] = [followerWith(1), followerWith(2)];
    const request = {
      method: 'AppendEntries',
      args: { term: 1, prevLogIndex: 0, entries: [{}, {}] },
    };
    promises.onMessage(follower, { ...request, reply: undefined, isOwn: false });
    promises.onMessage(follower, { ...request, reply: { term: 1, success: true }, isOwn: true });

    promises.truncated(follower, from);

    expect(promises.missing(restarted)).toEqual(problem);
  },
);
