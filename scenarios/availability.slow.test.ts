/** An experiment demands progress during the faults that a service tolerates, and only then. */
import { describe, expect, test } from 'vitest';
import type { Settings } from '../framework/harness/experiment/settings.ts';
import { parsePlan } from '../framework/definitions/files/plan-file.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { runPlan } from '../framework/harness/run/run-plan.ts';
import { summarise } from '../framework/harness/sweep/tally.ts';
import { measuredText } from '../framework/report/text/measurements.ts';
import { passText } from '../framework/report/text/pass.ts';
import { sweepSurvivalTexts } from '../framework/report/text/survival.ts';
import { makeReplicatedKvClerk, type MakeReplicatedKvClerk } from '../kvsrv/index.ts';
import { makeCoordinator } from '../mapreduce/index.ts';
import { makeRaft, raftOf, raftPorts, type MakeRaft } from '../raft/index.ts';
import { detailsOf, registry, runExperiment } from './testing/run-experiment.ts';

/** A Raft in which only `s0` starts elections. */
const fixedLeader: MakeRaft = raftOf({
  rules: makeRaft.rules,
  ports: { ...raftPorts, electionTimeoutMs: ({ id }) => (id === 's0' ? 400 : 1e7) },
});

const SMALL = { servers: 3, clients: 2, rate: 4 };

describe('a Raft that cannot fail over', () => {
  const layers = { makeRaft: fixedLeader };

  test.for<Settings>([
    { crash: 's0@4s', time: '5s' },
    { partition: 's0@4s..30s', latency: '1ms@8s..9s' },
  ])('fails %j when the limit is reached', async (settings) => {
    const { result, plan } = await runExperiment('raft', { ...SMALL, ...settings, layers });
    const stored = parsePlan(JSON.stringify(plan), 'plan.json');
    const implementation = { name: 'fixed', evaluate: () => layers };
    const again = await runPlan(registry.scenario('raft'), stored, {
      host: nodeHost(),
      implementation,
    });

    expect(result.reason).toMatch(
      /^c\d.* no progress for 10 s while s0 was .* s1, s2 were healthy/,
    );
    expect(Math.floor(result.simMs / 1000)).toBe(14);
    expect(again.result.digest).toBe(result.digest);
  });

  test.for<[Settings, string, string]>([
    [{ crash: 's0@2s..4s' }, 'unserved', 's0 was down'],
    [{ crash: 's0,s1@2s' }, 'excused', '2 of 3 servers were down'],
    [
      { partition: 's0', loss: '11%' },
      'excused',
      's0 was cut off and 11% of the messages were lost',
    ],
  ])('passes %j, but is not said to have kept working', async ([settings, outcome, condition]) => {
    const { result } = await runExperiment('raft', { ...SMALL, ...settings, time: '5s', layers });

    expect(result.availability!.periods).toMatchObject([{ outcome, condition }]);
  });

  test.for<Settings>([{ latency: '50ms' }, { loss: '20%' }, { loss: '1%' }])(
    'gets six times the limit with %j',
    async (network) => {
      const { result } = await runExperiment('raft', {
        ...SMALL,
        ...network,
        crash: 's0@4s',
        time: '5s',
        layers,
      });

      expect(result.reason).toContain('no progress for 60 s while s0 was down');
    },
  );

  test('need not recover where a correct election would need much luck', async () => {
    const faults = { servers: 7, crash: 's0,s1,s2@4s', loss: '20%', time: '8s' };
    const { result } = await runExperiment('raft', { ...SMALL, ...faults, layers });

    expect(result.availability!.stalledMs).toBeGreaterThan(3000);
  });

  test.for(['60ms', '20ms@1s', 's1=20ms'])(
    'passes with its stall on record if the latency is %s',
    async (latency) => {
      const { result } = await runExperiment('raft', {
        ...SMALL,
        latency,
        crash: 's0@2s',
        time: '6s',
        layers,
      });

      expect(result.availability!.stalledMs).toBeGreaterThan(3000);
    },
  );

  test('cannot obey the timeouts of the reference', async () => {
    const run = runExperiment('raft', { layers, params: { electionMs: 150 } });

    await expect(run).rejects.toThrow('electionMs applies only to the reference Raft');
  });
});

