import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { planLines } from '../../../report/text/shrink.ts';
import { drawJepsen, type FaultAction } from '../../../../sim/index.ts';
import { drawWorld } from '../../../definitions/define/chaos.ts';
import type { Plan } from '../../../definitions/define/plan.ts';
import {
  defineScenario,
  type DrawStream,
  type Scenario,
} from '../../../definitions/define/scenario.ts';
import { failureKey } from '../../../definitions/judge/failure-key.ts';
import { misfitTexts } from '../../regression/misfits.ts';
import { compareWithSaved } from '../../regression/saved-failure.ts';
import { makePlan } from '../../run/make-plan.ts';
import { nodeHost } from '../../run/node-host.ts';
import { runPlan, type Run } from '../../run/run-plan.ts';
import { searchNearby } from '../../regression/internal/nearby-plans.ts';
import { SeedSearch } from '../../search/seed-search.ts';
import { shrink } from '../../testing/shrink.ts';

const host = nodeHost();
const PAUSE: FaultAction = { id: 'p', kind: 'pause', node: 's', atMs: 1, untilMs: 500 };
const base = {
  name: 'fair',
  description: 'has one idle server',
  setup: (t) => t.addNode('s', () => {}),
} satisfies Partial<Scenario>;

const clientWith = (...ops: string[]): Plan['clients'] => [
  { id: 'c', settings: {}, intents: ops.map((op) => ({ op })) },
];

const run = (scenario: Scenario, change: Partial<Plan> = {}): Promise<Run> =>
  runPlan(scenario, { ...makePlan(scenario, '1'), ...change }, { host });

test.for<[string, number, (stream: DrawStream, turn: number) => FaultAction[]]>([
  ['is fixed', 1, () => [PAUSE]],
  ['has a drawn time', 1, (_, turn) => [{ ...PAUSE, atMs: turn }]],
  ['has a drawn name', 1, (_, turn) => [{ ...PAUSE, id: `p${turn}` }]],
  ['is optional', 0, () => [{ ...PAUSE, isOptional: true }]],
  [
    'varies in kind',
    1,
    (_, turn) => [{ ...PAUSE, id: `${turn}`, kind: turn % 2 === 0 ? 'pause' : 'crash' }],
  ],
  ['only some seeds have', 1, (_, turn) => (turn % 2 === 0 ? [PAUSE] : [])],
  [
    'a generator draws',
    0,
    (stream) => drawJepsen(stream('j'), 'j', ['s', 't', 'u'], { fromMs: 1, untilMs: 9 }, false),
  ],
])('of a needless fault that %s, shrinking keeps %i', async ([, count, faultsOf]) => {
  const scenario = defineScenario({
    ...base,
    setup: (t) => t.addNodes(['s', 't', 'u'], () => {}),
    plan: (stream, _, turn) => ({ faults: faultsOf(stream, turn!) }),
    run: async (t) => t.expect('never holds', false),
  });
  const plan = makePlan(scenario, '3');

  expect((await shrink(scenario, plan, { host }))!.plan.faults).toEqual(
    plan.faults.slice(0, count),
  );
});

test.for([true, false])('a sum keeps all its operations (reference: %s)', async (hasReference) => {
  const wrong = { amount: 2 };
  const scenario = defineScenario({
    ...base,
    layers: hasReference ? { amount: 1 } : wrong,
    setup: () => {},
    clients: () => clientWith('add', 'add', 'add'),
    async run(t) {
      const { length } = t.clients.flatMap(({ intents }) => intents);
      t.expect('the sum is 3', length * t.declaredLayers().amount === 3);
    },
  });
  const implementation = hasReference ? { name: 'wrong', evaluate: () => wrong } : undefined;
  const shrunk = await shrink(scenario, makePlan(scenario, '1'), { host, implementation });

  expect(shrunk!.after.intents).toBe(3);
});

/** Checks that a box exists after a restart, although the step that creates it is optional. */
function boxes(isDurable: boolean): Scenario {
  return defineScenario({
    ...base,
    world: { faults: [PAUSE] },
    async run(t) {
      const isCreated = !t.skips('create');
      if (!t.skips('wait')) await t.sleep(1);
      t.restart('s');
      t.expect('the box exists', isCreated && (isDurable || t.world.crashes === 0));
    },
  });
}

test('an optional step stays if the check fails without it even when nothing crashes', async () => {
  const shrunk = await shrink(boxes(false), makePlan(boxes(false), '1'), { host });

  expect(shrunk!.plan.skipped).toEqual(['wait']);
});

