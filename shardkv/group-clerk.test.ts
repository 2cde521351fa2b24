import { describe, expect, test } from 'vitest';
import { replicatedClerkRules, type WrongLeader } from '../kvsrv/index.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { type Peer, World } from '../sim/index.ts';
import type { GroupClerk, Tried } from './contract.ts';
import { groupClerk, groupClerkPorts, makeGroupClerk } from './group-clerk.ts';

/**
 * Returns `server`'s reply to the n-th request that the clerk sends, or undefined for a timeout.
 */
type ReplyScript = (n: number, server: number) => unknown;

interface Request {
  readonly server: number;
  readonly atMs: number;
  readonly method: string;
  readonly args: unknown;
}

interface TestRun {
  readonly result: unknown;
  readonly requests: readonly Request[];
  readonly asked: readonly number[];
}

/** Runs a clerk for a group of three scripted servers that reply within 2 ms or not at all. */
async function runScript(
  script: ReplyScript,
  work: (clerk: GroupClerk) => Promise<unknown>,
  make = makeGroupClerk,
): Promise<TestRun> {
  const world = new World(1, { host: nodeHost() });
  const requests: Request[] = [];
  let result: unknown = 'not finished';
  world.addNode('client', async (env) => {
    const peers = [0, 1, 2].map((server): Peer => ({
      ...env.peer(`s${server}`),
      async call(method, args, { timeoutMs } = {}) {
        requests.push({ server, atMs: env.now(), method, args });
        const reply = script(requests.length, server);
        await env.sleep(reply === undefined ? timeoutMs! : 2);
        return reply;
      },
    }));
    result = await work(make(env, peers)).catch((error: unknown) => String(error));
  });
  await world.run({ untilMs: 60_000 });
  expect(world.failure).toBeUndefined();
  return { result, requests, asked: requests.map(({ server }) => server) };
}

const wrongLeader = (more: Partial<WrongLeader> = {}): WrongLeader => ({
  err: 'ErrWrongLeader',
  ...more,
});
const ok = { err: 'OK' };
const silence = undefined;

/**
 * Returns a script that gives the listed replies in order, and then repeats the last one forever.
 */
const inTurn =
  (...replies: readonly unknown[]): ReplyScript =>
  (n) =>
    replies[Math.min(n, replies.length) - 1];

const put = (clerk: GroupClerk): Promise<Tried<unknown>> =>
  clerk.put({ key: 'k', value: 'v', version: 3 });

describe('a failed request counts as possibly executed', () => {
  test.each([
    {
      what: 'not if no server that was asked led',
      before: [wrongLeader(), wrongLeader()],
      failed: 0,
    },
    { what: 'if no answer came', before: [silence], failed: 1 },
    { what: 'if a leader gave it up', before: [wrongLeader({ isMaybe: true })], failed: 1 },
    { what: 'not if it never began', before: [wrongLeader({ isMaybe: false })], failed: 0 },
    {
      what: 'each of several',
      before: [silence, wrongLeader(), silence, wrongLeader({ isMaybe: true })],
      failed: 3,
    },
  ])('$what', async ({ before, failed }) => {
    const { result } = await runScript(inTurn(...before, ok), put);

    expect(result).toEqual({ reply: ok, sent: before.length + 1, failed });
  });

  test('and not for the next request', async () => {
    const { result } = await runScript(inTurn(silence, ok), async (clerk) => {
      await put(clerk);
      return await put(clerk);
    });

    expect(result).toEqual({ reply: ok, sent: 1, failed: 0 });
  });
});

