import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Plan } from '../framework/definitions/define/plan.ts';
import { defineScenario } from '../framework/definitions/define/scenario.ts';
import { parseExperiment, type Settings } from '../framework/harness/experiment/settings.ts';
import { parsePlan } from '../framework/definitions/files/plan-file.ts';
import { Fixture } from '../framework/loader/load/node-fixture.ts';
import { makePlan, type PlanOverrides } from '../framework/harness/run/make-plan.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { runPlan } from '../framework/harness/run/run-plan.ts';
import { summarise } from '../framework/harness/sweep/tally.ts';
import { registry, runExperiment } from './testing/run-experiment.ts';

type Options = Settings & PlanOverrides;

function planOf(name: string, options: Options): Plan {
  const experiment = parseExperiment(options, '--');
  return makePlan(registry.scenario(name), '1', { ...options, experiment });
}

/** Counts the entries that start in each quarter of 200 s. */
function perQuarter(entries: readonly object[]): number[] {
  const quarters = entries.map((one) => Math.floor((one as { atMs: number }).atMs / 50_000));
  return [0, 1, 2, 3].map((i) => quarters.filter((quarter) => quarter === i).length);
}

describe('the plan of an experiment', () => {
  test('has only the named faults, on a reliable network', () => {
    const plan = planOf('kvraft', {
      servers: 3,
      loss: '2.5%@1s',
      crash: 'leader',
      partition: 's0,c1@1.1s..20s',
    });

    expect(plan).toMatchObject({ profile: 'lab-reliable', overrides: [], checksProgress: true });
    expect(plan.faults.map(({ untilMs }) => untilMs)).toEqual([undefined, undefined, 20_000]);
    expect(plan.faults).toMatchObject([
      { kind: 'loss', ppm: 25_000, atMs: 1000 },
      { kind: 'crash', node: { select: 'leader' }, atMs: 1000 },
      {
        kind: 'partition',
        groups: [
          ['s0', 'c1'],
          ['s1', 's2'],
        ],
        atMs: 1100,
        untilMs: 20_000,
      },
    ]);
  });

  test("keeps the scenario's faults if only a size is given", () => {
    expect(planOf('raft', { servers: 7 })).toMatchObject(
      planOf('raft/chaos-5', { params: { servers: 7 } }),
    );
  });

  test('takes `leader` for the primary of a system that has no leader', () => {
    expect(planOf('pbft', { crash: 'leader' }).faults).toEqual(
      planOf('pbft', { crash: 'primary' }).faults,
    );
  });

  test('has no lying server unless the faults are left to the scenario', () => {
    const liars = ({ clients }: Plan): number => clients.filter(({ id }) => id[0] === 'r').length;

    expect([liars(planOf('pbft', { time: '2s' })), liars(planOf('pbft', { loss: 0 }))]).toEqual([
      1, 0,
    ]);
  });

  test.for([{}, { crash: 'random' }, { partition: 'random' }])(
    'keeps up its faults and its load with %j',
    (faults) => {
      const plan = planOf('shardkv', { time: '200s', rate: 2, ...faults });
      const intentsOf = (name: RegExp): object[] =>
        plan.clients.flatMap(({ id, intents }) => (name.test(id) ? intents : []));
      const counts = perQuarter(plan.faults);

      expect(Math.min(...counts)).toBeGreaterThan(Math.max(30, ...counts) / 2);
      expect(perQuarter(intentsOf(/^c\d/))).toEqual([100, 100, 100, 100]);
      expect(perQuarter(intentsOf(/^ctrl/))).toEqual([50, 50, 50, 50]);
    },
  );

  test('gives the same run from its file, without the settings', async () => {
    const { plan, result } = await runExperiment('raft', {
      time: '3s',
      rate: 5,
      partition: 'leader',
      latency: 5,
    });
    const stored = parsePlan(JSON.stringify(plan), 'plan.json');
    const again = await runPlan(registry.scenario(stored.scenario), stored, { host: nodeHost() });

    expect(again.result.digest).toBe(result.digest);
  });
});

