import { describe, expect, test } from 'vitest';
import { operationInvariant } from '../../framework/authoring/core.ts';
import type { MakeLock } from '../../kvsrv/index.ts';
import { ClusterFailed, withCluster, type KvService } from '../../tools/testing/labs.ts';
import { lockIsExclusive } from '../lab2-kv/checks.ts';

/** Lets three clients hold a lock for 50 ms each. Returns the most that held it at once. */
async function takeTurns(cluster: KvService): Promise<number> {
  let [holders, most] = [0, 0];
  const turns = [0, 1, 2].map(async () => {
    const lock = cluster.client().lock('a');
    await lock.acquire();
    most = Math.max(most, ++holders);
    await cluster.sleep(50);
    holders--;
    await lock.release();
  });
  await Promise.all(turns);
  return most;
}

const open: MakeLock = () => ({ acquire: async () => {}, release: async () => {} });

describe.each(['kv', 'kvraft'] as const)('a lock of %s', (lab) => {
  test('has one holder at a time, despite lost messages', async () => {
    expect(await withCluster(lab, { loss: 0.2 }, takeTurns)).toBe(1);
  });

  test("is the user's own, and fails the lab's check", async () => {
    const layers = { makeLock: open };
    const error: unknown = await withCluster(lab, { layers }, takeTurns).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(ClusterFailed);
    const { check, reason } = error as ClusterFailed;
    expect(check).toBe(lockIsExclusive.name);
    expect(reason).toMatch(/^c\d acquired the lock "a", which c\d still holds/);
  });
});

test('misuse is an error of the test, and leaves the lock usable', async () => {
  await withCluster('kv', { clients: 2 }, async ({ clients }) => {
    const [mine, other] = clients.map((client) => client.lock('a'));
    await expect(mine!.release()).rejects.toThrow('release: c0 does not hold the lock "a"');
    await mine!.acquire();
    await expect(clients[0]!.lock('a').acquire()).rejects.toThrow('c0 already holds the lock "a"');
    await expect(other!.release()).rejects.toThrow('c1 does not hold');
    await clients[1]!.lock('b').acquire();
    await mine!.release();
    await other!.acquire();
  });
  await expect(withCluster('shardkv', {}, async (c) => c.client().lock('a'))).rejects.toThrow(
    'this lab has no locks',
  );
});

test('an invariant sees the calls of a lock after their gets and puts', async () => {
  const seen: string[] = [];
  const spy = operationInvariant('spy', ({ operation: { input, requests } }) => {
    return seen.push(`${input['op']} ${requests.length}`) > 0;
  });
  const history = await withCluster('kv', { invariants: [spy] }, async (cluster) => {
    const lock = cluster.client().lock('a');
    await lock.acquire();
    await lock.release();
    return cluster.history.map(({ input }) => input.op);
  });
  expect(seen).toEqual(['get 1', 'put 1', 'acquire 2', 'get 1', 'put 1', 'release 2']);
  expect(history).toEqual(['get', 'put', 'get', 'put']);
});

test('a timeline shows the put of a lock before the return of its acquire', async () => {
  const never = operationInvariant('never', ({ operation }) => operation.input['op'] !== 'acquire');
  const run = withCluster('kv', { invariants: [never] }, (one) => one.client().lock('a').acquire());
  await expect(run).rejects.toThrow(/its put .* returns OK.* acquire \{name:a\} returns/s);
});
