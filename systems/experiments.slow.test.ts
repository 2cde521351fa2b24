/** Tests the roles, sizes and delay limits that the systems declare. */
import { expect, test } from 'vitest';
import { parseExperiment, type Settings } from '../framework/harness/experiment/settings.ts';
import { makePlan, type PlanOverrides } from '../framework/harness/run/make-plan.ts';
import { registry, runExperiment } from '../scenarios/testing/run-experiment.ts';
import type { Env, NodeTarget } from '../sim/index.ts';
import { type StorageConfig, StorageNode } from './aurora/storage.ts';
import { servedSince, systemNames } from './testing/experiments.ts';
import { FENCED } from './zookeeper/lock-workload.ts';

test('all 25 systems declare their size', () => {
  const clusters = systemNames.map((name) => registry.scenario(name).cluster!);

  expect(clusters.filter((one) => 'size' in one || 'resize' in one)).toHaveLength(25);
});

test.for([
  ['aurora', 'writer', 'standby'],
  ['chardonnay', 'leader', 'follower'],
  ['dynamodb', 'leader', 'follower'],
  ['pbft', 'primary', 'backup'],
  ['spanner', 'leader', 'follower'],
])('%s pauses without its %s, but hardly without a %s', async ([name, central, other]) => {
  const longestCallMs = async (role: string): Promise<number> => {
    const size = name === 'dynamodb' ? { servers: 3 } : {};
    const settings = { ...size, crash: `${role}@2s`, time: '2500ms', clients: 1, rate: 20 };
    const { history } = await runExperiment(name!, settings);
    const calls = history.filter(({ client, invokedUs }) => client === 'c0' && invokedUs > 1.9e6);
    return Math.max(...calls.map(({ invokedUs, completedUs }) => completedUs! - invokedUs)) / 1000;
  };

  expect(await longestCallMs(central!)).toBeGreaterThan(100 + (await longestCallMs(other!)));
});

test.for([
  ['chain-replication', 'leaseMs', 600],
  ['chardonnay', 'giveUpMs', 3000],
  ['farm', 'leaseMs', 1000],
  ['gfs', 'retryMs', 200],
] as const)('%s names %s if a delay exceeds it, and serves with %i', async ([name, param, ms]) => {
  const settings = { latency: '160ms', clients: 1, rate: 1 };
  const short = await runExperiment(name, { ...settings, time: '1s' });
  const long = await runExperiment(name, { ...settings, params: { [param]: ms } });

  expect(short.result.brokenAssumptions?.join()).toContain(param);
  expect(long.result.brokenAssumptions?.join() ?? '').not.toContain(param);
  expect(servedSince(5000, long)).toBeGreaterThan(0);
});

const clockFault = (node: NodeTarget, error: object): PlanOverrides => ({
  faults: [{ id: 'clock', kind: 'clock', node, atMs: 1000, untilMs: 1500, ...error }],
});

test.for([
  ['dynamodb', clockFault('co0', { offsetMs: 600_000 }), 'timestamps'],
  ['spanner', clockFault('c0', { offsetMs: 600_000 }), 'bound'],
] as const)('a wrong clock that stalls %s names its assumption', async ([name, fault, word]) => {
  const options = { ...fault, time: '2s', rate: 20, params: { convergeMs: 5000 } };
  const { result } = await runExperiment(name, options);

  expect([result.verdict, result.class]).toEqual(['violation', 'liveness']);
  expect(result.excusingAssumptions).toEqual([expect.stringContaining(word)]);
});

