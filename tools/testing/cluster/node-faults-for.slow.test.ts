import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import type { JsonObject } from '../../../framework/definitions/define/plan.ts';
import { openPlan } from '../../../framework/definitions/define/stored-plan.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import {
  ClusterFailed,
  faultsFor,
  withCluster,
  type ClusterOptions,
  type KvService,
  type PacedFault,
} from '../labs.ts';
import { asWholeTest } from '../test-runner/whole-test.ts';
import { checkProperty } from '../../test-support/check-property.ts';

const sample = (arbitrary: fc.Arbitrary<PacedFault[]>): Promise<PacedFault[][]> =>
  fc.sample(arbitrary, { seed: 1, numRuns: 300 });
const kindsOf = (lists: PacedFault[][]): Set<string> => new Set(lists.flat().map((f) => f.kind));

async function putAndGet(cluster: KvService): Promise<number> {
  const client = cluster.client();
  await client.put('k', 'v', 0);
  await client.get('k');
  return cluster.now();
}

describe('faultsFor', () => {
  test.each(['mapreduce', 'kv', 'raft', 'kvraft', 'shardkv'] as const)(
    'generates every family for %s, and never more than 10% of drift',
    async (lab) => {
      const lists = await sample(faultsFor(lab));
      const driftOf = (faults: PacedFault[], sign: number): number =>
        faults.reduce(
          (ppm, f) => ppm + Math.max(0, f.kind === 'clock' ? sign * (f.driftPpm ?? 0) : 0),
          0,
        );

      expect([...kindsOf(lists)]).toEqual(
        expect.arrayContaining(['crash', 'partition', 'pause', 'duplicate', 'clock', 'disk-error']),
      );
      for (const sign of [1, -1])
        expect(Math.max(...lists.map((faults) => driftOf(faults, sign)))).toBe(100_000);
    },
  );

  test('wipes only the disks of MapReduce workers, unless they share one', async () => {
    const wipesOf = async (lab: 'mapreduce' | 'kvraft'): Promise<PacedFault[]> =>
      (await sample(faultsFor(lab)))
        .flat()
        .filter((one) => one.kind === 'crash' && one.wipe === true);
    const faults = (await wipesOf('mapreduce')).filter(({ atMs }) => atMs > 100 && atMs < 300);

    expect(await wipesOf('kvraft')).toEqual([]);
    expect(faults).not.toEqual([]);
    for (const intermediate of ['local', 'shared'] as const) {
      const options = { faults: faults.slice(0, 12), intermediate };
      await withCluster('mapreduce', options, (cluster) => cluster.run(['a', 'b', 'c', 'd']));
    }
  });

  test('lets the reference pass the check of recovery, which needs heal()', async () => {
    const recovers = (heals: boolean): Promise<void> =>
      fc.assert(
        fc.property(fc.nat(), faultsFor('raft'), (seed, faults) =>
          withCluster('raft', { seed, faults }, async (cluster) => {
            for (const command of [1, 2, 3]) await cluster.submit(command);
            if (heals) cluster.heal();
            await cluster.sleep(5000);
            await cluster.submit('last');
            await cluster.sleep(1000);
            for (const server of cluster.servers) expect(cluster.applied(server)).toContain('last');
          }),
        ),
        { seed: 2, numRuns: 40, endOnFailure: true },
      );

    await recovers(true);
    await expect(recovers(false)).rejects.toThrow('Property failed');
  });

  test('generates only the kinds that are asked for', async () => {
    const lists = await sample(faultsFor('raft', { kinds: ['pause', 'clock'] }));

    expect(kindsOf(lists)).toEqual(new Set(['pause', 'clock']));
  });

  test.each([
    [['paxos'], 'unknown lab "paxos"; use one of: mapreduce, kv, raft, kvraft, shardkv'],
    [['raft', { kinds: ['bit-rot'] }], 'unknown kind "bit-rot"; use one of: crash, partition,'],
    [['raft', { kinds: [] }], 'expected a list with any of: crash,'],
    [['raft', { kind: ['crash'] }], 'kinds'],
  ])('rejects %j', (args, message) => {
    expect(() => faultsFor(...(args as ['raft']))).toThrow(message);
  });

  test('shrinks to the faults that matter, which replay from a path or when pasted', async () => {
    const run = async (seed: number, faults: PacedFault[]): Promise<void> => {
      await withCluster('kv', { seed, faults, bug: 'KV1' }, putAndGet);
    };
    const property = fc.property(fc.nat(), faultsFor('kv'), run);
    const found = await checkProperty(property, { seed: 1 });
    const again = await checkProperty(property, {
      seed: 1,
      path: found.counterexamplePath!,
      endOnFailure: true,
    });
    const [seed, faults] = JSON.parse(fc.stringify(found.counterexample)) as [number, PacedFault[]];

    expect(faults).not.toEqual([]);
    for (const i of faults.keys()) await run(seed, faults.toSpliced(i, 1));
    expect(again.counterexample).toEqual(found.counterexample);
    await expect(run(seed, faults)).rejects.toBeInstanceOf(ClusterFailed);
  });
});

