/** Pauses, cuts, wrong clocks and disk errors, as a user names them. */
import { describe, expect, test } from 'vitest';
import type { Settings } from '../framework/harness/experiment/settings.ts';
import type { PlanOverrides } from '../framework/harness/run/make-plan.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { runPlan } from '../framework/harness/run/run-plan.ts';
import { passText } from '../framework/report/text/pass.ts';
import { makeRaft, raftOf, raftPorts } from '../raft/index.ts';
import type { FaultAction } from '../sim/index.ts';
import { detailsOf, registry, runExperiment } from './testing/run-experiment.ts';

const SMALL = { servers: 3, clients: 2, rate: 10 };

test.for<[string, string, Settings]>([
  ['R43', 'raft', { pause: 'follower', time: '15s', rate: 5 }],
  ['CO4', 'cops', { clock: 'all=-500ms@1s', time: '2s', rate: 30 }],
  ['PX1', 'paxos', { diskError: 'all=5%', time: '4s', rate: 30 }],
])('%s of %s fails %j, and the reference passes', async ([bug, name, settings]) => {
  expect((await runExperiment(name, { ...settings, bug })).result.verdict).toBe('violation');
  expect((await runExperiment(name, settings)).result.verdict).toBe('pass');
});

test('a cut fails a leader that does not step down, and the report names the cut', async () => {
  const settings = { cut: 'all:leader@1s', time: '5s', rate: 10 };
  const bug = await runExperiment('raft-beyond', { ...settings, bug: 'RB7' });
  const reference = await runExperiment('raft-beyond', settings);

  expect(reference.result.measured!.outageMs).toBeLessThan(1000);
  expect(bug.result.reason).toMatch(/no progress .* while s\d was cut off in one direction/);
});

test.for<[string, Settings, string]>([
  ['raft', { pause: 's9' }, '--pause s9: unknown node "s9"'],
  ['raft', { cut: 'all:all' }, 'name the nodes of one side'],
  ['raft', { cut: 's0:s0' }, 'name two different nodes'],
  ['raft', { cut: 's0' }, 'such as s0:s1'],
  ['raft', { cut: 'all:s0', servers: 1 }, 'no node is left on the other side'],
  ['raft', { clock: '-500ms' }, '--clocks chooses a profile'],
  ['raft', { clock: 's0=+51%' }, 'a drift of up to 50%'],
  ['raft', { diskError: '5%' }, '--disk-error: expected nodes and a share'],
  ['mapreduce', { diskError: 'all=5%' }, 'with --set intermediate=local'],
  ['vm-ft', { diskError: 'all=5%' }, 'would restart them too; use --crash h0 instead'],
])('%s refuses %j', async ([name, settings, message]) => {
  await expect(runExperiment(name, settings)).rejects.toThrow(message);
});

test('all spellings of a fault give one ID, and the headline keeps the option', async () => {
  const { plan, result } = await runExperiment('raft', {
    ...SMALL,
    time: 300,
    cut: 's2,s1:all@0s',
    clock: ['s0=0.5s', 's0=+500ms', 's1=-0.5%'],
    diskError: 's0=0.01',
  });

  expect(plan.faults.map(({ id }) => id)).toEqual([
    'cut s1,s2:all',
    'clock s0=+500ms',
    'clock s1=-0.5%',
    'disk-error s0=1%',
  ]);
  expect(result.experiment).toContain('--disk-error s0=1%');
});

describe('a pause that the user has asked for', () => {
  const pause = { id: 'p', kind: 'pause', node: { select: 'leader' }, atMs: 1000 } as const;

  test.for([{ pause: 'leader' }, { faults: [pause] }])('%j holds up no tester', async (fault) => {
    const run = await runExperiment('raft', { ...SMALL, time: '4s', ...fault });

    expect(run.result.measured!.outageMs).toBeLessThan(1500);
    expect(detailsOf(run)).toMatch(/the service still answered while s\d was paused/);
  });

  test('holds up no tester whose call is already waiting for a busy server', async () => {
    const slow: FaultAction = { id: 's', kind: 'slow', node: 's0', stepMs: [900, 900], atMs: 1000 };
    const faults = [{ ...slow, untilMs: 1500 }];
    const settings = { ...SMALL, pause: 's0@1500ms', crash: 's1@1100ms..1200ms', time: '5s' };
    for (const seed of [1, 2, 3]) {
      const { result } = await runExperiment('raft', { ...settings, faults }, seed);
      expect(result.availability!.periods[0]).toMatchObject({ outcome: 'served' });
    }
  });

  test.for<[string, Settings]>([
    ['kv', { pause: 'server@0s..500ms' }],
    ['paxos', { pause: 's0@0s..500ms' }],
  ])('keeps the messages to a node of %s that has not started', async ([name, settings]) => {
    const { result, plan } = await runExperiment(name, { ...settings, time: '1s', rate: 20 });
    const faults = plan.faults.map((one) => ({ ...one, isChosen: undefined }));
    const stored = await runPlan(
      registry.scenario(name),
      { ...plan, faults },
      { host: nodeHost() },
    );

    expect([result.activity['lost'] ?? 0, result.activity['unknown'] ?? 0]).toEqual([0, 0]);
    expect(stored.result.activity['unknown']).toBeGreaterThan(0);
  });

  test('only reports the stall of a worker whose fetch has no timeout', async () => {
    const run = await runExperiment('mapreduce', {
      time: '1s',
      servers: 3,
      pause: 'w0@300ms',
      params: { intermediate: 'local', files: 6 },
    });

    expect(detailsOf(run)).toContain('while w0 was paused, because a call need not have');
  });

  test('demands progress of a built-in system', async () => {
    const { result } = await runExperiment('paxos', { pause: 's0', time: '1s', rate: 10 });

    expect(result.availability!.periods).toMatchObject([{ outcome: 'served' }]);
  });
});

