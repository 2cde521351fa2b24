import { expect, test } from 'vitest';
import { makeKvServer, type MakeKvServer } from '../../kvsrv/index.ts';
import { withCluster } from '../../tools/testing/labs.ts';

test('call passes its arguments to a server, and resolves with undefined while it is down', () =>
  withCluster('raft', {}, async (cluster) => {
    const leader = await cluster.leader();

    expect(await cluster.call(leader, 'start', { n: 1 })).toMatchObject({ index: 1 });
    // @ts-expect-error: Raft has no such method.
    await expect(cluster.call(leader, 'noSuch')).rejects.toThrow('has no method "noSuch"');
    await expect(cluster.call('s9', 'getState')).rejects.toThrow('unknown node "s9"');
    cluster.crash(leader);
    expect(await cluster.call(leader, 'getState')).toBeUndefined();
  }));

test('call reaches the servers of labs 4 and 5', async () => {
  const states = [
    await withCluster('kvraft', {}, async (one) => one.call(await one.leader(), 'getState')),
    await withCluster('shardkv', {}, async (one) => one.call(await one.leader(2), 'getState')),
  ];

  expect(states).toMatchObject([{ isLeader: true }, { isLeader: true }]);
});

test('call reaches the Raft below the servers of labs 4 and 5', async () => {
  const request = { op: 'get', key: 'k' };
  const results = [
    await withCluster('kvraft', {}, async (one) => one.call(await one.leader(), 'start', request)),
    await withCluster('shardkv', {}, async (one) =>
      one.call(await one.leader(2), 'start', request),
    ),
  ];

  expect(results).toMatchObject([{ isLeader: true }, { isLeader: true }]);
});

test('call awaits an added method, and rejects a result that JSON would lose', () => {
  const make: MakeKvServer = (env) =>
    Object.assign(makeKvServer(env), { nap: (ms: number) => env.sleep(ms).then(() => ms) });
  return withCluster('kv', { layers: { makeKvServer: make } }, async (cluster) => {
    expect(await cluster.call('server', 'nap' as 'view', ...([50] as unknown as []))).toBe(50);
    expect(cluster.now()).toBeGreaterThanOrEqual(50);
    await expect(cluster.call('server', 'view')).rejects.toThrow('without a Map');
  });
});

test('a method that rejects fails the run', async () => {
  const make: MakeKvServer = (env) =>
    Object.assign(makeKvServer(env), {
      view: undefined,
      fail: () => Promise.reject(new Error('no')),
    }) as never;
  const run = withCluster('kv', { layers: { makeKvServer: make } }, (cluster) =>
    cluster.call('server', 'fail' as 'view'),
  );

  await expect(run).rejects.toMatchObject({ reason: expect.stringContaining('no') as unknown });
});