test.for<[Partial<Plan>, string]>([
  [{ skipped: ['craete'] }, 'skips "craete", but the run reached no such step'],
  [{ skipped: ['create'] }, 'passes if the plan does not skip "create"'],
  [{ skipped: ['create'], faults: [] }, `lacks the scenario's own fault "p"`],
  [{ skipped: ['create', 'scripted crash 1'] }, `own fault "scripted crash 1"`],
])('a saved plan with %j gets a message', async ([change, text]) => {
  const fixed = boxes(true);
  const texts = await misfitTexts(await run(fixed, change), (plan) =>
    runPlan(fixed, plan, { host }),
  );

  expect(texts[0]).toContain(text);
});

test('two errors with one message are two failures, and shrinking keeps its own', async () => {
  const scenario = defineScenario({
    ...base,
    clients: () => clientWith('a', 'b', 'c'),
    setup: (t) =>
      t.addClient('c', () => {
        if ((t.clients[0]?.intents.length ?? 0) >= 2) throw new Error('broken');
        throw new Error('broken');
      }),
  });

  expect((await shrink(scenario, makePlan(scenario, '1'), { host }))!.after.intents).toBe(2);
});

test('one check with two messages is one failure', async () => {
  const scenario = defineScenario({
    ...base,
    run: async (t) => t.expect('holds', false, t.plan.seed),
  });
  const [one, other] = [
    await run(scenario, { seed: 'lost' }),
    await run(scenario, { seed: 'late' }),
  ];

  expect(failureKey(one.result)).toBe(failureKey(other.result));
});

test('a regression matches an error of the simulator that has been reworded', async () => {
  const { result } = await run(
    defineScenario({ ...base, setup: (t) => t.addClient('c', (env) => env.disk.rename('a', 'b')) }),
  );
  const compare = (message: string): string =>
    compareWithSaved({ verdict: 'crash', signature: `uncaught error: ${message}` }, result);

  expect(['disk.rename: no file "…"', 'other'].map(compare)).toEqual([
    'same failure',
    'same check',
  ]);
});

test('the search reports no run that breaks an assumption of its scenario', async () => {
  const scenario = defineScenario({
    ...base,
    brokenAssumptions: ({ faults }) => faults.map(({ kind }) => ({ id: kind, message: kind })),
    async run(t) {
      await t.sleep(10);
      t.expect('nothing crashes', t.world.crashes === 0);
    },
  });
  const { plan, search, resultFrom } = await new SeedSearch((seed) => makePlan(scenario, seed)).run(
    '1',
    {
      run: (one, how) => runPlan(scenario, one, { ...how, host }),
    },
  );
  const { warnings = [] } = resultFrom((await runPlan(scenario, plan, { host })).result);

  expect(search.failedRun).toBeUndefined();
  expect(warnings[0]).toContain("breaks the scenario's assumptions");
});

/** A client sends two notes, 10 ms apart, and checks the times at which they have arrived. */
function notes(
  world: Partial<Plan>,
  isExpected: (arrivalsMs: readonly number[]) => boolean,
): Scenario {
  return defineScenario({
    ...base,
    world,
    setup(t) {
      const arrivalsMs: number[] = [];
      t.addNode('s', (env) => env.receive({ note: () => void arrivalsMs.push(env.monotonic()) }), {
        labels: { region: 'eu' },
      });
      t.addClient('c', async (env) => {
        env.send('s', 'note', null);
        await env.sleep(10);
        env.send('s', 'note', null);
        await env.sleep(1000);
        t.expect('the notes arrive as expected', isExpected(arrivalsMs));
      });
    },
  });
}

const during = { id: 'premise', atMs: 0, untilMs: 5, ppm: 1_000_000 };
const DELAY: FaultAction = { id: 'premise', kind: 'delay', atMs: 0, extraMs: [420, 420] };
const LATE = { link: 'c>s', type: 'note', n: 1, fate: { delayUs: 900_000 }, untilHeal: true };
const allAfter = (minMs: number) => (times: readonly number[]) => times.every((ms) => ms >= minMs);

test.for<[string, Partial<Plan>, (arrivalsMs: readonly number[]) => boolean]>([
  ['delay', { faults: [DELAY] }, allAfter(420)],
  ['loss', { faults: [{ ...during, kind: 'loss' }] }, (times) => times.length <= 1],
  ['slow network', { profile: 'vopr' }, allAfter(10)],
  ['latency of 1 ms', { profile: 'madsim' }, allAfter(1)],
  ['own latency', { profile: 'lan', network: { latencyUs: [20_000, 30_000] } }, allAfter(20)],
  ['distance between regions', { profile: 'wan' }, allAfter(45)],
  ['delay between regions', { profile: 'wan', faults: [DELAY] }, allAfter(465)],
])("a shrunk plan does not undo the scenario's %s", async ([, world, holds]) => {
  const weak = notes(world, (times) => holds(times) && times.every((ms) => ms < 500));
  const plan = { ...makePlan(weak, '1'), overrides: [LATE] };
  const shrunk = await shrink(weak, plan, { host });

  expect((await run(notes(world, holds), shrunk!.plan)).result.verdict).toBe('pass');
});

