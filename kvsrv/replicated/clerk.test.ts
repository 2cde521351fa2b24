import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Peer } from '../../sim/index.ts';
import type { ClerkOptions, KvClerk } from '../index.ts';
import { makeReplicatedKvClerk, replicatedClerkRules } from './clerk.ts';
import type { WrongLeader } from './contract.ts';

/** Returns a server's reply to the n-th request overall. Undefined means a timeout after 1 s. */
type ReplyScript = (n: number, server: number) => unknown;

interface TestRun {
  readonly result: unknown;
  readonly asked: readonly number[];
  readonly atMs: readonly number[];
  readonly args: readonly unknown[];
}

/** Runs a clerk against scripted servers that reply within 2 ms or not at all. */
async function runScript(
  servers: number,
  script: ReplyScript,
  work: (clerk: KvClerk) => Promise<unknown>,
  options?: ClerkOptions,
): Promise<TestRun> {
  const world = new World(1, { host: nodeHost() });
  const requests: { readonly server: number; readonly atMs: number; readonly args: unknown }[] = [];
  let result: unknown = 'not finished';
  world.addNode('client', async (env) => {
    const peers = Array.from({ length: servers }, (_, server): Peer => ({
      ...env.peer(`s${server}`),
      async call(method, args, { timeoutMs } = {}) {
        requests.push({ server, atMs: env.now(), args: [method, args] });
        const reply = script(requests.length, server);
        await env.sleep(reply === undefined ? timeoutMs! : 2);
        return reply;
      },
    }));
    const done = work(makeReplicatedKvClerk(env, peers, options));
    result = await done.catch((error: unknown) => String(error));
  });
  await world.run({ untilMs: 60_000 });
  expect(world.failure).toBeUndefined();
  return {
    result,
    asked: requests.map(({ server }) => server),
    atMs: requests.map(({ atMs }) => atMs),
    args: requests.map(({ args }) => args),
  };
}

const wrongLeader = (more: Partial<WrongLeader> = {}): WrongLeader => ({
  err: 'ErrWrongLeader',
  ...more,
});
const put = (clerk: KvClerk): Promise<unknown> => clerk.put('k', 'v', 3);
const get = (clerk: KvClerk): Promise<unknown> => clerk.get('k');
const found = { value: 'x', version: 4, err: 'OK' };

/** Returns the given replies in order, then repeats the last one forever. */
const inTurn =
  (...replies: readonly unknown[]): ReplyScript =>
  (n) =>
    replies[Math.min(n, replies.length) - 1];

describe('a put returns ErrMaybe only if an earlier attempt may have executed', () => {
  const notHere = wrongLeader();
  const givenUp = wrongLeader({ isMaybe: true });
  const silence = undefined;
  test.each([
    { before: [], err: 'ErrVersion', outcome: 'ErrVersion' },
    { before: [notHere], err: 'ErrVersion', outcome: 'ErrVersion' },
    { before: [notHere, notHere, notHere, notHere], err: 'ErrNoKey', outcome: 'ErrNoKey' },
    { before: [wrongLeader({ isMaybe: false })], err: 'ErrVersion', outcome: 'ErrVersion' },
    { before: [givenUp], err: 'ErrVersion', outcome: 'ErrMaybe' },
    { before: [givenUp, notHere, notHere], err: 'ErrVersion', outcome: 'ErrMaybe' },
    { before: [notHere, givenUp], err: 'ErrNoKey', outcome: 'ErrMaybe' },
    { before: [silence], err: 'ErrVersion', outcome: 'ErrMaybe' },
    { before: [notHere, silence, notHere], err: 'ErrVersion', outcome: 'ErrMaybe' },
    { before: [givenUp, silence], err: 'OK', outcome: 'OK' },
  ])('$before, then $err: $outcome', async ({ before, err, outcome }) => {
    const { result, args } = await runScript(3, inTurn(...before, { err }), put);
    expect(result).toBe(outcome);
    expect(args).toEqual(
      Array.from({ length: before.length + 1 }, () => [
        'put',
        { key: 'k', value: 'v', version: 3 },
      ]),
    );
  });

  test('attempts of a different put do not count', async () => {
    const script = inTurn(wrongLeader({ isMaybe: true }), { err: 'OK' }, { err: 'ErrVersion' });
    const { result } = await runScript(3, script, async (clerk) => [
      await put(clerk),
      await put(clerk),
    ]);
    expect(result).toEqual(['OK', 'ErrVersion']);
  });
});