test.for<[string, Options, string]>([
  ['kv', { loss: '20' }, '--loss: expected a share of at most 100%, such as 20% or 0.2, not "20"'],
  ['kv', { time: '60' }, '--time: expected a time from 1ms to 1h'],
  ['kv', { time: '2h' }, '--time: expected a time from 1ms to 1h'],
  ['kv', { latency: '50ms..5ms' }, 'such as 20ms or 5ms..50ms'],
  ['kv', { crash: 'server@4s..2s' }, 'such as @2s or @2s..4s'],
  ['kv', { crash: 'server@5s', time: '5s' }, '--crash server@5s does not fit into --time 5s'],
  ['kv', { crash: 'c0' }, 'c0 is assumed not to crash'],
  ['kv', { servers: 3 }, 'kv/chaos has no parameter for its number of servers'],
  ['kv', { time: '1h', rate: 1000 }, 'at most 400000 operations, not 3600000'],
  ['raft', { crash: 's5' }, 'choose from s0, s1, s2, s3, s4, or the roles leader, follower'],
  ['raft', { loss: 'boss=0' }, 'unknown node "boss"; choose from s0'],
  ['raft', { latency: '=5ms' }, 'expected nodes such as s0,s1'],
  ['raft', { servers: 16 }, 'runs with at most 15 servers, not 16'],
  ['raft', { servers: 3, params: { servers: 5 } }, '--servers already sets the parameter'],
  ['raft', { partition: 'all' }, 'no node is left on the other side'],
  ['mapreduce', { crash: 'leader' }, 'or the roles minority, majority, all'],
  ['raft', { params: { electionMs: '300..150' } }, 'expected a rising range'],
  ['kv', { params: { reads: 90 } }, 'expected a share of at most 100%'],
  ['kvraft', { join: 'g2@1s' }, 'has no groups that join and leave'],
  ['shardkv', { join: 'g2' }, 'expected a group and a time'],
  ['shardkv', { join: 'g4@1s' }, 'unknown group; choose from g1 to g3'],
  ['shardkv', { join: ['g2@1s', 'g2@2s'] }, 'g2 has already joined'],
  ['shardkv', { leave: 'g1,g2,g3@1s' }, 'the last group cannot leave'],
  ['mapreduce', { rate: 5 }, 'has no clients with a rate'],
  ['TestBasicAgree3B', { loss: 0.1 }, 'relies on its own faults and load (isScripted)'],
])('%s rejects %j', ([name, options, message]) => {
  expect(() => planOf(name, options)).toThrow(message);
});

test("each system's name stands for one of its scenarios", () => {
  for (const { name, scenarios } of registry.packs.filter(({ lab }) => lab === undefined))
    expect(scenarios).toContain(registry.scenario(name));
});

test("the faults apply to a user's scenario, whatever its length", async () => {
  const scenario = defineScenario({
    name: 'pings',
    description: 'a client pings a server',
    setup(t) {
      t.addNode('db', (env) => env.serve({ ping: () => 'pong' }));
      t.addClient('app', async (env) => {
        for (let i = 0; i < 100; i++) await env.call('db', 'ping', i);
      });
    },
  });
  const { overview } = await runExperiment(scenario, { crash: 'random' });

  expect(overview!.faults[0]).toMatchObject({ kind: 'crash', node: ['db'] });
  await expect(runExperiment(scenario, { time: '5s' })).rejects.toThrow('decides itself how long');
});