describe('a fault with afterCalls', () => {
  const crash: PacedFault = { kind: 'crash', node: 'all', afterCalls: 1, atMs: 0, untilMs: 5000 };
  const run = (options: ClusterOptions): Promise<number> =>
    withCluster('kvraft', options, putAndGet);

  test('starts when that many calls have returned, and ends after its duration', async () => {
    const [putMs, getMs] = await withCluster('kv', { faults: [crash] }, async (cluster) => {
      const client = cluster.client();
      await cluster.sleep(100);
      await client.put('k', 'v', 0);
      return [cluster.now(), await client.get('k').then(() => cluster.now())];
    });

    expect(putMs).toBeLessThan(110);
    expect(getMs).toBeGreaterThan(5100);
  });

  test.each(['leader', 'c0'])('waits for %s', async (name) => {
    const faults: PacedFault[] = [
      { kind: 'pause', node: name, afterCalls: 0, atMs: 0, untilMs: 300 },
    ];
    const pausedMs = async (options: ClusterOptions): Promise<number> =>
      await withCluster('kvraft', options, async (cluster) => {
        await cluster.leader();
        return await putAndGet(cluster);
      });

    expect(await pausedMs({ faults })).toBeGreaterThan((await pausedMs({})) + 150);
  });

  test('waits for the restart of the only follower, although the leader stays', async () => {
    const faults: PacedFault[] = [{ ...crash, node: 'follower', afterCalls: 2, atMs: 1 }];

    const getMs = await withCluster('kvraft', { servers: 2, faults }, async (cluster) => {
      const follower = (await cluster.leader()) === 's0' ? 's1' : 's0';
      const client = cluster.client();
      await client.put('k', 'v', 0);
      cluster.crash(follower);
      await cluster.sleep(20);
      cluster.restart(follower);
      await cluster.sleep(20);
      await client.get('k');
      return cluster.now();
    });

    expect(getMs).toBeGreaterThan(5000);
  });

  test.each<[string, PacedFault]>([
    ['is in force', { kind: 'loss', ppm: 1e6, afterCalls: 0, atMs: 0, untilMs: 5000 }],
    ['waits for its time', { ...crash, afterCalls: 0, atMs: 100 }],
    ['waits for its node', { ...crash, kind: 'pause', node: 'c0', afterCalls: 0 }],
    ['waits for a call', crash],
  ])('is over after heal() if it %s', async (_, fault) => {
    const endMs = (heals: boolean): Promise<number> =>
      withCluster('kv', { faults: [fault] }, async (cluster) => {
        await cluster.sleep(50);
        if (heals) cluster.heal();
        await cluster.sleep(100);
        return await putAndGet(cluster);
      });

    expect(await endMs(false)).toBeGreaterThan(4000);
    expect(await endMs(true)).toBeLessThan(200);
  });

  test('makes a plan of 0.21.0 old, because heal() did not end it then', () => {
    const isOld = (params: JsonObject): boolean => {
      const scenario = new Registry(packs).scenario('kv/calls');
      const stored = { ...makePlan(scenario, '1', { params }), faultlab: '0.21.0' };
      return openPlan(scenario, stored).old !== undefined;
    };

    expect([isOld({}), isOld({ pacedFaults: [] })]).toEqual([false, true]);
  });

  test("does not count towards a call's limit, unlike the time after it", async () => {
    expect(await run({ faults: [crash], callTimeoutMs: 4000 })).toBeGreaterThan(5000);
    await expect(
      withCluster('kvraft', { faults: [crash], callTimeoutMs: 4000 }, async (cluster) => {
        await cluster.leader();
        cluster.crash('all');
        await putAndGet(cluster);
      }),
    ).rejects.toMatchObject({ reason: expect.stringContaining('callTimeoutMs') as unknown });
  });

  test('may still wait for a new leader when the body ends, without a vacuous test', async () => {
    const faults: PacedFault[] = [crash, { ...crash, node: 'leader', atMs: 1 }];
    const body = withCluster('raft', { faults }, async (cluster) => {
      await cluster.leader();
      await cluster.sleep(20);
    });

    await expect(body).resolves.toBeUndefined();
  });

  test.each(['follower', 'c1'])('is vacuous if %s never exists', async (node) => {
    const faults: PacedFault[] = [{ ...crash, kind: 'pause', node }];

    await expect(asWholeTest(() => run({ servers: 1, faults }))).rejects.toThrow(
      new RegExp(`vacuous: .idle-fault. the fault .*"${node}".* never started`),
    );
  });

  test('may lack its nodes if it is generated', async () => {
    const faults = (await sample(faultsFor('kvraft', { kinds: ['pause'] })))
      .flat()
      .filter((one) => one.kind === 'pause' && one.node === 'follower' && one.afterCalls === 0);

    expect(faults).not.toEqual([]);
    await asWholeTest(() => run({ servers: 1, faults }));
  });

  test('may come after the last call, if another one has an effect', async () => {
    const warn = vi.spyOn(process, 'emitWarning');

    const late = { ...crash, afterCalls: 3 };

    await asWholeTest(() => run({ faults: [crash, late] }));
    await expect(asWholeTest(() => run({ faults: [late] }))).rejects.toThrow('vacuous');
    expect(warn).not.toHaveBeenCalled();
  });

  test.each([
    [{ node: 'laeder', afterCalls: 9 }, 'unknown node "laeder"'],
    [{ node: 'c0' }, 'c0 is assumed not to crash'],
    [{ afterCalls: -1 }, 'faults: afterCalls'],
    [{ untilMs: undefined }, 'faults: untilMs'],
    [{ untilMs: 0 }, 'untilMs: expected more than atMs'],
  ])('is rejected with %o', async (change, message) => {
    await expect(run({ faults: [{ ...crash, ...change }] })).rejects.toThrow(message);
  });
});
