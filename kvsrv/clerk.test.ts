import { describe, expect, test } from 'vitest';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { World, type Peer } from '../sim/index.ts';
import { clerkRules } from './clerk-rules.ts';
import { makeKvClerk, type ClerkOptions, type KvClerk, type PutErr } from './index.ts';

/** How many requests are lost before one gets a reply, and what that reply is. */
interface Script {
  readonly losses: number;
  readonly reply: unknown;
}

interface TestRun {
  readonly result: unknown;
  readonly requests: [method: string, args: unknown, atMs: number][];
  readonly endMs: number;
}

/** Runs a clerk against a scripted server. Each request takes 2 ms. */
async function runScript(
  script: Script,
  work: (clerk: KvClerk) => Promise<unknown>,
  options?: ClerkOptions,
): Promise<TestRun> {
  const world = new World(1, { host: nodeHost() });
  const requests: TestRun['requests'] = [];
  let result: unknown = 'not finished';
  let endMs = -1;
  world.addNode('client', async (env) => {
    const peer: Peer = {
      ...env.peer('server'),
      id: 'server',
      async call(method, args) {
        requests.push([method, args, env.now()]);
        await env.sleep(2);
        return requests.length <= script.losses ? undefined : script.reply;
      },
    };
    result = await work(makeKvClerk(env, peer, options));
    endMs = env.now();
  });
  await world.run({ untilMs: 3_600_000 });
  expect(world.failure).toBeUndefined();
  return { result, requests, endMs };
}

const put = (clerk: KvClerk): Promise<unknown> => clerk.put('k', 'v', 3);
const get = (clerk: KvClerk): Promise<unknown> => clerk.get('k');

describe('a put', () => {
  const table: [losses: number, err: PutErr, outcome: string][] = [
    [0, 'OK', 'OK'],
    [0, 'ErrVersion', 'ErrVersion'],
    [0, 'ErrNoKey', 'ErrNoKey'],
    // If a request got no reply, the server may have executed it, so a later error means ErrMaybe.
    [1, 'OK', 'OK'],
    [1, 'ErrVersion', 'ErrMaybe'],
    [1, 'ErrNoKey', 'ErrMaybe'],
    [5, 'OK', 'OK'],
    [5, 'ErrVersion', 'ErrMaybe'],
  ];
  test.each(table)('after %d losses and the reply %s returns %s', async (losses, err, outcome) => {
    const { result, requests } = await runScript({ losses, reply: { err } }, put);
    expect(result).toBe(outcome);
    expect(requests).toHaveLength(losses + 1);
    expect(clerkRules.outcome(err, { sent: losses + 1, failed: losses })).toBe(outcome);
  });

  test('resends the same request 100 ms after each loss', async () => {
    const { requests } = await runScript({ losses: 3, reply: { err: 'OK' } }, put);
    const args = { key: 'k', value: 'v', version: 3 };
    expect(requests).toEqual([0, 102, 204, 306].map((atMs) => ['put', args, atMs]));
  });

  test('never gives up without a timeout', async () => {
    const { result, requests } = await runScript({ losses: Infinity, reply: undefined }, put);
    expect(result).toBe('not finished');
    expect(requests.length).toBeGreaterThan(35_000);
  });

  test('that times out returns ErrMaybe and stops sending', async () => {
    const script = { losses: Infinity, reply: undefined };
    const { result, requests, endMs } = await runScript(script, put, { patienceMs: 250 });
    expect(result).toBe('ErrMaybe');
    // Requests fail at 2, 104, 206 and 308 ms. The clerk stops at the first failure after its
    // timeout of 250 ms, so it has sent 4 requests and returns at 308 ms.
    expect([requests.length, endMs]).toEqual([4, 308]);
  });

  test('with a timeout of zero is sent once', async () => {
    const script = { losses: 1, reply: { err: 'OK' } };
    const { result, requests } = await runScript(script, put, { patienceMs: 0 });
    expect([result, requests.length]).toEqual(['ErrMaybe', 1]);
  });

  test('that gets a reply in time is not affected by its timeout', async () => {
    const script = { losses: 2, reply: { err: 'ErrVersion' } };
    const { result, requests } = await runScript(script, put, { patienceMs: 250 });
    expect([result, requests.length]).toEqual(['ErrMaybe', 3]);
  });

  test('counts only its own lost requests', async () => {
    const script = { losses: 2, reply: { err: 'ErrVersion' } };
    const { result } = await runScript(script, async (clerk) => [
      await clerk.put('k', 'v', 1),
      await clerk.put('k', 'v', 2),
    ]);
    expect(result).toEqual(['ErrMaybe', 'ErrVersion']);
  });
});

describe('a get', () => {
  test('retries until it gets a reply, regardless of the put timeout', async () => {
    for (const reply of [
      { value: 'x', version: 4, err: 'OK' },
      { value: '', version: 0, err: 'ErrNoKey' },
    ]) {
      const { result, requests } = await runScript({ losses: 20, reply }, get, { patienceMs: 5 });
      expect(result).toEqual(reply);
      expect(requests).toHaveLength(21);
      expect(requests[20]).toEqual(['get', { key: 'k' }, 20 * 102]);
    }
  });
});