describe('a pass', () => {
  test('measures the outage that a crash causes', async () => {
    const { overview } = await runExperiment('kv', { time: '4s', crash: 'server@1s..2s' });
    const { completed, longestOutageMs } = overview!.service!;

    expect(completed.slice(6, 10)).toEqual([0, 0, 0, 0]);
    expect(longestOutageMs).toBeGreaterThan(950);
    expect(longestOutageMs).toBeLessThan(1200);
  });

  test('does not count the pauses of clients as an outage', async () => {
    const { overview } = await runExperiment('kv', { rate: 1, loss: 0 });

    expect(overview!.service!.longestOutageMs).toBeLessThan(3);
  });

  test('says that nothing was served if all messages are lost', async () => {
    const { result } = await runExperiment('kv', { time: '1s', loss: 1 });

    expect(summarise('kv', [result], [], false)).toMatchObject({ verdict: 'pass', unserved: 1 });
  });

  test('names a fault that hit nothing, which makes a sweep vacuous', async () => {
    const { result } = await runExperiment('raft', { time: '1s', crash: 'leader@1ms' });

    expect(summarise('raft', [result], [], false)).toMatchObject({
      verdict: 'vacuous',
      idleFaults: ['crash leader@1ms'],
    });
  });

  test.for([
    ['s0=-500ms', 'pass'],
    ['leader=-500ms@1ms', 'vacuous'],
  ])('of code that never reads the wall clock makes --clock %s %s', async ([clock, verdict]) => {
    const { result } = await runExperiment('raft', { time: '1s', clock });

    expect(summarise('raft', [result], [], false).verdict).toBe(verdict);
  });

  test('is vacuous in a sweep if the load ends before most faults start', async () => {
    const params = { chaosMs: 600_000, operations: 2 };
    const results = [];
    for (let seed = 1; seed <= 20; seed++)
      results.push((await runExperiment('kv', { params }, seed)).result);

    expect(summarise('kv', results, [], false).tooLow.join()).toContain(
      'the faults met no operation',
    );
  });
});

test.for(['kv', 'chain'])(
  'the deadline of %s waits for clients that make progress',
  async (name) => {
    const params = { clients: 1, operations: 100, convergeMs: 400 };
    const { result } = await runExperiment(name, { params, faults: [], profile: 'lan' });

    expect(result.verdict).toBe('pass');
    expect(result.simMs).toBeGreaterThan(2500);
  },
);

test('the limit of virtual time waits for them too', async () => {
  const { result } = await runExperiment('kv', { params: { clients: 1, thinkMs: 100_000 } });

  expect(result.verdict).toBe('pass');
  expect(result.simMs).toBeGreaterThan(1_200_000);
});

test.for([
  ['mapreduce', { bug: 'MR13', loss: '20%' }],
  ['kv', { bug: 'KV1', loss: '20%' }],
  ['raft', { bug: 'R4', crash: 'random' }],
  ['kvraft', { bug: 'K37', crash: 'random' }],
  ['shardkv', { bug: 'S17', crash: 'random' }],
] as const)('an experiment on %s finds a known bug with %j', async ([lab, options]) => {
  const { result } = await runExperiment(lab, { time: '4s', ...options });

  expect(result.verdict).toBe('violation');
});

test('repeated faults name only nodes that their run has', async () => {
  const { result } = await runExperiment(
    'shardkv',
    { time: '10s', servers: 1, rate: 1, params: { ctrlers: 0 } },
    2,
  );

  expect(result.verdict).toBe('pass');
});

test('a partition of all servers also separates them from the clients', async () => {
  const { result } = await runExperiment('shardkv', { time: '2s', rate: 9, partition: 'all' });

  expect(result.isUnserved).toBe(true);
});

test("Raft's clients leave a leader that is cut off", async () => {
  const { history } = await runExperiment('raft', { time: '5s', partition: 'leader@2s' });

  expect(history.filter(({ status }) => status !== 'ok').length).toBeLessThanOrEqual(4);
});

test("a failure under duplicated puts names the lab's assumption", async () => {
  const faults = [{ id: 'copies', kind: 'duplicate', atMs: 0, ppm: 1_000_000 }] as const;
  const { result } = await runExperiment('kv', { time: '2s', latency: '0..20ms', faults });

  expect(result.note).toContain("does not duplicate a clerk's requests");
});

test('an experiment runs the plan that was drawn to check its settings', async () => {
  const draw = vi.spyOn(Fixture.prototype, 'draw');
  onTestFinished(() => draw.mockRestore());
  const overrides = { experiment: parseExperiment({ time: '1s' }) };
  const fixture = await Fixture.open(registry, { scenario: 'kv', overrides, firstSeed: '7' }, {});
  const seedOfRun = async (seed: string): Promise<string> =>
    (await fixture.run({ from: { seed }, isTraced: false })).plan.seed;

  expect([await seedOfRun('7'), await seedOfRun('8')]).toEqual(['7', '8']);
  expect(draw.mock.calls.map(([seed]) => seed)).toEqual(['7', '8']);
});