test('a slow network stays if the reference implementation fails too', async () => {
  const weak = notes({ profile: 'vopr' }, () => false);
  const implementation = { name: 'other', evaluate: () => ({}) };
  const shrunk = await shrink(weak, makePlan(weak, '1'), { host, implementation });

  expect(shrunk!.plan.profile).toBe('vopr');
});

test("a variation of a regression does not replace the scenario's own override", async () => {
  const lost = { link: 'c>s', type: 'note', n: 0, fate: 'drop' } as const;
  const fixed = notes({ overrides: [lost] }, (times) => times.length <= 1);
  const { plan, limits } = await run(fixed, { overrides: [lost, LATE] });
  const expected = { verdict: 'violation', signature: '' } as const;
  const search = { plan, limits, expected, count: 20, run: (one: Plan) => run(fixed, one) };

  expect((await searchNearby(search)).found?.plan.overrides).toBeUndefined();
});

test("the search does not undo the scenario's duplicates by delaying a message", async () => {
  const scenario: Scenario = {
    ...notes({ faults: [{ ...during, kind: 'duplicate' }] }, (times) => times.length === 3),
    autoFaults: { all: false, delay: true, maxMs: 50 },
  };
  const { search } = await new SeedSearch((seed) => makePlan(scenario, seed)).run('1', {
    run: (plan, how) => runPlan(scenario, plan, { ...how, host }),
  });

  expect(search.failedRun).toBeUndefined();
});

test('a premise keeps its selector, and an optional fault gets the selected node', async () => {
  const fault = { ...PAUSE, node: { select: 'leader' } };
  const scenario = defineScenario({
    ...base,
    selectors: { leader: () => 's' },
    world: { faults: [fault, { ...fault, id: 'q', isOptional: true }] },
    run: (t) => t.sleep(10),
  });

  expect((await run(scenario)).plan.faults).toMatchObject([fault, { node: ['s'] }]);
});

test('shrinking keeps its error if a helper throws for several callers', async () => {
  const assert = (holds: boolean, message: string): void => {
    if (!holds) throw new Error(message);
  };
  const scenario = defineScenario({
    ...base,
    clients: () => clientWith('a', 'b', 'c'),
    setup: (t) =>
      t.addClient('c', () => {
        assert((t.clients[0]?.intents.length ?? 0) < 2, 'the log is full');
        assert(false, 'the configuration is missing');
      }),
  });

  expect((await shrink(scenario, makePlan(scenario, '1'), { host }))!.after.intents).toBe(2);
});

test.for([
  ['error 1', 'error 2'],
  ['丢失', '重复'],
  ['a < b', 'a > b'],
])("a user's kinds %s and %s are two failures", async ([first, second]) => {
  const scenario = defineScenario({
    ...base,
    run: async (t) => t.expect('holds', false, () => ({ kind: t.plan.seed, message: 'no' })),
  });
  const keyOf = async (seed: string): Promise<string> =>
    failureKey((await run(scenario, { seed })).result);

  expect(await keyOf(first!)).not.toBe(await keyOf(second!));
});

test('optional outages go although the nodes then tick more, and premises are named', async () => {
  const scenario = defineScenario({
    ...base,
    world: { faults: [PAUSE, { ...PAUSE, id: 'q', node: 't', isOptional: true }] },
    setup: (t) =>
      t.addNodes(['s', 't', 'u'], async (env) => {
        for (;;) await env.sleep(5);
      }),
    async run(t) {
      t.crash('u', { isOptional: true });
      t.partition(['s'], ['t'], { isOptional: true });
      t.partition(['u']);
      await t.sleep(400);
      t.expect('never holds', false);
    },
  });
  const { plan } = (await shrink(scenario, makePlan(scenario, '1'), { host }))!;

  expect(
    planLines(plan, await run(scenario, plan))
      .map(stripVTControlCharacters)
      .join('\n'),
  ).toMatchInlineSnapshot(`
    "Remaining faults:
      p             1-500 ms  pause s (premise)
    Skipped steps:
      scripted crash 1
      partition 1
    Shrinking keeps the scenario's premises: "p", "partition 2". If correct code passes without such
    a fault, give it { isOptional: true }."
  `);
});

test('a slow network goes if it was drawn from a list with a fast one', async () => {
  const scenario = defineScenario({
    ...base,
    plan: (stream) => ({ ...drawWorld(stream, { profiles: ['lan', 'vopr'] }), profile: 'vopr' }),
    run: async (t) => t.expect('never holds', false),
  });

  expect((await shrink(scenario, makePlan(scenario, '1'), { host }))!.plan.profile).not.toBe(
    'vopr',
  );
});
