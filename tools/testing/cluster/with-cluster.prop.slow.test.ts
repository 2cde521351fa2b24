import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withCluster, type ClusterControls, type KvService, type LabClusters } from '../labs.ts';

const numRuns = process.env['FAULTLAB_DEEP'] === '1' ? 200 : 6;

const steps = fc.array(fc.tuple(fc.nat(6), fc.nat(99), fc.nat(700)), { minLength: 4 });
const faults = fc.record(
  {
    loss: fc.constantFrom(0.05, 0.2),
    latency: fc.constantFrom('5ms..50ms'),
    crash: fc.constant('random'),
    partition: fc.constant('random'),
  },
  { requiredKeys: [] },
);

function inject(cluster: ClusterControls, kind: number, n: number): void {
  const some = cluster.servers.filter((_, i) => (n >> (i % 6)) & 1);
  if (kind === 0) cluster.crash(some);
  if (kind === 1) cluster.restart(some);
  if (kind === 2) cluster.partition(some);
  if (kind === 3) cluster.heal();
}

/** Unlike the clients of the chaos scenarios, this one also sends future versions. */
async function putAndGet(cluster: KvService, n: number): Promise<void> {
  const client = cluster.client();
  await client.put(`k${n % 2}`, client.id, n % 3);
  await client.get(`k${n % 2}`);
}

/** Takes a lock around some of those operations. */
async function putUnderLock(cluster: KvService, n: number): Promise<void> {
  const lock = n % 3 === 0 ? cluster.client().lock('lock') : undefined;
  await lock?.acquire();
  await putAndGet(cluster, n);
  await lock?.release();
}

function testLab<Lab extends keyof LabClusters>(
  lab: Lab,
  operate: (cluster: LabClusters[Lab], n: number, step: number) => unknown,
): void {
  test(`${lab}: the reference passes any calls, and a replay of them has the same digest`, () =>
    fc.assert(
      fc.property(fc.nat(), faults, steps, async (seed, named, script) => {
        const options = { seed, ...named, time: '4s', repeat: true };
        const history = await withCluster<keyof LabClusters, unknown[]>(
          lab,
          options,
          async (cluster) => {
            const running = [];
            for (const [step, [kind, n, ms]] of script.entries()) {
              running.push(operate(cluster as LabClusters[Lab], n, step));
              inject(cluster, kind, n);
              await cluster.sleep(ms);
            }
            cluster.heal();
            await Promise.all(running);
            return cluster.history;
          },
        );
        expect(history.length).toBeGreaterThan(0);
      }),
      { seed: 1, numRuns, endOnFailure: true },
    ));
}

testLab('kv', putUnderLock);
testLab('kvraft', putUnderLock);
testLab('raft', (cluster, n) => cluster.submit(n));
testLab('shardkv', (cluster, n) =>
  Promise.all([putAndGet(cluster, n), n % 2 === 0 ? cluster.join('g2') : cluster.leave(2)]),
);
testLab('mapreduce', (cluster, n, step) => {
  const texts = Array.from({ length: n % 9 }, (_, i) => `text ${i % 3}`);
  return (
    step === 1 &&
    cluster.run(texts, {
      map: (file, text) => [{ key: text, value: file }],
      reduce: (_key, files) => Promise.resolve(files.toSorted().join()),
    })
  );
});

test('a field that a client does not have is undefined', () =>
  withCluster('kv', { seed: 1 }, async (cluster) => {
    const client = await Promise.resolve(cluster.client());
    await client.get('k');

    expect(Reflect.get(client, 'append')).toBeUndefined();
  }));
