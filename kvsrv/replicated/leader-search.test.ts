import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World } from '../../sim/index.ts';
import { replicatedClerkRules } from './clerk.ts';
import { leaderSearch } from './leader-search.ts';

/** A server's behaviour. A number is the leader that it names in its refusal. */
type Outcome = 'leads' | 'lost' | 'timeout' | number;

/**
 * Returns the servers that the requests of one clerk visit, with "|" for the pause after a round.
 * @param servers the outcomes of each server's calls, of which the last one repeats
 * @param limits for each request, the number of attempts after which it gives up
 */
async function visits(servers: Outcome[][], limits = [20]): Promise<string> {
  const world = new World(1, { host: nodeHost() });
  let visited = '';
  world.addNode('client', async (env) => {
    const pause = async (): Promise<void> => void (visited += '|');
    const ask = leaderSearch(env, servers.length, replicatedClerkRules, pause);
    const call = async (server: number): Promise<unknown> => {
      visited += server;
      const outcomes = servers[server]!;
      const outcome = outcomes.length > 1 ? outcomes.shift() : outcomes[0];
      await env.sleep(outcome === 'timeout' ? 1000 : 1);
      if (typeof outcome === 'number') return { err: 'ErrWrongLeader', leader: outcome };
      return outcome === 'leads' ? { err: 'OK' } : undefined;
    };
    for (const limit of limits) await ask(call, (sent) => sent === limit);
  });
  await world.run({ untilMs: 60_000 });
  expect(world.failure).toBeUndefined();
  return visited;
}

test('returns to the leader after a lost message, as soon as a follower names it', async () => {
  expect(await visits([['lost', 'lost', 'leads'], [0], [0], [0], [0]])).toBe('01020');
});

test('returns after a timeout once a majority follows the leader', async () => {
  expect(await visits([['timeout', 'leads'], [0], [0], [0], [0]])).toBe('0120');
});

test('does not wait again for a leader that is cut off with a minority', async () => {
  expect(await visits([['timeout'], [0], [4], [4], ['leads']])).toBe('0124');
});

test('returns to a dead leader three times, and then once per round', async () => {
  expect(await visits([['lost'], [0], [0], [0], [0]], [14])).toBe('01020304|01234|0');
});

test('does not return to a server that has refused in this round', async () => {
  expect(await visits([['lost', 1], [0], [0], ['leads']])).toBe('01023');
});

test('leaves a dead server even if each request gives up after one attempt', async () => {
  expect(await visits([['timeout'], [2], ['leads']], [1, 1, 1, 1])).toBe('0122');
});

test('the last hint of a round leads back to the leader without the pause of a round', async () => {
  expect(await visits([['lost', 'lost', 'leads'], [0], [0]])).toBe('01020');
});