test.for([
  ['aurora', clockFault('w0', { driftPpm: 100_000 }), undefined],
  ['aurora', clockFault('w0', { driftPpm: -300_000 }), 'drift'],
  ['dynamodb', clockFault('co0', { offsetMs: 1000 }), undefined],
  ['sundr', clockFault('u1', { offsetMs: 1000 }), undefined],
  ['sundr', { ...clockFault('u1', { offsetMs: 100 }), params: { boxMs: 500 } }, undefined],
  ['sundr', { ...clockFault('u1', { driftPpm: 300_000 }), params: { boxMs: 500 } }, 'boxMs'],
] as const)('%s declares whether it allows %j', async ([name, fault, word]) => {
  const { result } = await runExperiment(name, { ...fault, time: '2s', rate: 20 });

  expect(result.brokenAssumptions).toEqual(word && [expect.stringContaining(word)]);
});

test.for([
  ['h0', [expect.stringContaining('the only copy')]],
  ['h2', undefined],
] as const)(
  'VMware FT names a crash of %s during a partition only if it loses the guest',
  async ([host, broken]) => {
    const faults = { partition: 'primary@2s', crash: `${host}@2500ms` };
    const options = { ...faults, time: '4s', rate: 3, params: { convergeMs: 2000 } };
    const { result } = await runExperiment('vm-ft', options);

    expect([result.verdict, result.brokenAssumptions]).toEqual(['pass', broken]);
  },
);

test('a pause finds the holder of a mostly free ZooKeeper lock, and ends its session', async () => {
  const settings = { pause: 'holder@2s..4s', time: '5s', rate: 4 };
  const locked = await runExperiment('zookeeper', { ...settings, params: { locks: true } });
  const plain = await runExperiment('zookeeper', settings);

  expect([locked.result.verdict, locked.result.warnings]).toEqual(['pass', undefined]);
  expect(locked.result.activity).toMatchObject({ 'expired sessions': 1, [FENCED]: 1 });
  expect(plain.result.warnings).toEqual([expect.stringMatching(/locks=true.*paused-holder/)]);
});

test('DynamoDB saves as many bytes per transaction in a long run as in a short one', async () => {
  const bytesPerTransaction = async (time: string): Promise<number> => {
    const { result } = await runExperiment('dynamodb', { crash: 'ledger@1s..2s', time, rate: 20 });
    expect(result.verdict).toBe('pass');
    return result.bytesSaved! / (result.activity['commits']! + result.activity['cancels']!);
  };

  expect(await bytesPerTransaction('20s')).toBeLessThan(1.5 * (await bytesPerTransaction('4s')));
});

test.for(['certificate-transparency', 'lambda', 'memcache', 'paxos'])(
  'the retries of %s back off until they succeed',
  async (name) => {
    const run = await runExperiment(name, { latency: '600ms', time: '40s', clients: 1, rate: 0.2 });

    expect(servedSince(20_000, run)).toBeGreaterThan(0);
  },
);

test('a lone Paxos proposer needs two round trips from its first instance on', async () => {
  const { history } = await runExperiment('paxos', {
    latency: '20ms',
    time: '3s',
    clients: 1,
    rate: 1,
  });

  expect(history[0]!.completedUs! - history[0]!.invokedUs).toBe(3 * 41_000);
});

test("quick refusals do not shrink a Raft client's timeout", async () => {
  const settings = {
    servers: 4,
    clients: 5,
    rate: 5,
    time: '12s',
    latency: '35ms',
    crash: 's0@2s',
  };

  expect((await runExperiment('raft-beyond', settings, 532)).result.verdict).toBe('pass');
});

test('a Blockstack user whose preorder has expired preorders again', async () => {
  const faults = [{ id: 'away', kind: 'pause', node: 'c0', atMs: 700, untilMs: 24_000 }] as const;
  const scenario = registry.scenario('blockstack/quiet');
  const params = { clients: 1, operations: 1, chaosMs: 24_000, convergeMs: 10_000 };
  const { result } = await runExperiment(scenario, { params, faults });

  expect(result).toMatchObject({ verdict: 'pass', operations: 1 });
});

