import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Env } from '../index.ts';
import { describeFailure } from '../testing/describe-failure.ts';

async function failureOf(sleep: (env: Env) => unknown): Promise<string | undefined> {
  const world = new World(1, { host: nodeHost() });
  world.addNode('sleeper', (env) => {
    for (let i = 0; i < 12_000; i++) sleep(env);
  });
  await world.run();
  return world.failure && describeFailure(world.failure);
}

test('a loop that ignores its sleeps is stopped, but many tasks may sleep at once', async () => {
  expect(await failureOf((env) => env.sleep(1))).toContain('10000 times without await');
  expect(await failureOf(async (env) => await env.sleep(1))).toBeUndefined();
});