test('a clerk that stays with a cut-off leader fails, unless that is allowed', async () => {
  const run = async (mayWaitForLeader: boolean, faults: Settings) => {
    const clerk: MakeReplicatedKvClerk = (env, [first]) => makeReplicatedKvClerk(env, [first!]);
    const layers = {
      makeRaft: fixedLeader,
      makeReplicatedKvClerk: Object.assign(clerk, { mayWaitForLeader }),
    };
    return (await runExperiment('kvraft', { ...SMALL, time: '5s', ...faults, layers })).result;
  };

  expect((await run(false, { partition: 's0@4s' })).reason).toContain('no progress for 30 s');
  expect((await run(true, { crash: 's0@4s' })).reason).toContain('no progress for 30 s');
  expect((await run(true, { partition: 's0@4s' })).availability!.periods).toMatchObject([
    { outcome: 'waived', waiting: ['c0', 'c1'] },
  ]);
});

test('a job must finish without a worker that is cut off', async () => {
  const patient: typeof makeCoordinator = (env, job, ...rest) =>
    makeCoordinator(env, { ...job, expiryMs: 1e9, backups: false }, ...rest);
  const options = { time: '1s', servers: 2, partition: 'w0@100ms' };
  const { result } = await runExperiment('mapreduce', {
    ...options,
    layers: { makeCoordinator: patient },
  });

  expect(result.reason).toMatch(/^the job made no progress .* w1 was healthy/);
});

test('a pass credits a job only with the faults that it has worked through', async () => {
  const run = (crash: Settings['crash']) =>
    runExperiment('mapreduce', {
      time: '3s',
      crash,
      params: { files: 10, reduces: 1, intermediate: 'shared' },
    });
  const endMs = Math.floor((await run('w1@100ms')).result.measured!.untilMs);
  const late = await run(['w1@100ms', `w2@${endMs - 5}ms`, 'w3@2900ms']);
  const text = passText(late);

  expect(text).toMatch(/ran +5 workers; the job took/);
  expect(text).toMatch(
    /crash w1 from 0.1 s on, crash w2 from [\d.]+ s on;\s+not counting 1 fault after/,
  );
  expect(detailsOf(late)).toContain('the job still advanced while w1 was down\n\n');
});

test('a pass does not take the last task of an unfinished job for its end', async () => {
  const params = { safetyOnly: true };
  const text = passText(
    await runExperiment('mapreduce', { crash: 'all@500ms', time: 600, params }),
  );

  expect(text).toMatch(/faults +crash w0 w1 w2 w3 w4 from 0.5 s on\n/);
});

test('a report and a page both say that a job has outlasted its faults', async () => {
  const run = await runExperiment('mapreduce', { crash: 'all@500ms', time: '2s' });

  expect(passText(run, 200)).toContain('the job finished only after the faults ended at 2 s');
  expect(measuredText(run.overview!.measured!)).toContain('(the faults ended at 2 s)');
});

test.for(['mapreduce', 'kvraft'])(
  'with safetyOnly, %s lists no check of recovery',
  async (name) => {
    const { overview } = await runExperiment(name, { time: 300, params: { safetyOnly: true } });

    expect(overview!.checks.join()).not.toContain('after the faults have ended');
  },
);

test('a brief wait at the end of a long period does not make that period short', async () => {
  const faults = { crash: 'server@60s..61s', loss: '10%' };
  const run = await runExperiment('kv', { ...faults, time: '62s', rate: 0.2, clients: 20 }, 41);

  expect(detailsOf(run)).toMatch(/c4 waited while 10% .* lost, but too briefly to check/);
});

test('a pass that has served nothing during its faults says so once', async () => {
  const text = passText(await runExperiment('kv', { loss: '100%', time: '1s' }));

  expect(text).toMatch(/nothing was served in the first 1s[^]*wait of a client was 1.* s/);
  expect(text).not.toMatch(/recovered|completed/);
});

test('a pass that counts work after a fault says when the fault ended', async () => {
  const text = passText(await runExperiment('lock', { loss: '20%', time: '4s' }), 100);

  expect(text).toMatch(/lose 20% of the messages until 4 s\n.*after the faults/);
  expect(text).toContain('rounds/s offered');
});