test('FaRM keeps its data while each of its machines crashes in turn', async () => {
  const crash = ['s0@1s..1001ms', 's1@3s..4s', 's0@6s'];
  const run = await runExperiment('farm', { servers: 2, crash, time: '9s', rate: 10 });

  expect([run.result.verdict, run.result.unrecovered]).toEqual(['pass', undefined]);
  expect(servedSince(8000, run)).toBeGreaterThan(0);
});

test.for(['lambda', 'spark'])('a client of %s may plan an hour of operations', (name) => {
  const experiment = parseExperiment({ time: '1h', loss: 0, clients: 1, rate: 1 });

  expect(makePlan(registry.scenario(name), '1', { experiment }).clients[0]!.intents).toHaveLength(
    3600,
  );
});

test('the default load and the chain of a long experiment are bounded', () => {
  const experiment = parseExperiment({ time: '1h', loss: 0 });
  const { clients, params } = makePlan(registry.scenario('bitcoin'), '1', { experiment });

  expect([clients.flatMap(({ intents }) => intents).length, params['blockMs']]).toEqual([
    400, 3600,
  ]);
});

test('a long experiment spreads a limited number of rounds of faults over its time', () => {
  const experiment = parseExperiment({ time: '1h' });
  const { faults } = makePlan(registry.scenario('paxos'), '1', { experiment });

  expect(new Set(faults.map(({ id }) => id.split('#')[1])).size).toBeLessThanOrEqual(60);
  expect(faults.at(-1)!.atMs).toBeGreaterThan(3_500_000);
});

test('a limit of no rounds is rejected', async () => {
  const scenario = { ...registry.scenario('paxos'), experiment: { maxFaultRounds: 0 } };

  await expect(runExperiment(scenario, { time: '1s' })).rejects.toThrow(
    'maxFaultRounds must be 1 or more, not 0',
  );
});

test('crash points are not repeated on servers that lose their state', () => {
  const experiment = parseExperiment({ time: '60s', rate: 1 });
  const laterCrashPoints = (name: string): number =>
    makePlan(registry.scenario(name), '1', { experiment }).faults.filter(
      ({ kind, id }) => kind === 'crash-point' && !id.endsWith('#1'),
    ).length;

  expect(laterCrashPoints('chain-replication')).toBe(0);
  expect(laterCrashPoints('paxos')).toBeGreaterThan(0);
});

test("FaRM's own crashes spare a copy whose peers have lost their leases", async () => {
  const { result } = await runExperiment('farm', { time: '60s', rate: 2 }, 6);

  expect([result.verdict, result.unrecovered]).toEqual(['pass', undefined]);
});

test("FaRM keeps a silent machine while its region's other copy is dead", async () => {
  const faults = { partition: 's0@1s..3s', crash: 's1@1050ms' };
  const params = { regions: 1, backups: 1 };
  const run = await runExperiment('farm', { ...faults, params, servers: 3, time: '5s', rate: 10 });

  expect([run.result.verdict, run.result.unrecovered]).toEqual(['pass', undefined]);
  expect(servedSince(4000, run)).toBeGreaterThan(0);
});

test('Spark finds out that it can spare one of 60 workers', async () => {
  const { result } = await runExperiment('spark', {
    servers: 60,
    crash: 'w0',
    time: '1s',
    clients: 1,
    rate: 2,
  });

  expect(result.availability!.periods.map(({ outcome }) => outcome)).toEqual(['served']);
});

test('a size that a protocol cannot have is rejected with the legal ones', async () => {
  await expect(runExperiment('pbft', { servers: 5 })).rejects.toThrow(
    '(4, 7, 10, 13 or 16), not 5',
  );
});

test('the load follows distant rounds of faults, unless the user decides', () => {
  const latestOffsetMs = (settings: Settings, params = {}): number => {
    const experiment = parseExperiment({ time: '10m', ...settings });
    const { clients } = makePlan(registry.scenario('paxos'), '1', { experiment, params });
    return Math.max(...clients[0]!.intents.map(({ atMs }) => Number(atMs) % 10_000));
  };

  expect(latestOffsetMs({})).toBeLessThan(2100);
  expect(latestOffsetMs({ rate: 1 })).toBeGreaterThan(9000);
  expect(latestOffsetMs({ crash: 'random' })).toBeGreaterThan(9000);
  expect(latestOffsetMs({}, { load: 'steady' })).toBeGreaterThan(9000);
});

