import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { type FaultAction, LaterReply, World } from '../../sim/index.ts';
import { retryUntilReply } from './retry.ts';

const REQUESTS = 100;
const REPEAT_MS = 50;

/**
 * Sends one request every 20 ms to a server that needs 10 ms for each copy. Returns the number of
 * copies that arrived, and the time that the last request took.
 */
async function load(
  faults: readonly FaultAction[],
  slowsDown: boolean | undefined,
): Promise<{ copies: number; lastMs: number }> {
  const world = new World(1, { host: nodeHost(), plan: { profile: 'steady', faults } });
  const result = { copies: 0, lastMs: Infinity };
  world.addNode('server', (env) => {
    let readyMs = 0;
    env.serve({
      work() {
        const reply = new LaterReply();
        result.copies++;
        readyMs = Math.max(readyMs, world.now()) + 10;
        env.setTimer(readyMs - world.now(), () => reply.answer(true));
        return reply;
      },
    });
  });
  world.addNode('client', (env) => {
    const send = (i: number): void => {
      const done = (): void => void (i === REQUESTS && (result.lastMs = world.now() - 20 * i));
      retryUntilReply(env, ['server'], 'work', {}, done, { repeatMs: REPEAT_MS, slowsDown });
    };
    for (let i = 1; i <= REQUESTS; i++) env.setTimer(20 * i, () => send(i));
  });
  await world.run({ untilMs: 4000 });
  return result;
}

test('only repeats that slow down let a server work off the queue after a pause', async () => {
  const pause = { id: 'pause', kind: 'pause', node: 'server', atMs: 100, untilMs: 250 } as const;

  expect((await load([pause], true)).lastMs).toBeLessThan(REPEAT_MS);
  expect((await load([pause], undefined)).lastMs).toBeGreaterThan(20 * REPEAT_MS);
});

test('lost messages do not slow the repeats down', async () => {
  const loss = { id: 'loss', kind: 'loss', atMs: 0, ppm: 200_000 } as const;

  expect(await load([loss], true)).toEqual(await load([loss], false));
});

test('a lost request is repeated promptly once an earlier backlog has ended', async () => {
  const pause = { id: 'pause', kind: 'pause', node: 'server', atMs: 1400, untilMs: 1550 } as const;
  const loss = { id: 'loss', kind: 'loss', atMs: 1990, untilMs: 2010, ppm: 1_000_000 } as const;

  const { lastMs } = await load([pause, loss], true);

  expect(lastMs).toBeGreaterThan(REPEAT_MS);
  expect(lastMs).toBeLessThan(2 * REPEAT_MS);
});
