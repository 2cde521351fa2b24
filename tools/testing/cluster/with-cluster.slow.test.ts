import { setTimeout as realSleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { checkOperations, versionedKvModel } from '../../../porcupine-ts/index.ts';
import { ClusterFailed, loadImplementation, withCluster } from '../labs.ts';
import type { ClusterOptions, KvRaftCluster } from '../labs.ts';
import { checkProperty } from '../../test-support/check-property.ts';

/** Returns the error of a failure. Reading its message would save the run. */
async function failureOf(run: Promise<unknown>): Promise<ClusterFailed> {
  const error = await run.catch((thrown: unknown) => thrown);
  if (error instanceof ClusterFailed) return error;
  throw new Error('the run did not fail', { cause: error });
}

test('the body runs once, and its value and history come back', async () => {
  let runs = 0;
  const implementation = await loadImplementation('examples/kv-async.ts');
  const history = await withCluster(
    'kv',
    { implementation, clients: 2, repeat: true },
    async (kv) => {
      runs++;
      await Promise.all(kv.clients.map((client) => client.put('k', client.id, 0)));
      return kv.history;
    },
  );
  expect(runs).toBe(1);
  expect(history[1]!.call).toBeLessThan(history[0]!.return!);
  expect(checkOperations(versionedKvModel, history).verdict).toBe('ok');
});

test('the history is checked although the body asserts nothing', async () => {
  const run = withCluster('kv', { bug: 'KV5' }, async (cluster) => {
    await cluster.client().put('k', 'v', 0);
    await cluster.client().get('k');
  });
  expect((await failureOf(run)).check).toMatch(/linearizable/);
});

test('a report is built only when it is read, and only once', () => {
  let reports = 0;
  const error = new ClusterFailed({} as never, () => `report ${++reports}`, new Error('site'));
  expect(reports).toBe(0);
  expect(error.stack).toMatch(/^ClusterFailed: report 1\n/);
  expect(error.message).toBe('report 1');
});

test('fc.pre skips a run', async () => {
  const property = fc.property(fc.boolean(), (is) => withCluster('kv', {}, () => fc.pre(is)));
  const { failed, numSkips } = await checkProperty(property, { seed: 1, numRuns: 5 });
  expect([failed, numSkips > 0]).toEqual([false, true]);
});

test('a leader that is cut off is replaced, and its client waits until the network heals', () =>
  withCluster('kvraft', {}, async (cluster) => {
    const [client, old] = [cluster.client(), await cluster.leader()];
    cluster.partition([old, client.id]);
    expect(await cluster.leader()).not.toBe(old);
    const put = client.put('k', 'v', 0);
    expect(await Promise.race([put, cluster.sleep(2000)])).toBeUndefined();
    cluster.heal();
    await expect(client.get('k')).resolves.toMatchObject({ value: 'v' });
  }));

test('the faults of the options reach the leader, and clients that are added later', async () => {
  await withCluster('raft', { partition: 'leader@2s' }, async (cluster) => {
    const old = await cluster.leader();
    await cluster.sleep(2001 - cluster.now());
    expect(await cluster.leader()).not.toBe(old);
  });
  await withCluster('kv', { clients: 1, partition: 'server@0..40s' }, async (cluster) => {
    await cluster.client().get('k');
    expect(cluster.now()).toBeGreaterThan(40_000);
  });
});

test('a job returns keys that contain spaces, and reports a function that throws', async () => {
  const map = (file: string, key: string) => [{ key, value: file }];
  const run = (reduce: () => string) =>
    withCluster('mapreduce', {}, (cluster) => cluster.run({ f: 'a b' }, { map, reduce }));
  expect(await run(() => 'c d')).toEqual({ 'a b': 'c d' });
  await expect(run(() => ''.repeat(-1))).rejects.toThrow(/application throws: reduce of "a b"/);
});

describe('bad input', () => {
  test('a call that cannot return names itself and the faults', async () => {
    const run = withCluster('kvraft', {}, async (cluster) => {
      cluster.crash('s0');
      cluster.partition('s1');
      await cluster.client().put('k', 'v', 0);
    });
    expect((await failureOf(run)).reason).toMatch(
      /^c0.put\("k", "v", 0\) did not return .* crash s0; partition s1 \| s0 s2$/,
    );
  });

  test('a body that polls forever ends', async () => {
    const run = withCluster('kv', {}, async (cluster) => {
      for (;;) await cluster.sleep(10_000);
    });
    expect((await failureOf(run)).reason).toMatch(/after 600 s .* still at sleep\(10000\)/);
  });

  test.each<[RegExp, (cluster: KvRaftCluster) => unknown]>([
    [/without waiting for c0.get\("k"\)/, (c) => void c.client().get('k')],
    [/without waiting for leader\(\)/, (c) => [c.leader(), c.sleep(2000)][1]],
    [/inject: ppm: /, (c) => c.inject({ kind: 'loss', ppm: 'all' as never })],
    [/c0 is assumed not to crash/, (c) => c.inject({ kind: 'crash', node: c.client().id })],
    [/while nothing waited/, (c) => [c.sleep(1).then(() => ''.repeat(-1)), c.sleep(5)][1]],
    [/crash: servers: got a promise/, (c) => c.crash(c.leader() as never)],
    [/used setTimeout.* cluster.sleep/, () => new Promise((done) => setTimeout(done, 1))],
    [/something other than its cluster/, () => realSleep(1)],
    [/unknown node "s3"; choose from s0, s1, s2, or the roles leader/, (c) => c.restart('s3')],
    [/partition: unknown node "c0"/, (c) => c.partition(['c0'])],
    [/c0.put: version: /, (c) => c.client().put('k', 'v', -1)],
    [/cannot be nested/, () => withCluster('kv', {}, () => {})],
  ])('a body is rejected: %s', async (message, body) => {
    await expect(withCluster('kvraft', {}, body)).rejects.toThrow(message);
  });

  test.each<[RegExp, object]>([
    [/"server".*servers/, { server: 5 }],
    [/"rate" does not apply/, { rate: 5 }],
    [/loss: expected a share/, { loss: 10 }],
    [/unknown node "s7"/, { crash: 's7' }],
    [/implementation: expected the result of/, { implementation: 'raft.ts' }],
    [/KV1/, { bug: 'KV1' }],
  ])('an option is rejected: %s', async (message, options) => {
    await expect(withCluster('raft', options, () => {})).rejects.toThrow(message);
  });

  test('a cluster cannot be used after its end', async () => {
    const client = await withCluster('kv', {}, (cluster) => cluster.client());
    expect(() => client.get('k')).toThrow('c0.get was called after its cluster had ended');
  });

  test('the last group cannot leave', () =>
    withCluster('shardkv', {}, (cluster) => expect(cluster.leave(1)).rejects.toThrow('last one')));
});

type Slow = () => Promise<number>;

/* oxlint-disable vitest/valid-expect, unicorn/no-thenable -- These are the bugs under test. */
test.each<[string, (slow: Slow) => unknown]>([
  ['a promise', (slow) => expect(slow()).resolves.toBe(2)],
  ['a negation', (slow) => expect(slow()).resolves.not.toBe(1)],
  ['a soft assertion', (slow) => expect.soft(slow()).resolves.toBe(2)],
  ['a function', (slow) => expect(slow).rejects.toThrow('no')],
  ['a thenable', (slow) => expect({ then: (f: never) => slow().then(f) }).resolves.toBe(2)],
  ['a settled promise', () => expect(Promise.resolve(1)).resolves.toBe(2)],
])('an unawaited assertion on %s fails the test', async (_, assert) => {
  const run = withCluster('kv', {}, async (cluster) => {
    assert(() => cluster.sleep(5000).then(() => 1));
    await cluster.sleep(1);
  });

  await expect(run).rejects.toThrow(/add an await/);
});

test('a task that is cut off gets a warning, but the timeout of a race does not', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  await withCluster('kv', {}, async (cluster) => {
    const timeouts = [cluster.sleep(9000), cluster.sleep(9000).then(() => 'late')];
    await Promise.race([cluster.client().get('k'), ...timeouts]);
  });
  expect(warn).not.toHaveBeenCalled();

  await withCluster('kv', {}, async (cluster) => {
    void (async () => await cluster.sleep(9000))();
    await cluster.sleep(1);
  });
  expect(warn.mock.calls.join()).toContain('cut off a task that still waited for sleep');
});