test('a spike of latency does not slow down the Paxos calls after it', async () => {
  const settings = { loss: '10%', latency: '2s@2s..20s', time: '40s', rate: 2 };
  const { history } = await runExperiment('paxos', settings, 5);
  // The last delayed reply arrives one round trip of 4 s after the spike.
  const longestMs = (lines: typeof history): number =>
    Math.max(...lines.map((line) => line.completedUs! - Math.max(line.invokedUs, 24e6))) / 1000;

  expect(longestMs(history)).toBeLessThan(4000);
});

test('rival Paxos proposers succeed although a round outlasts their longest delay', async () => {
  const run = await runExperiment('paxos', { latency: '600ms', time: '60s', rate: 0.5 });

  expect(servedSince(0, run)).toBeGreaterThan(2);
});

test("a Bitcoin wallet's conflicting payments may wait for their second miner", async () => {
  const { result, history } = await runExperiment('bitcoin', { crash: 'm0@1s', time: '10s' });
  const blocked = history.filter(
    ({ client, invokedUs, completedUs }) => client === 'c2' && completedUs! - invokedUs > 5e6,
  );

  expect(blocked).toMatchObject([{ input: { op: 'conflict' } }]);
  expect(result.availability!.periods).toMatchObject([{ outcome: 'served' }]);
});

test("Blockstack's changes reach the chain while random partitions fork it", async () => {
  const { result, history } = await runExperiment('blockstack', {
    partition: 'random',
    time: '20s',
  });
  const changes = history.filter(({ label }) => /^(update|transfer|revoke) /.test(label!));

  expect([result.verdict, result.unrecovered]).toEqual(['pass', undefined]);
  expect(result.activity['confirmed changes']).toBe(changes.length);
  expect(result.activity['skipped changes']).toBeUndefined();
  expect(result.activity['abandoned blocks']).toBeGreaterThan(2);
});

test("DynamoDB's checks decide a history of 20 clients", async () => {
  const { result } = await runExperiment('dynamodb', { clients: 20, time: '3s', crash: 'random' });

  expect(result.verdict).toBe('pass');
});

test('a rolling restart can be drawn for more than 50 servers', () => {
  const experiment = parseExperiment({ servers: 50 });
  const plans = ['2', '3', '4', '5'].map((seed) =>
    makePlan(registry.scenario('lambda'), seed, { experiment }),
  );

  expect(JSON.stringify(plans.map(({ faults }) => faults))).toContain('rolling-restart');
});

test("Aurora's storage nodes recover from their checkpoints", async () => {
  const makeStorageNode = (env: Env, config: StorageConfig): StorageNode =>
    new StorageNode(env, { ...config, checkpointBytes: 0 });
  const point = { kind: 'crash-point', node: 's0', point: 'checkpoint:renamed', nth: 3 } as const;
  const { result, idleFaults } = await runExperiment('aurora', {
    crash: ['storage@1s..1100ms', 'writer@1s..1100ms'],
    faults: [{ id: 'in a checkpoint', ...point, atMs: 0, downMs: 1 }],
    time: '2s',
    layers: { makeStorageNode },
  });

  expect([result.verdict, result.unrecovered, idleFaults]).toEqual(['pass', undefined, []]);
});

test("DynamoDB's coordinators do not multiply an overload", async () => {
  const options = { clients: 8, time: '2s', partition: 'co2,majority@457ms' };
  const { result } = await runExperiment('dynamodb', { ...options, hardware: 'cluster-2004' }, 121);

  expect(result.reason).toBeUndefined();
});
