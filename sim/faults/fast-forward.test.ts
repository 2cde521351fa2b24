import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Env, type FaultAction } from '../index.ts';

/** Ways to wait for a timeout of 300 ms. */
const STYLES: Record<string, (env: Env) => Promise<void>> = {
  'sets a timer': (env) => new Promise((resolve) => void env.setTimer(300, () => resolve())),
  async 'counts ticks'(env) {
    for (let i = 0; i < 300; i++) await env.sleep(1);
  },
  async 'polls the monotonic clock'(env) {
    for (const end = env.monotonic() + 300; env.monotonic() < end;) await env.sleep(10);
  },
  async 'polls the wall clock'(env) {
    for (const end = env.now() + 300; env.now() < end;) await env.sleep(10);
  },
  async 'wakes another task'(env) {
    const channel = env.channel<number>(1);
    env.setTimer(300, () => void channel.send(1));
    await channel.receive();
  },
  async 'sleeps again after a heartbeat'(env) {
    await env.sleep(150);
    await env.sleep(150);
  },
};

test.each(Object.keys(STYLES))('a node that %s times out exactly once', async (style) => {
  const skip = { kind: 'clock', node: 'n', skipMs: 10_000, untilSend: true } as const;
  const faults: FaultAction[] = [{ ...skip, id: 's', atMs: 50, untilMs: 55 }];
  const world = new World('1', { host: nodeHost(), plan: { faults } });
  const timeouts: number[] = [];
  let wallError = Number.NaN;
  world.addNode('n', async (env) => {
    env.setTimer(400, () => void (wallError = env.now() - world.now()));
    for (;;) {
      await STYLES[style]!(env);
      timeouts.push(Math.floor(world.now()));
      env.send('n', 'vote', {});
    }
  });
  await world.run({ untilMs: 290 });

  expect(timeouts).toEqual([50]);
  expect(wallError).toBeCloseTo(0);
});