describe('a fault that changes nothing', () => {
  test.for<[Settings & PlanOverrides, string]>([
    [{ clock: 's0=-500ms' }, 'did not read the wall clock'],
    [{ loss: '0.0001%' }, 'it lost no message'],
    [{ diskError: 's0=0.0001%' }, 'no disk operation failed'],
    [
      { faults: [{ id: 'deaf', kind: 'cut', to: { select: 'leader' }, atMs: 1500 }] },
      'lets replies pass',
    ],
  ])('%j is reported as such', async ([settings, reason]) => {
    const run = await runExperiment('raft', { ...SMALL, time: '2s', ...settings });

    expect(Object.values(run.result.idleReasons!).join()).toContain(reason);
    expect(passText(run)).toMatch(/faults +none\n/);
    expect(run.result.availability!.periods).toEqual([]);
  });

  test('excuses no stall, unlike one that has an effect', async () => {
    const ports = {
      ...raftPorts,
      electionTimeoutMs: ({ id }: { id: string }) => (id === 's0' ? 400 : 1e7),
    };
    const layers = { makeRaft: raftOf({ rules: makeRaft.rules, ports }) };
    const run = async (clock: string): Promise<string | undefined> =>
      (
        await runExperiment('raft', {
          ...SMALL,
          rate: 1,
          crash: 's0@2s',
          time: '14s',
          clock,
          layers,
        })
      ).result.reason;

    expect(await run('s1=-500ms')).toContain('no progress for 10 s while s0 was down');
    expect(await run('s1=+50%')).toBeUndefined();
  });
});

test('an outage that starts when a fault ends is attributed to that end', async () => {
  const run = await runExperiment('kvraft', { partition: 'follower@2s..5s', time: '7s', rate: 30 });

  expect(passText(run, 200)).toMatch(
    /5s: no .* ms from [2-4][\d.]* s, and an outage of \d{3} ms began soon after its end$/m,
  );
});

test.each([
  ['1ms@1s..4s', 'latency 1ms@1s and crash leader@2s..3s'],
  ['1ms@2020ms..4s', 'crash leader@2s..3s and latency 1ms@2020ms'],
])('an outage during a crash and %s is listed once, under both', async (latency, label) => {
  const run = await runExperiment('raft', {
    ...SMALL,
    latency,
    crash: 'leader@2s..3s',
    time: '4s',
  });

  expect(passText(run, 200).match(/no answer/g)).toHaveLength(1);
  expect(passText(run, 200)).toMatch(new RegExp(`outage +${label}: no answer .* from 2[\\d.]* s`));
});

test('a pass lists only the longest of many outages', async () => {
  const latency = Array.from({ length: 14 }, (_, i) => `1ms@${i + 1}s..${i + 1}.5s`);
  const run = await runExperiment('raft', { ...SMALL, latency, crash: 'leader@16s', time: '18s' });

  expect(passText(run, 200).match(/no answer for/g)).toHaveLength(10);
  expect(passText(run, 200)).toMatch(/crash leader@16s: no answer for [^;]*;\s+and \d+ more/);
});

test.each([{ cut: 'leader:all@1s..3s' }, { loss: '100%@1s..1.6s' }])(
  'a pass gives the outage of %o, however short it is',
  async (fault) => {
    const run = await runExperiment('raft', { ...SMALL, ...fault, time: '4s' });

    expect(passText(run, 200)).toMatch(/outage +\w+ \S+@1s\S+: no answer for \d/);
  },
);

test('an outage says if it includes the start-up, which the longest wait leaves out', async () => {
  const run = await runExperiment('raft', { maxWait: '5s' });

  expect(run.overview!.measured!.outageMs).toBeGreaterThan(run.result.longestWait!.ms);
  expect(passText(run, 200)).toContain('without any answer (including the start-up) was');
});

test('the outage of a fault is not attributed to one that has just ended', async () => {
  const crash = ['follower@1s..2s', 'leader@2s..4s'];
  const { result } = await runExperiment('raft', { ...SMALL, crash, time: '4s' });

  expect(result.measured!.recoveries.map((one) => one.outageAtEndMs)).toEqual([
    undefined,
    undefined,
  ]);
});

test.for([
  ['kvraft', { servers: 3, crash: 'random', latency: 'c0=1ms@2s..3s', time: '6s' }, 2],
  ['kv', { clients: 1, loss: '5%', latency: '1ms@0s..3s', time: '4s' }, 1],
] as const)(
  "a random outage of %s is not attributed to a fault's end",
  async ([name, options, seed]) => {
    const { result } = await runExperiment(name, options, seed);

    expect(result.measured!.recoveries.map((one) => one.outageAtEndMs)).toEqual([undefined]);
  },
);

test('a pause that holds up only the tester has an effect', async () => {
  const options = { rate: 20, time: '3s', pause: 'leader@2020ms..2060ms' };

  expect(passText(await runExperiment('raft', options, 3), 200)).toMatch(/^ +faults +pause s\d/m);
});

test('a cut does not hide a random loss from the report', async () => {
  const run = await runExperiment('raft', { ...SMALL, cut: 's0:s1', loss: '40%', time: '3s' });

  expect(detailsOf(run)).toContain('all messages from s0 to s1 and 40% of the messages were lost');
});
