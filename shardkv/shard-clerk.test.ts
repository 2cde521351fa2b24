import { expect, test } from 'vitest';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { World } from '../sim/index.ts';
import type { GroupClerk } from './contract.ts';
import { makeShardClerk } from './shard-clerk.ts';

/**
 * Makes two puts at a group of three servers, and returns the times of the clerk's queries and of
 * the results. Each attempt takes 1 ms.
 * @param errAt returns the group's reply at a time, or undefined if the group is down
 */
async function twoPuts(
  errAt: (ms: number) => 'OK' | 'ErrWrongGroup' | undefined,
  patienceMs?: number,
): Promise<string> {
  const world = new World(1, { host: nodeHost() });
  const steps: string[] = [];
  world.addNode('client', async (env) => {
    const record = (step: string): void => void steps.push(`${step} ${env.monotonic()}`);
    const query = async () => {
      record('query');
      return { num: 1, shards: [1], groups: { 1: ['s0', 's1', 's2'] } };
    };
    const put: GroupClerk['put'] = async (_args, givesUp) => {
      for (let sent = 1; ; sent++) {
        await env.sleep(1);
        const err = errAt(env.monotonic());
        if (err !== undefined) return { reply: { err }, sent, failed: sent - 1 };
        if (givesUp!(sent)) return { reply: undefined, sent, failed: sent };
      }
    };
    const clerk = makeShardClerk(env, { query }, () => ({ put }) as GroupClerk, { patienceMs });
    for (const version of [0, 1]) record(await clerk.put('k', 'v', version));
  });
  await world.run({ untilMs: 1000 });
  expect(world.failure).toBeUndefined();
  return steps.join(', ');
}

test('rereads the configuration at once, then after pauses, and keeps one that works', async () => {
  const steps = await twoPuts((ms) => (ms < 50 ? 'ErrWrongGroup' : 'OK'));

  expect(steps).toBe('query 0, query 1, query 32, query 63, OK 64, OK 65');
});

test('rereads the configuration after two rounds at a group that is down', async () => {
  expect(await twoPuts((ms) => (ms < 9 ? undefined : 'OK'))).toBe('query 0, query 6, OK 9, OK 10');
});

test('gives up a put at its deadline, also in the middle of a round', async () => {
  expect(await twoPuts(() => undefined, 2)).toBe('query 0, ErrMaybe 2, ErrMaybe 4');
});
