import { describe, expect, test, vi } from 'vitest';
import {
  makeKvClerk,
  makeKvServer,
  makeReplicatedKvClerk,
  type KvClerk,
} from '../../kvsrv/index.ts';
import { makeWorker } from '../../mapreduce/index.ts';
import { makeRaft, type MakeRaft } from '../../raft/index.ts';
import { makeShardClerk } from '../../shardkv/index.ts';
import { profiles } from '../../sim/network/profile.ts';
import {
  ClusterFailed,
  withCluster,
  type ClusterControls,
  type KvService,
} from '../testing/labs.ts';

/** Returns the failed check and its reason, or `pass`. Reading the message would save the run. */
function outcomeOf(run: Promise<unknown>): Promise<string> {
  return run.then(
    () => 'pass',
    (error: unknown) =>
      error instanceof ClusterFailed ? `${error.check}: ${error.reason}` : String(error),
  );
}

async function returns(cluster: ClusterControls, call: Promise<unknown>): Promise<boolean> {
  return await Promise.race([call.then(() => true), cluster.sleep(3000).then(() => false)]);
}

describe('a body that asserts nothing still has its lab checked', () => {
  const forgetful =
    <A extends unknown[]>(make: (...args: A) => KvClerk) =>
    (...args: A): KvClerk => {
      const clerk = make(...args);
      const get: KvClerk['get'] = async (key) => ({ ...(await clerk.get(key)), value: 'other' });
      return { put: (...put) => clerk.put(...put), get };
    };

  test.for([
    ['kv', { makeKvClerk: forgetful(makeKvClerk) }],
    ['kvraft', { makeReplicatedKvClerk: forgetful(makeReplicatedKvClerk) }],
    ['shardkv', { makeShardClerk: forgetful(makeShardClerk) }],
  ] as const)('%s', async ([lab, layers]) => {
    const run = withCluster(lab, { layers }, async (cluster: KvService) => {
      await cluster.client().put('k', 'v', 0);
      await cluster.client().get('k');
    });

    expect(await outcomeOf(run)).toMatch(/^the history is linearizable/);
  });

  test('raft', async () => {
    const garbling: MakeRaft = (env, peers, me, persister, apply) =>
      makeRaft(env, peers, me, persister, (message) =>
        apply(message.kind === 'command' ? { ...message, command: me } : message),
      );
    const run = withCluster('raft', { layers: { makeRaft: garbling } }, async (cluster) => {
      await cluster.start(await cluster.leader(), 'x');
      await cluster.sleep(500);
    });

    expect(await outcomeOf(run)).toMatch(/appl/);
  });

  test('mapreduce', async () => {
    const wrong: typeof makeWorker = (env, host, app) =>
      makeWorker(env, host, { ...app, reduce: () => '0' });
    const run = withCluster('mapreduce', { layers: { makeWorker: wrong } }, (job) =>
      job.run(['a']),
    );

    expect(await outcomeOf(run)).toMatch(/sequential run/);
  });
});

test('a crash loses unsynced writes, unless the disk is perfect', async () => {
  const survivors = async (options: { disk?: string }): Promise<Set<boolean>> => {
    const found = new Set<boolean>();
    const probing: typeof makeKvServer = (env) => {
      const server = makeKvServer(env);
      if (env.incarnation === 1) env.disk.write('note', 'unsynced');
      else found.add(env.disk.read('note') === 'unsynced');
      return server;
    };
    for (let seed = 1; seed <= 8; seed++) {
      await withCluster(
        'kv',
        { seed, layers: { makeKvServer: probing }, ...options },
        async (kv) => {
          await kv.sleep(1);
          kv.restart('server');
          await kv.sleep(1);
        },
      );
    }
    return found;
  };

  expect(await survivors({})).toContain(false);
  expect([...(await survivors({ disk: 'perfect' }))]).toEqual([true]);
});

describe('the option profile', () => {
  const interrupt = async (cluster: ClusterControls, call: Promise<unknown>): Promise<void> => {
    cluster.partition(cluster.servers[0]!);
    await cluster.sleep(500);
    cluster.heal();
    await call;
  };
  const putAndGet = async (cluster: KvService): Promise<void> => {
    await interrupt(cluster, cluster.client().put('k', 'v', 0));
    expect((await cluster.client().get('k')).value).toBe('v');
  };

  test.for([...profiles.keys()])('the reference of each lab passes on %s', async (profile) => {
    await withCluster('mapreduce', { profile }, (job) => interrupt(job, job.run(['a b', 'b'])));
    await withCluster('raft', { profile }, (raft) => interrupt(raft, raft.submit('x')));
    for (const lab of ['kv', 'kvraft', 'shardkv'] as const)
      await withCluster(lab, { profile }, putAndGet);
  });

  test.for([
    [undefined, 'OK'],
    ['lan', 'ErrNoKey'],
  ])('%s decides whether a partition drops a request in flight', ([profile, expected]) =>
    withCluster('kv', { profile, latency: '100ms', repeat: true }, async (cluster) => {
      const put = cluster.client().put('k', 'v', 0);
      await cluster.sleep(50);
      cluster.partition('c0');
      await cluster.sleep(500);
      expect((await cluster.client().get('k')).err).toBe(expected);
      cluster.heal();
      await put;
    }),
  );

  test('a failure names the assumption that the profile breaks', async () => {
    const reportOf = (profile: string, body: (cluster: KvService) => unknown): Promise<unknown> =>
      withCluster('kv', { profile }, body).catch((error: Error) =>
        error.message.replaceAll(/\s+/g, ' '),
      );
    const wrong = (): void => expect(1).toBe(2);
    const stuck = (cluster: KvService): Promise<unknown> => {
      cluster.crash('server');
      return cluster.client().get('k');
    };

    expect(await reportOf('vopr', wrong)).toContain(
      'assumption that the network does not duplicate',
    );
    expect(await reportOf('jepsen', stuck)).toContain('the profile jepsen loses 20%');
    expect(await reportOf('lab-unreliable', stuck)).not.toContain('assumption');
  });
});

