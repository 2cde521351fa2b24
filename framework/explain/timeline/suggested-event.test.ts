import { expect, test } from 'vitest';
import type { RunResult } from '../../definitions/judge/result.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { Trace, World, type Subject } from '../../../sim/index.ts';
import { failureTimeline } from './timeline.ts';

test('a report suggests the event of a reply that is no redirect', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace, plan: { profile: 'lan' } });
  const replies = { leader: 'ErrBusy', follower: 'ErrWrongLeader' };
  for (const [id, err] of Object.entries(replies))
    world.addNode(id, (env) => env.serve({ put: () => ({ err }) }));
  world.addNode('c', async (env) => {
    for (;;) {
      await env.sleep(100);
      for (const id of ['follower', 'leader']) await env.call(id, 'put', { key: 'k' });
      await env.call('leader', 'put', { key: 'other' });
      await env.call('follower', 'put', { key: 'other' });
    }
  });
  await world.run({ untilMs: 5000 });
  const subject: Subject = { node: 'c', key: 'k' };
  const result = { verdict: 'violation', class: 'liveness', subject } as RunResult;
  const focus = { timelineStyle: { redirect: replies.follower } };
  const { lines, suggestedEvent } = failureTimeline({ result, focus, trace: trace.toColumns() });

  expect(lines.find(({ event, isGap }) => !isGap && event === suggestedEvent)!.text).toMatch(
    /key:k.*ErrBusy/,
  );
});
