/** The example of docs/faults.md, which crashes a server at each step of a short run. */
import { nodeHost } from 'faultlab/scenarios';
import { crashPointsOf, type Env, World, type WorldOptions } from 'faultlab/sim';
import { expect, test } from 'vitest';
import { bank, deposit } from './deposits.ts';

async function depositAndCheck(env: Env): Promise<void> {
  await deposit(env, 1, 10);
  let balance: unknown;
  while (balance === undefined) balance = await env.call('bank', 'balance', null);
  expect(balance).toBe(10);
}

async function simulate(options: Partial<WorldOptions>): Promise<World> {
  const world = new World('any seed', { host: nodeHost(), ...options });
  world.addNode('bank', bank);
  world.addNode('client', depositAndCheck);
  await world.run();
  return world;
}

test('a deposit counts once, wherever the bank crashes', async () => {
  const crashes = await crashPointsOf((recordCalls) => simulate({ recordCalls }), {
    nodes: ['bank'],
    downMs: 20,
  });
  for (const crash of crashes) {
    const world = await simulate({ plan: { faults: [crash] } });
    expect(world.failure).toBeUndefined();
  }
  expect(crashes.length).toBeGreaterThan(3);
});