test('the time of a pass includes a wait that outlasts the faults', async () => {
  const text = passText(await runExperiment('kv', { crash: 'server@500ms', time: '1s' }), 100);

  expect(text).toMatch(/longest wait[^]*clients for 1\.\d+ s;/);
});

test('a job calls its servers workers', async () => {
  const { result } = await runExperiment('mapreduce', { crash: 'all@500ms..1s', time: '1s' });

  expect(result.availability?.periods[0]?.condition).toBe('5 of 5 workers were down');
});

test('a sweep says what its service has survived, and what it has checked', async () => {
  const { result } = await runExperiment('raft', { ...SMALL, crash: 's1', time: '2s' });

  expect(summarise('raft', [result, result], [], false).survival).toMatchObject({
    periods: { served: { seeds: 2, text: 's1 was down' } },
    checked: { main: expect.arrayContaining(['the history is linearizable']) },
  });
  const failed = { ...result, verdict: 'violation', signature: 'stale' } as const;
  expect(sweepSurvivalTexts(summarise('raft', [result, failed], [], false)).join()).toContain(
    'checks held (see run --metrics) in the runs that passed',
  );
});

test('a run that loses all data says that its recovery was not checked', async () => {
  const { result } = await runExperiment('chain', {
    crash: 's0,s1,s2@1s..2s',
    time: '3s',
    rate: 4,
  });

  expect(result).toMatchObject({ verdict: 'pass', unrecovered: 'every copy was lost' });
  expect(result.brokenAssumptions).toEqual([expect.stringContaining('ms apart')]);
});

test('the client that only reads exposes stale reads of an isolated leader', async () => {
  const options = { bug: 'K11', partition: 'leader', time: '4s', rate: 40 };

  expect((await runExperiment('kvraft', options)).result.checkTitle).toContain('linearizable');
});

test('the other groups of lab 5 are seen to serve while one is down', async () => {
  const options = { join: 'g3@1s', crash: 'g2@2s', time: '5s', rate: 40 };
  const { result, history } = await runExperiment('shardkv', options);
  const { g1, g2, g3 } = result.availability!.periods[0]!.servedBy!;
  const isLate = ({ completedUs = 0 }) => completedUs > 4.5e6 && completedUs < 5e6;

  expect([g1! > 0, g2, g3! > 0, history.some(isLate)]).toEqual([true, 0, true, true]);
  expect(result.activity).toMatchObject({ reconfigurations: 1, 'shards moved': 4 });
});

test.for([1, 2, 3])(
  'random faults leave a majority next to other faults, with seed %i',
  async (seed) => {
    const faults = { crash: ['random', 'follower@6s'], partition: ['random', 's4@12s'] };
    const { result, overview } = await runExperiment(
      'raft',
      { ...faults, time: '16s', rate: 8 },
      seed,
    );
    const excused = result.availability!.periods.filter(({ outcome }) => outcome === 'excused');

    expect(overview!.faults.length).toBeGreaterThan(6);
    // Only a quick restart may take more servers.
    expect(excused.filter(({ fromMs, untilMs }) => untilMs - fromMs > 20)).toEqual([]);
  },
);

test.for<[Settings, Settings]>([
  [
    { loss: '10%@0s', latency: '5ms..5ms' },
    { loss: 0.1, latency: 5 },
  ],
  [{ crash: 'random@1s..2s' }, { crash: 'random@1000ms' }],
  [{ crash: ['s2,s0,s1@1s', 'leader,follower'] }, { crash: ['follower,leader@1s', 'all@1s'] }],
])('%j and %j give one run', async (spellings) => {
  const digests = new Set<string>();
  for (const faults of spellings)
    digests.add((await runExperiment('raft', { ...SMALL, time: '2s', ...faults })).result.digest);

  expect(digests.size).toBe(1);
});

test('a member of a list that hits nothing is reported', async () => {
  const { result } = await runExperiment('raft', { ...SMALL, time: '1s', crash: 'leader,s0@1ms' });

  expect(result.warnings).toEqual(['"leader" in leader,s0 stood for no node at 1 ms']);
});

test('the timeouts of the reference Raft decide when it first answers', async () => {
  const params = { electionMs: '2000..2500' };
  const { history } = await runExperiment('raft', { ...SMALL, time: '3s', loss: 0, params });

  expect(Math.floor(history[0]!.completedUs! / 1e6)).toBe(2);
});
