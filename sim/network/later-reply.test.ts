/** Tests handlers that reply in a later event without using promises. */
import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { LaterReply, World, type FaultAction } from '../index.ts';

/** Runs a server that replies after 50 ms, and a client that logs each outcome with its time. */
async function ask(
  profile: string,
  faults: readonly FaultAction[] = [],
): Promise<{ world: World; reported: { reply: unknown; ms: number }[] }> {
  const reported: { reply: unknown; ms: number }[] = [];
  const world = new World('later', { host: nodeHost(), plan: { profile, faults }, isStrict: true });
  const isSynchronous = true;
  const serve = (method: string, later: (reply: LaterReply) => void) => ({
    [method]: (): LaterReply => {
      const reply = new LaterReply();
      later(reply);
      return reply;
    },
  });
  world.addNode(
    'server',
    (env) => {
      env.serve(serve('slow', (reply) => void env.setTimer(50, () => reply.answer('done'))));
      env.serve(serve('at once', (reply) => reply.answer('done')));
    },
    { isSynchronous },
  );
  world.addNode(
    'client',
    (env) => {
      const note = (reply: unknown): void =>
        void reported.push({ reply, ms: Math.floor(env.now()) });
      for (const method of ['slow', 'at once']) env.request('server', method, {}, note);
    },
    { isSynchronous },
  );
  await world.run();
  return { world, reported };
}

test('the caller receives the reply after the handler gives it', async () => {
  const { world, reported } = await ask('lab-reliable');
  expect(world.failure).toBeUndefined();
  expect(reported).toEqual([
    { reply: 'done', ms: 1 },
    { reply: 'done', ms: 51 },
  ]);
});

test.each([
  { profile: 'lab-reliable', how: 'at the next poll', knownMs: 100 },
  { profile: 'lan', how: 'by its time-out', knownMs: 50 },
])('$profile: after a crash the caller knows $how', async ({ profile, knownMs }) => {
  const { world, reported } = await ask(profile, [
    { id: 'f', kind: 'crash', atMs: 20, untilMs: 30, node: 'server' },
  ]);
  expect(world.failure).toBeUndefined();
  expect(reported.map(({ reply }) => reply)).toEqual(['done', undefined]);
  expect(reported[1]!.ms).toBe(knownMs);
});

test.each([
  { when: 'before', reply: undefined },
  { when: 'after', reply: 'done' },
] as const)('a crash $when the reply gives the caller $reply', async ({ when, reply }) => {
  // The deferred reply is the fifth env call, after two serves, a timer and an immediate reply.
  const { world, reported } = await ask('lab-reliable', [
    { id: 'f', kind: 'crash-point', atMs: 0, node: 'server', call: 5, when, downMs: 10 },
  ]);
  expect(world.failure).toBeUndefined();
  expect(world.crashes).toBe(1);
  expect(reported.map((each) => each.reply)).toEqual(['done', reply]);
});

test('a request can only be answered once', () => {
  const reply = new LaterReply();
  reply.answer(1);
  expect(() => reply.answer(2)).toThrow('cannot reply to a request twice');
});