test('a one-way cut loses only the replies, until it is healed', () =>
  withCluster('kv', { clients: 2, repeat: true }, async (cluster) => {
    const id = cluster.cut('server', 'c0');
    const put = cluster.clients[0]!.put('k', 'v', 0);
    expect(await returns(cluster, put)).toBe(false);
    expect((await cluster.clients[1]!.get('k')).value).toBe('v');
    cluster.heal(id);
    expect(await put).toBe('ErrMaybe');
  }));

test('a paused leader is replaced, and catches up after heal', () =>
  withCluster('raft', { repeat: true }, async (cluster) => {
    const old = await cluster.leader();
    cluster.pause('leader');
    cluster.inject({ kind: 'loss', ppm: 1_000_000, to: old });
    await cluster.submit('x');
    expect(cluster.applied(old)).toEqual([]);
    cluster.heal();
    await cluster.sleep(3000);
    await cluster.submit('y');
    await cluster.sleep(500);
    expect(cluster.applied(old)).toEqual(['x', 'y']);
  }));

test('a partition separates whole groups from the controller, and all servers from clients', () =>
  withCluster('shardkv', { groups: 2 }, async (cluster) => {
    await cluster.config();
    cluster.partition('all');
    expect(await returns(cluster, cluster.client().get('k'))).toBe(false);
    cluster.partition(cluster.servers);
    expect(await returns(cluster, cluster.client().get('k'))).toBe(true);
    cluster.partition('g1');
    expect(await returns(cluster, cluster.join(2))).toBe(false);
  }));

test('the sides of a partition take different servers', () =>
  withCluster('raft', {}, async (cluster) => {
    await cluster.leader();
    cluster.partition('follower', 'follower');
    expect(await returns(cluster, cluster.submit('x'))).toBe(false);
  }));

test('faults without an effect, and a list of latencies, get warnings', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const faults = [{ kind: 'pause', node: 's0', atMs: 9000 }] as const;
  await withCluster('raft', { latency: [5, 50], faults }, async (cluster) => {
    await cluster.sleep(1);
    cluster.pause('leader');
  });
  // Without this run, the test would be vacuous.
  await withCluster('raft', { latency: 5 }, async (cluster) => {
    await cluster.leader();
    cluster.pause('leader');
  });
  const texts = warn.mock.calls.map(([text]) => text).join('\n');
  warn.mockRestore();

  expect(texts).toMatch(/55 ms.*'5ms..50ms'[^]*"leader" stood for no node[^]*s0.* had no effect/);
});

test('only an explicit callTimeoutMs limits a call while others return', async () => {
  const body = async (cluster: KvService): Promise<void> => {
    const blocked = cluster.client();
    cluster.partition(blocked.id);
    const call = blocked.get('k');
    for (let i = 0; i < 4; i++) await cluster.sleep(10_000);
    cluster.heal();
    await call;
  };

  expect(await outcomeOf(withCluster('kv', {}, body))).toBe('pass');
  expect(await outcomeOf(withCluster('kv', { callTimeoutMs: 30_000 }, body))).toContain(
    ': c0.get("k") did not return within 30 s',
  );
});

test('two submits of equal commands are two entries', () =>
  withCluster('raft', {}, async (cluster) => {
    const leader = await cluster.leader();
    cluster.inject({ kind: 'loss', ppm: 1_000_000 });
    const first = cluster.submit('inc');
    await cluster.sleep(20);
    cluster.heal();
    cluster.partition(leader);
    const others = Array.from({ length: 3 }, (_, i) =>
      cluster.sleep(25 * i).then(() => cluster.submit('inc')),
    );
    expect(new Set(await Promise.all([first, ...others])).size).toBe(4);
  }));

test('a body cannot change the simulation through a result', () =>
  withCluster('shardkv', { groups: 2 }, async (cluster) => {
    ((await cluster.join(2)).groups[2] as string[]).length = 0;
    await cluster.client().get('k');
    expect(() => Object.assign(cluster.history[0]!.output!, { value: 'x' })).toThrow('read only');
    expect(cluster.serversOf(2)).toHaveLength(3);
  }));

describe('after the body has returned', () => {
  test('the loser of a race ends quietly', () =>
    withCluster('kv', { repeat: true }, async (cluster) => {
      cluster.crash('server');
      expect(await Promise.race([cluster.client().get('k'), Promise.resolve(1)])).toBe(1);
    }));

  test.for<[string, (cluster: KvService) => unknown]>([
    ['resolves', (cluster) => expect(cluster.sleep(9000)).resolves.toBe('never')],
    ['a helper', async (cluster) => expect(await cluster.client().get('k')).toBe('never')],
  ])('an assertion in %s still fails', async ([, assert]) => {
    const run = withCluster('kvraft', {}, async (cluster) => {
      void assert(cluster);
      await cluster.sleep(1);
    });

    expect(await outcomeOf(run)).toContain('was rejected while nothing waited for it');
  });
});
