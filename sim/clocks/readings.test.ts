import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World } from '../world.ts';

const SLEEPS_MS = [0.1, 4, 33.3333, 1000];

test.each([
  ['monotonic', 0],
  ['monotonic', 9000],
  ['now', 0],
  ['now', 9000],
] as const)('%s() measures no sleep as too short on a clock %d ppm slow', async (read, ppm) => {
  const world = new World(1, { host: nodeHost() });
  const excessMs: number[] = [];
  const { clock } = world.addNode('a', async (env) => {
    for (let i = 0; i < 100; i++) {
      const [since, ms] = [env[read](), SLEEPS_MS[i % 4]!];
      await env.sleep(ms);
      excessMs.push(env[read]() - since - ms, env[read]() - (since + ms));
    }
  });
  clock.slowDown(0, ppm);
  await world.run();

  expect(excessMs).toHaveLength(200);
  expect(excessMs.filter((ms) => ms < 0 || ms > 0.002)).toEqual([]);
  // A slow clock needs more true time for the same sleeps.
  expect(world.now() * (1 - ppm / 1e6)).toBeCloseTo(25 * SLEEPS_MS.reduce((a, b) => a + b), 0);
});

test('the interval of a perfect clock contains a corrected reading', async () => {
  const world = new World(1, { host: nodeHost() });
  const isInside = new Set<boolean>();
  world.addNode('a', async (env) => {
    for (let i = 0; i < 100; i++) {
      const { earliest, latest } = env.interval();
      isInside.add(earliest <= env.now() && env.now() <= latest);
      await env.sleep(i === 0 ? 0.1 : 4);
    }
  });
  await world.run();

  expect([...isInside]).toEqual([true]);
});