describe('server selection', () => {
  test('tries each server once per round, and a hinted leader first', async () => {
    const { asked } = await runScript(
      inTurn(wrongLeader({ leader: 2 }), wrongLeader({ leader: 0 }), wrongLeader(), ok),
      put,
    );

    expect(asked).toEqual([0, 2, 1, 2]);
  });

  test('starts with the server that replied last, for any request', async () => {
    const script: ReplyScript = (_n, server) =>
      server === 1 ? { err: 'ErrWrongGroup' } : wrongLeader();
    const { asked } = await runScript(script, async (clerk) => {
      await clerk.get('k');
      await clerk.freezeShard({ shard: 1, num: 2 });
      await clerk.deleteShard({ shard: 1, num: 2 });
    });

    expect(asked).toEqual([0, 1, 1, 1]);
  });

  test('pauses only between rounds', async () => {
    const pauses: number[] = [];
    const { requests } = await runScript(
      inTurn(
        wrongLeader(),
        wrongLeader(),
        wrongLeader(),
        wrongLeader(),
        wrongLeader(),
        wrongLeader(),
        ok,
      ),
      put,
      groupClerk(replicatedClerkRules, {
        ...groupClerkPorts,
        async pause(env, rounds) {
          pauses.push(rounds);
          await env.sleep(1000);
        },
      }),
    );

    expect(pauses).toEqual([1, 2]);
    expect(requests.map(({ atMs }) => atMs)).toEqual([0, 2, 4, 1006, 1008, 1010, 2012]);
  });

  test('tracks concurrent requests separately', async () => {
    // Both requests try the first server, then the second. The third is the leader.
    const { asked, result } = await runScript(
      (_n, server) => (server === 2 ? ok : wrongLeader()),
      (clerk) => Promise.all([put(clerk), put(clerk)]),
    );

    expect(asked).toEqual([0, 0, 1, 1, 2, 2]);
    expect(result).toEqual([1, 2].map(() => ({ reply: ok, sent: 3, failed: 0 })));
  });
});

describe('the givesUp callback', () => {
  test('is called after each failed request with the number sent', async () => {
    const told: number[] = [];
    const { result } = await runScript(inTurn(wrongLeader(), silence, wrongLeader()), (clerk) =>
      clerk.get('k', (sent) => told.push(sent) === 3),
    );

    expect(told).toEqual([1, 2, 3]);
    expect(result).toEqual({ reply: undefined, sent: 3, failed: 1 });
  });

  test('defaults to retrying until there is a reply', async () => {
    const { result } = await runScript(inTurn(...Array<unknown>(40).fill(wrongLeader()), ok), put);

    expect(result).toEqual({ reply: ok, sent: 41, failed: 0 });
  });

  test('is not called after a successful reply', async () => {
    const { result } = await runScript(inTurn(ok), (clerk) => clerk.get('k', () => true));

    expect(result).toEqual({ reply: ok, sent: 1, failed: 0 });
  });
});

test('each request is sent with its own method name and arguments', async () => {
  const { requests } = await runScript(inTurn(ok), async (clerk) => {
    await clerk.get('k');
    await put(clerk);
    await clerk.freezeShard({ shard: 1, num: 2 });
    await clerk.installShard({ shard: 1, num: 2, state: 's' });
    await clerk.deleteShard({ shard: 1, num: 2 });
  });

  expect(requests.map(({ method, args }) => [method, args])).toEqual([
    ['get', { key: 'k' }],
    ['put', { key: 'k', value: 'v', version: 3 }],
    ['freezeShard', { shard: 1, num: 2 }],
    ['installShard', { shard: 1, num: 2, state: 's' }],
    ['deleteShard', { shard: 1, num: 2 }],
  ]);
});

test('an oversized request is rejected with its size and the limit', async () => {
  const script = inTurn(wrongLeader(), { err: 'ErrTooLarge', bytes: 70, most: 60 });
  const { result, asked } = await runScript(script, put);

  expect(String(result)).toMatch(/CommandTooLarge.*70.*60/);
  expect(asked).toEqual([0, 1]);
});

test("a malformed request is rejected with the server's reason", async () => {
  const { result, asked } = await runScript(inTurn({ err: 'ErrInvalid', reason: 'no key' }), put);

  expect([String(result), asked]).toEqual(['RangeError: no key', [0]]);
});
