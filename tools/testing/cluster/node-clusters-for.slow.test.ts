import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { checkProperty } from '../../test-support/check-property.ts';
import { schedules } from '../../../framework/definitions/define/world-choices.ts';
import { loadDesign } from '../../../scenarios/testing/designs/design.ts';
import { designs } from '../../../scenarios/testing/designs/designs.ts';
import { BODIES, type Lab } from '../node-property-bodies.ts';
import {
  ClusterFailed,
  clustersFor,
  withCluster,
  type ClusterOptions,
  type PacedFault,
} from '../labs.ts';
import { asWholeTest } from '../test-runner/whole-test.ts';

const LABS = Object.keys(BODIES) as Lab[];
const BUSY = { neighbours: 3, startAtMs: 2000, recoverAtMs: 3000 };

describe('clustersFor', () => {
  test.each(LABS)('generates plain data for %s, with faults and neighbours', async (lab) => {
    const clusters = await fc.sample(clustersFor(lab), { seed: 1, numRuns: 20 });

    expect(JSON.parse(JSON.stringify(clusters))).toStrictEqual(structuredClone(clusters));
    expect(clusters.every(({ neighbours = 0 }) => neighbours > 0)).toBe(true);
    expect(clusters.flatMap(({ faults }) => faults).length).toBeGreaterThan(200);
  });

  test('keeps fixed options, and names no node that they remove', async () => {
    const fixed = { servers: 2, neighbours: 0, maxRaftState: undefined };
    const clusters = await fc.sample(clustersFor('kvraft', fixed), { seed: 1, numRuns: 20 });
    const [calm] = await fc.sample(clustersFor('raft', { faults: [] }), { numRuns: 1 });

    expect(new Set(clusters.map(({ servers }) => servers))).toEqual(new Set([2]));
    expect(new Set(clusters.map(({ maxRaftState }) => maxRaftState)).size).toBeGreaterThan(2);
    expect(JSON.stringify(clusters)).toMatch(/"s1"/);
    expect(JSON.stringify(clusters)).not.toMatch(/"(s2|n0)"/);
    expect(calm!.faults).toEqual([]);
  });

  test.each([
    ['raft', { server: 3 }, /^clustersFor: .*"server"/],
    ['raft', { servers: 0 }, /^clustersFor: servers: /],
    ['kv', { servers: 3 }, /^clustersFor: servers: /],
    ['kvraft', { controllers: 1 }, /^clustersFor: .*"controllers"/],
    ['shardkv', { neighbours: -1 }, /^clustersFor: neighbours: /],
    ['raft', { profile: 'wan2' }, /^clustersFor: .*profile/],
    ['raft', 3, /^clustersFor: expected an object/],
    ['paxos', {}, /^clustersFor: unknown lab "paxos"/],
  ])('rejects %s with %j', (lab, fixed, message) => {
    expect(() => clustersFor(lab as Lab, fixed as ClusterOptions)).toThrow(message);
  });

  describe.each<ClusterOptions>([
    { faults: [{ id: 'late', kind: 'crash', node: 'server', atMs: 500_000 }] },
    { crash: 'server@500s' },
  ])('with the idle fault of %j added to a copy of its options', (added) => {
    async function runWith(fixed: ClusterOptions): Promise<unknown> {
      const [drawn] = await fc.sample(clustersFor('kv', fixed), { seed: 1, numRuns: 1 });
      const options = { ...drawn, ...added };
      return await asWholeTest(() => withCluster('kv', options, (one) => one.client().get('k')));
    }

    test('is vacuous', () => expect(runWith({})).rejects.toThrow(/vacuous.*no effect/s));

    test('passes if the user allows that', () =>
      expect(runWith({ allow: ['idle-fault'] })).resolves.toBeDefined());
  });

  test('shrinks to the plain cluster if the body alone fails', async () => {
    const property = fc.property(clustersFor('kvraft'), () => false);
    const { counterexample } = await checkProperty(property, { seed: 1 });

    expect(counterexample).toEqual([
      { seed: expect.any(Number), allow: ['idle-fault'], faults: [] },
    ]);
  });

  test('shrinks a bug of locks to a failure, and not to a cluster without a lock', async () => {
    const property = fc.property(clustersFor('kv', { bug: 'LK7' }), BODIES.kv);
    const { errorInstance, counterexample } = await checkProperty(property, { seed: 1 });

    expect(errorInstance).toBeInstanceOf(ClusterFailed);
    expect(counterexample![0].neighbours).toBeGreaterThan(3);
  });

  test('removes faults and options first, and then changes times in few steps', async () => {
    type Options = Omit<ClusterOptions, 'faults'> & { readonly faults: readonly PacedFault[] };
    const isNeeded = ({ afterCalls, atMs, untilMs }: PacedFault): boolean =>
      afterCalls > 0 && untilMs - atMs > 100;
    const tried: Options[] = [];
    const property = fc.property(clustersFor('kvraft'), (options) => {
      tried.push(options as Options);
      return !tried.at(-1)!.faults.some(isNeeded);
    });
    const { counterexample, numRuns } = await checkProperty(property, { seed: 1 });
    const [first, ...steps] = tried.slice(numRuns - 1);
    const times = ({ kind, atMs, untilMs }: PacedFault): string => `${kind} ${atMs} ${untilMs}`;
    const original = first!.faults.map(times);
    const retimed = steps.filter(({ faults }) =>
      faults.some((one) => isNeeded(one) && !original.includes(times(one))),
    );
    const [fault] = (counterexample![0] as Options).faults;

    expect(first!.faults.length).toBeGreaterThan(10);
    expect(counterexample).toEqual([
      { seed: first!.seed, allow: first!.allow, faults: [{ ...fault, atMs: 0 }] },
    ]);
    expect(fault!.untilMs).toBeLessThanOrEqual(200);
    expect(new Set(retimed.map(({ faults }) => faults.length))).toEqual(new Set([1]));
    expect(retimed.length).toBeLessThanOrEqual(5);
  });

  test('gives a counterexample that fails when pasted, and names the neighbours', async () => {
    const property = fc.property(clustersFor('kvraft', { bug: 'K13' }), BODIES.kvraft);
    const { counterexample } = await checkProperty(property, { seed: 1 });
    const pasted = JSON.parse(JSON.stringify(counterexample![0])) as ClusterOptions;
    const error = (await BODIES.kvraft(pasted).catch((one: unknown) => one)) as ClusterFailed;

    expect(pasted.faults!.length).toBeLessThanOrEqual(2);
    expect(error).toBeInstanceOf(ClusterFailed);
    expect(error.message).toMatch(/the lab's own clients \(n0.*\) made \d+ (get|put)s/);
  });
});

describe('neighbours', () => {
  test('are missing from history, but not from inspect', async () => {
    const { cluster, keys } = await withCluster('kv', { ...BUSY, neighbours: 6 }, async (own) => {
      expect(own.now()).toBe(2000);
      await own.client().put('k', 'v', 0);
      return { cluster: own, keys: [...own.inspect('server')!.entries.keys()] };
    });

    expect(cluster.history.map(({ input }) => input.key)).toEqual(['k']);
    expect(keys).toEqual(expect.arrayContaining(['k', 'neighbour/k0']));
    expect(keys.join()).toContain('neighbour/l0');
  });

  test('are missing from applied, which keeps duplicates, but not from log indexes', () =>
    withCluster('raft', BUSY, async (cluster) => {
      for (const command of ['n0.0', 'n0.0'])
        expect(await cluster.submit(command)).toBeGreaterThan(9);
      await cluster.sleep(500);

      expect(cluster.applied('s0')).toEqual(['n0.0', 'n0.0']);
      expect(cluster.history).toHaveLength(2);
      await expect(cluster.submit('neighbour/x')).rejects.toThrow("only a neighbour's command");
    }));

  test('give the shards back to group 1 when the body asks for the configuration', () =>
    withCluster('shardkv', { ...BUSY, controllers: 2 }, async (cluster) => {
      const { num, shards, groups } = await cluster.config();
      await cluster.sleep(500);

      expect(num).toBeGreaterThan(3);
      expect([new Set(shards), Object.keys(groups)]).toEqual([new Set([1]), ['1']]);
      expect((await cluster.config()).num).toBe(num);
    }));

  test('make a shard move in pieces', async () => {
    const options = { ...BUSY, neighbours: 4 };
    await withCluster('shardkv', options, async (cluster) => {
      const sizes = cluster
        .inspect(await cluster.leader(1))!
        .shards.map(({ entries }) => JSON.stringify([...entries]).length);

      expect(Math.max(...sizes)).toBeGreaterThan(131_072);
      await cluster.join(2);
      await cluster.leave(1);
    });
  });

  test('do not hold up a job if the body cuts them off', () =>
    withCluster('mapreduce', { neighbours: 2 }, async (cluster) => {
      cluster.partition([...cluster.servers, 'coordinator', 'files']);

      expect(await cluster.run(['a'])).toEqual({ a: '1' });
    }));
});

describe('the check of recovery', () => {
  test("ends the body's faults, and ignores the calls that it has left behind", () =>
    withCluster('kvraft', { ...BUSY, clients: 2 }, async (cluster) => {
      const [holder, waiter] = cluster.clients.map((client) => client.lock('a'));
      await holder!.acquire();
      await Promise.race([waiter!.acquire(), cluster.sleep(100)]);
      cluster.crash(cluster.servers);
    }));

  test('finds a bug after the body has returned', async () => {
    const body = (): void => {};
    const options = { bug: 'R47', neighbours: 1 };

    await withCluster('raft', options, body);
    await expect(
      withCluster('raft', { ...options, recoverAtMs: 1000 }, body),
    ).rejects.toMatchObject({
      check: 'all servers apply the same log after the faults have ended',
    });
  });
});

describe('withCluster', () => {
  test.each(LABS)('runs %s with every schedule', async (lab) => {
    for (const schedule of schedules)
      for (const seed of schedule === 'random' ? [1, 2, 3, 4] : [1])
        await BODIES[lab]({ seed, schedule });
  });

  test('lets a Raft without files of its own read its persister late on disk storage', async () => {
    const design = designs.find(({ name }) => name === 'Raft that takes harmless liberties')!;
    const options = { storage: 'disk', implementation: await loadDesign(design) } as const;

    await expect(BODIES.raft(options)).resolves.toBeUndefined();
  });

  test.each(['types', 'to', 'filter'])('rejects a function as the %s of a fault', async (field) => {
    const fault = { kind: 'loss', ppm: 1_000_000, [field]: () => false } as const;
    const problem = `${field}: expected plain data`;
    const faults = [{ ...fault, atMs: 0 }];

    await expect(withCluster('raft', { faults }, () => {})).rejects.toThrow(problem);
    await expect(withCluster('raft', {}, (one) => one.inject(fault))).rejects.toThrow(problem);
  });

  test('lets client be the callback of map', () =>
    withCluster('kv', {}, (cluster) => {
      const clients = ([null, 7] as never[]).map(cluster.client);

      expect(clients.map(({ id }) => id)).toEqual(['c0', 'c1']);
    }));

  test('overlaps the calls of a concurrent client, and says once that others queue', async () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    const overlaps = (concurrent?: boolean): Promise<boolean[]> =>
      withCluster('kv', { latency: '10ms' }, async (cluster) => {
        const client = cluster.client({ concurrent });
        await Promise.all([client.put('a', '1', 0), client.put('b', '1', 0)]);
        await client.get('a');
        const [first, second, third] = cluster.history;
        expect(third!.clientId).toBe('c0');
        return [second!.call < first!.return!, third!.call < second!.return!];
      });

    expect(await overlaps(true)).toEqual([true, false]);
    expect(await overlaps(false)).toEqual([false, false]);
    expect(warn).not.toHaveBeenCalled();
    expect([await overlaps(), await overlaps()]).toEqual([
      [false, false],
      [false, false],
    ]);
    expect(warn.mock.calls).toEqual([[expect.stringContaining('concurrent: true'), 'Faultlab']]);
    warn.mockRestore();
  });
});
