/**
 * Tests that our services recover from a burst. A service carries a load with room to spare, and
 * then has an outage of up to 2 s. Ten seconds later, it must work as well as without the outage.
 */
import { expect, test } from 'vitest';
import type { Scenario } from '../framework/definitions/define/scenario.ts';
import { registry, runExperiment } from './testing/run-experiment.ts';

type Options = Parameters<typeof runExperiment>[1];

const SEEDS = process.env['FAULTLAB_DEEP'] === '1' ? 5 : 1;

/** Every outage ends by 5 s, so the measured interval starts ten seconds later. */
const FROM_MS = 15_000;
const UNTIL_MS = 18_000;

const slowDisk: Options = { hardware: 'cluster-2004' };
const longLink: Options = { latency: '50ms' };
const limitedLink = (bytesPerMs: number): Options => ({
  faults: [{ id: 'link', kind: 'bandwidth', atMs: 0, bytesPerMs }],
});

const raft: Options = { servers: 3, clients: 60, rate: 80, params: { snapshotEvery: 0 } };
const kvraft: Options = { servers: 3, clients: 100, rate: 80, params: { maxRaftState: -1 } };
const shardkv: Options = { ...kvraft, clients: 40, rate: 60, join: 'g1@0s' };
const chain: Options = { clients: 20, rate: 100, params: { keys: 10 } };
const light: Options = { clients: 4, rate: 10 };
/** The systems have shorter timeouts than the labs. */
const regionalLink: Options = { latency: '20ms' };
const SERVERS = ['s0', 's1', 's2'];
const distantServers: Options = {
  faults: [{ id: 'link', kind: 'delay', atMs: 0, from: SERVERS, to: SERVERS, extraMs: [40, 40] }],
};

/** Each row has a service, its bottleneck, its load with that bottleneck, and the outage. */
const ROWS: readonly (readonly [string, string, Options, Options])[] = [
  ['raft', 'a slow disk', { ...raft, ...slowDisk }, { crash: 'all@3s..5s' }],
  ['raft', 'a limited link', { ...raft, ...limitedLink(12) }, { crash: 'follower@3s..5s' }],
  ['raft', 'a long link', { ...raft, ...longLink }, { partition: 'leader@3s..5s' }],
  ['kvraft', 'a slow disk', { ...kvraft, ...slowDisk, params: {} }, { crash: 'all@3s..5s' }],
  ['kvraft', 'a limited link', { ...kvraft, ...limitedLink(20) }, { crash: 'leader@3s..5s' }],
  ['kvraft', 'a long link', { ...kvraft, ...longLink }, { partition: 'leader@3s..5s' }],
  ['shardkv', 'a slow disk', { ...shardkv, ...slowDisk }, { crash: 'g1@3s..5s' }],
  ['shardkv', 'a limited link', { ...shardkv, ...limitedLink(20) }, { crash: 'g1.leader@3s..5s' }],
  ['shardkv', 'a long link', { ...shardkv, ...longLink }, { partition: 'g1.leader@3s..5s' }],
  ['chain', 'a slow disk', { ...light, ...slowDisk }, { crash: 'm0,tail@3s..5s' }],
  ['chain', 'a limited link', { ...chain, ...limitedLink(50) }, { crash: 'tail@3s..5s' }],
  ['chain', 'a long link', { ...light, ...regionalLink }, { partition: 'head@3s..5s' }],
  ['zookeeper', 'a slow disk', { ...light, ...slowDisk }, { crash: 'leader@3s..5s' }],
  ['zookeeper', 'a limited link', { ...light, ...limitedLink(30) }, { crash: 'leader@3s..5s' }],
  ['zookeeper', 'a long link', { ...light, ...distantServers, rate: 4 }, { crash: 's0,s1@3s..4s' }],
  ['paxos', 'a slow disk', { ...light, ...slowDisk }, { crash: 's0@3s..5s' }],
  ['paxos', 'a limited link', { ...light, ...limitedLink(10) }, { crash: 's0@3s..5s' }],
  ['paxos', 'a long link', { ...light, ...regionalLink, rate: 4 }, { partition: 's0@3s..5s' }],
  ['farm', 'a slow disk', { ...light, ...slowDisk }, { crash: 'primary@3s..5s' }],
  ['farm', 'a limited link', { ...light, ...limitedLink(15) }, { crash: 'primary@3s..5s' }],
  ['farm', 'a long link', { ...light, ...regionalLink, rate: 4 }, { crash: 'primary@3s..5s' }],
];

/** The work and the traffic of a service in the measured interval. */
interface Service {
  readonly operations: number;
  readonly servedClients: number;
  readonly bytes: number;
}

async function measure(name: string, options: Options, seed: number): Promise<Service> {
  const scenario = registry.scenario(name);
  const bytes: number[] = [];
  const setup: Scenario['setup'] = (t) => {
    const { kernel, network } = t.world;
    for (const ms of [FROM_MS, UNTIL_MS])
      kernel.schedule('timer', undefined, 1000 * ms, () => void bytes.push(network.counters.bytes));
    return scenario.setup(t);
  };
  const timed = { loss: 0, ...options, time: `${UNTIL_MS}ms` };
  const { result, history } = await runExperiment({ ...scenario, setup }, timed, seed);
  expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
  const done = history.filter(
    ({ completedUs = 0 }) => completedUs >= 1000 * FROM_MS && completedUs < 1000 * UNTIL_MS,
  );
  const servedClients = new Set(done.map(({ client }) => client)).size;
  return { operations: done.length, servedClients, bytes: bytes[1]! - bytes[0]! };
}

test.for(ROWS)('%s recovers on %s', async ([name, , load, outage]) => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const usual = await measure(name, load, seed);
    const recovered = await measure(name, { ...load, ...outage }, seed);

    // The law holds only for a load that the service carries.
    const offered = (Number(load.rate) * (UNTIL_MS - FROM_MS)) / 1000;
    expect(usual.operations).toBeGreaterThanOrEqual(0.9 * offered);
    expect(recovered.servedClients).toBeGreaterThanOrEqual(Number(load.clients));
    expect(recovered.operations).toBeGreaterThanOrEqual(0.8 * usual.operations);
    expect(recovered.bytes).toBeLessThanOrEqual(2 * usual.bytes);
  }
});