test('-0 keeps its sign in a command, even if that is first applied after a restart', () =>
  withCluster('raft', { seed: 1, servers: 2 }, async (cluster) => {
    const command = { delta: -0, others: [0, 'minus zero'] };
    const leader = await cluster.leader();
    cluster.crash('follower');
    await cluster.start(leader, command);
    await cluster.sleep(100);
    cluster.crash(leader);
    cluster.restart('all');
    await cluster.submit(-0);

    expect(cluster.applied(await cluster.leader())).toEqual([command, -0]);
  }));

test.each(['kv', 'kvraft'] as const)('-0 is a valid time and version in %s', (lab) =>
  withCluster(lab, { seed: 1 }, async (cluster) => {
    await cluster.sleep(-0);

    expect(await cluster.client().put('k', 'v', -0)).toBe('OK');
  }),
);

test('the side "all" of a cut includes the clients that the body adds', () =>
  withCluster('kv', { cut: 'server:all@0s..2s' }, async (kv) => {
    // The replies are lost, so the client cannot know that its first put was applied.
    expect(await kv.client().put('k', 'v', 0)).toBe('ErrMaybe');
    expect(kv.now()).toBeGreaterThan(2000);
  }));

test('a paused leader is replaced', () =>
  withCluster('kvraft', { pause: 'leader@2s' }, async (cluster) => {
    await cluster.sleep(1990);
    const first = await cluster.leader();
    await cluster.sleep(100);
    await cluster.client().put('k', 'v', 0);
    expect(await cluster.leader()).not.toBe(first);
  }));

test("a job runs the implementation's application by default", async () => {
  const application = { map: (key: string) => [{ key, value: '' }], reduce: () => 'mine' };
  const output = withCluster('mapreduce', { layers: { application } }, (c) => c.run({ a: 'b' }));
  expect(await output).toEqual({ a: 'mine' });
});

test('a stall names a broken assumption, and only a fault that is not tolerated', async () => {
  const stall = (options: ClusterOptions, down: string): Promise<ClusterFailed> =>
    failureOf(
      withCluster('kvraft', { ...options, callTimeoutMs: 100 }, (cluster) => {
        cluster.crash(down);
        return cluster.client().get('k');
      }),
    );
  expect((await stall({}, 's0')).reason).not.toContain('promise');
  expect((await stall({}, 's0,s1')).reason).toContain(
    '2 of 3 servers were down; the service does not promise progress without that many servers',
  );
  expect((await stall({ latency: '300ms' }, 's0')).message.replaceAll(/\s+/g, ' ')).toContain(
    "three round trips fit into the clerk's timeout. A correct implementation may fail it too",
  );
});
