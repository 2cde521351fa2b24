/** Tests requests that are answered by a different node than the one that was called. */
import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { type Env, type FaultAction, type ReplyToken, World, type WorldPlan } from '../index.ts';

interface Told {
  readonly reply: unknown;
  readonly ms: number;
}

/** The client calls the head, which forwards the request to the tail. The tail replies later. */
async function ask(
  plan: Partial<WorldPlan>,
  { answers = 1, afterMs = 20 }: { answers?: number; afterMs?: number | undefined } = {},
): Promise<[World, Told[]]> {
  const reported: Told[] = [];
  const world = new World('pass on', { host: nodeHost(), plan, isStrict: true });
  const add = (id: string, program: (env: Env) => void): void =>
    void world.addNode(id, program, { isSynchronous: true });
  add('tail', (env) => {
    const answer = ({ token, n }: { token: ReplyToken; n: number }): void => {
      for (let i = 0; i < answers; i++) env.answer(token, 2 * n + i);
    };
    env.receive({ forward: (message: never) => void env.setTimer(afterMs, () => answer(message)) });
  });
  add('head', (env) => {
    const double = (n: number): string => {
      env.send('tail', 'forward', { token: env.passOn(), n });
      return 'does not count';
    };
    env.serve({ double });
  });
  add('client', (env) => {
    const note = (reply: unknown): void => void reported.push({ reply, ms: Math.floor(env.now()) });
    for (const n of [1, 2]) env.request('head', 'double', n, note);
  });
  await world.run();
  return [world, reported];
}

test.each(['steady', 'lab-steady'])("%s: the caller receives the other node's reply", async (p) => {
  const [world, reported] = await ask({ profile: p });

  expect(world.failure).toBeUndefined();
  expect(reported).toEqual([
    { reply: 2, ms: 21 },
    { reply: 4, ms: 21 },
  ]);
});

test('the caller uses the first of several replies', async () => {
  const [world, reported] = await ask({ profile: 'steady' }, { answers: 2 });

  expect(world.failure).toBeUndefined();
  expect(reported.map(({ reply }) => reply)).toEqual([2, 4]);
});

test.each([
  { profile: 'steady', down: 'head', replies: [2, 4] },
  { profile: 'steady', down: 'tail', replies: [undefined, undefined] },
  // The call fails if the head crashes, because labrpc checks the called node every 100 ms.
  { profile: 'lab-steady', down: 'head', afterMs: 150, replies: [undefined, undefined] },
])('$profile: $down crashes meanwhile', async ({ profile, down, afterMs, replies }) => {
  const faults: FaultAction[] = [{ id: 'f', kind: 'crash', atMs: 5, node: down }];
  const [world, reported] = await ask({ profile, faults }, { afterMs });

  expect(world.failure).toBeUndefined();
  expect(reported.map(({ reply }) => reply)).toEqual(replies);
});

test.each([
  ['passOn: no request is being handled', (env: Env) => void env.passOn()],
  [
    'answer: the first argument must be a token that passOn() returned',
    (env: Env) => env.answer({} as ReplyToken, 1),
  ],
])('%s', async (message, program) => {
  const world = new World('misused', { host: nodeHost() });
  world.addNode('n', program, { isSynchronous: true });
  await world.run();

  expect(world.failure?.message).toContain(message);
});

test("replies that arrive after the profile's default timeout are counted", async () => {
  const late = async (timeoutMs: number | undefined): Promise<number> => {
    const world = new World('late', { host: nodeHost(), plan: { profile: 'steady' } });
    world.addNode('server', (env) => {
      env.serve({ slow: () => env.sleep(100) });
    });
    world.addNode('client', async (env) => {
      const options = timeoutMs === undefined ? {} : { timeoutMs };
      for (let i = 0; i < 3; i++) await env.call('server', 'slow', i, options);
    });
    await world.run();
    return world.network.counters.answeredLate;
  };

  expect(await late(undefined)).toBe(3);
  // `answeredLate` only counts replies that miss the network profile's default timeout. Here the
  // caller sets its own timeout of 50 ms.
  expect(await late(50)).toBe(0);
  expect(await late(500)).toBe(0);
});

test('a reply that a pause has delayed is not counted as late', async () => {
  const faults = [{ id: 'pause', kind: 'pause', node: 'server', atMs: 10, untilMs: 400 }] as const;
  const world = new World('late', { host: nodeHost(), plan: { profile: 'steady', faults } });
  world.addNode('server', (env) => {
    env.serve({ work: (ms: number) => env.sleep(ms) });
  });
  world.addNode('client', async (env) => {
    await env.sleep(20);
    await env.call('server', 'work', 1);
    await env.sleep(500);
    await env.call('server', 'work', 100);
  });
  await world.run();

  expect(world.network.counters.answeredLate).toBe(1);
});
