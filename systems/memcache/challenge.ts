import type { Challenge } from '../../framework/authoring/index.ts';
import { run } from './lesson-runs.ts';

export const challenge: Challenge = {
  title: 'Make the cache keep a stale value forever',
  text:
    'This cache accepts every set request without checking leases. web2 gets a cache miss at 50 ' +
    'ms, and web1 overwrites the same key at 100 ms. Make the old value stay in the cache ' +
    'permanently.',
  run: { ...run, edits: { withoutFaults: true } },
  bug: 'MC1',
  goal: { reason: 'Ann' },
  maxMoves: 2,
  startMs: 45,
  hints: [
    "web2's set request must reach the cache after the deletes that web1's write causes.",
    "Delay the database's reply to web2, or the set request that web2 sends to the cache.",
  ],
  milestones: [
    {
      text: 'web2 reads the old value from the database',
      isReached: ({ messages }) =>
        messages.some(
          ({ type, to, content }) =>
            type === 'select.reply' &&
            to === 'c1' &&
            (content as { value: string }).value === 'Ann',
        ),
    },
    {
      text: "web2's set request reaches the cache after the last delete",
      isReached: ({ messages }) =>
        messages.findLastIndex(({ type, from }) => type === 'set' && from === 'c1') >
        messages.findLastIndex(({ type }) => type === 'delete'),
    },
  ],
  diff: {
    file: 'systems/memcache/cache-server.ts',
    correct: 'return this.tokens.get(key)?.includes(token) === true;',
    buggy: 'return true;',
  },
  solution: [{ do: 'delay', from: 'us-db', to: 'c1', type: 'select.reply', n: 0 }],
  debrief:
    'The writer and the invalidation daemon both deleted the key before the old value reached ' +
    'the cache. Only another write would remove that value. With leases, a delete invalidates ' +
    "the reader's token, so the cache rejects the late set request.",
};