describe('the clerk sends its request to', () => {
  const leads =
    (leader: number, hint?: number): ReplyScript =>
    (_n, server) =>
      server === leader ? found : wrongLeader(hint === undefined ? {} : { leader: hint });

  test('each server in turn if there is no leader hint', async () => {
    const { asked, result } = await runScript(5, leads(3), get);
    expect([asked, result]).toEqual([[0, 1, 2, 3], found]);
  });

  test('the hinted leader', async () => {
    const { asked } = await runScript(5, leads(3, 3), get);
    expect(asked).toEqual([0, 3]);
  });

  test('the same server for as long as it is the leader', async () => {
    const { asked } = await runScript(5, leads(3, 3), async (clerk) => [
      await get(clerk),
      await put(clerk),
      await get(clerk),
    ]);
    expect(asked).toEqual([0, 3, 3, 3]);
  });

  test('the third server if two servers name each other as the leader', async () => {
    const script: ReplyScript = (_n, server) =>
      server === 2 ? found : wrongLeader({ leader: 1 - server });
    const { asked, result } = await runScript(3, script, get);
    expect([asked, result]).toEqual([[0, 1, 2], found]);
  });

  test.each([7, -1, 0])(
    'the next server if the hint %d is not another valid server',
    async (leader) => {
      const { asked, result } = await runScript(3, leads(2, leader), get);
      expect([asked, result]).toEqual([[0, 1, 2], found]);
    },
  );

  test('every server once per round, regardless of hints', async () => {
    const script: ReplyScript = (n, server) =>
      n > 40 ? found : wrongLeader({ leader: (server * 3 + n) % 5 });
    const { asked } = await runScript(5, script, get);
    for (let round = 0; round < 8; round++) {
      expect(asked.slice(5 * round, 5 * round + 5).toSorted((a, b) => a - b)).toEqual([
        0, 1, 2, 3, 4,
      ]);
    }
  });

  test('another server after one second without a reply', async () => {
    const { asked, atMs } = await runScript(
      3,
      (_n, server) => (server === 1 ? found : undefined),
      get,
    );
    expect([asked, atMs]).toEqual([
      [0, 1],
      [0, 1000],
    ]);
  });

  test('the same server again if there is only one', async () => {
    const { asked } = await runScript(
      1,
      inTurn(wrongLeader(), wrongLeader({ leader: 0 }), found),
      get,
    );
    expect(asked).toEqual([0, 0, 0]);
  });
});

describe('back-off', () => {
  test('pauses only between rounds, for 50, 100 and then 200 ms', async () => {
    const { atMs } = await runScript(2, (n) => (n > 10 ? found : wrongLeader()), get);
    const pauses = atMs.slice(1).map((ms, i) => ms - atMs[i]!);
    expect(pauses).toEqual([2, 52, 2, 102, 2, 202, 2, 202, 2, 202]);
  });

  test('restarts with each operation', async () => {
    const script: ReplyScript = (n) => (n % 5 === 0 ? found : wrongLeader());
    const { atMs } = await runScript(2, script, async (clerk) => [
      await get(clerk),
      await get(clerk),
    ]);
    expect(atMs[5]! - atMs[4]!).toBe(2);
    expect(atMs.slice(5).map((ms) => ms - atMs[5]!)).toEqual(atMs.slice(0, 5));
  });

  test.each([1, 2, 3, 5, 7, 9])('limits the request rate with %d servers', async (servers) => {
    const { atMs } = await runScript(servers, () => wrongLeader(), get);
    expect(atMs.length).toBeGreaterThan(200);
    const most = Math.max(...atMs.map((ms) => atMs.filter((t) => t >= ms && t < ms + 100).length));
    expect(most).toBeLessThanOrEqual(20);
  });
});

describe('the put timeout', () => {
  test('makes a put that keeps failing return ErrMaybe', async () => {
    const { result, atMs } = await runScript(2, () => wrongLeader(), put, { patienceMs: 100 });
    expect(result).toBe('ErrMaybe');
    // The clerk tries both servers in rounds that start at 0, 54 and 158 ms. It gives up at the
    // first failure after its timeout of 100 ms, which is the first request of the third round.
    expect(atMs).toEqual([0, 2, 54, 56, 158]);
  });

  test('does not apply to gets', async () => {
    const script: ReplyScript = (n) => (n > 30 ? found : wrongLeader());
    expect((await runScript(2, script, get, { patienceMs: 0 })).result).toEqual(found);
  });
});

test('a request that is too large for the servers throws in the caller', async () => {
  for (const work of [put, get]) {
    const script = inTurn(wrongLeader(), { err: 'ErrTooLarge', bytes: 12, most: 10 });
    const { result, asked } = await runScript(3, script, work);
    expect(result).toBe('CommandTooLarge: the command has 12 bytes; at most 10 are accepted');
    expect(asked).toEqual([0, 1]);
  }
});

test('concurrent operations of one clerk do not interfere', async () => {
  const script: ReplyScript = (n, server) =>
    n > 15 ? found : wrongLeader({ leader: (server + n) % 3 });
  const { result } = await runScript(3, script, (clerk) => Promise.all([get(clerk), get(clerk)]));
  expect(result).toEqual([found, found]);
});

test('mayHaveHappened is true for a missing reply or an isMaybe reply', () => {
  const { mayHaveHappened } = replicatedClerkRules;
  expect([undefined, wrongLeader(), wrongLeader({ isMaybe: true })].map(mayHaveHappened)).toEqual([
    true,
    false,
    true,
  ]);
});

test('the clerk pauses briefly before it returns to a silent leader', async () => {
  const { asked, atMs } = await runScript(
    3,
    inTurn(undefined, wrongLeader({ leader: 0 }), found),
    get,
  );
  expect(asked).toEqual([0, 1, 0]);
  expect(atMs).toEqual([0, 1000, 1007]);
});

test.each([
  [0, 0],
  [3, 2],
])('the second of three servers names %d, so the next one is %d', (leader, next) => {
  expect(replicatedClerkRules.nextServer(1, 3, wrongLeader({ leader }), new Set([1]))).toBe(next);
});
