import { expect, test } from 'vitest';
import type { FaultAction } from '../../sim/index.ts';
import type { AutoFaults } from '../define/auto-faults.ts';
import type { Plan } from '../define/plan.ts';
import { defineScenario } from '../define/scenario.ts';
import { makePlan } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan, type Run, type RunOptions } from '../run/run-plan.ts';
import { aimedRuns } from './aimed-plans.ts';
import { searchNearby } from './nearby-plans.ts';

const scenario = defineScenario({
  name: 'pings',
  description: 'a client calls two servers in turn',
  setup(t) {
    t.addNodes(['a', 'b'], (env) => env.serve({ ping: () => 'pong' }));
    t.addClient('c', async (env) => {
      for (const to of 'abababab') await env.call(to, 'ping', null);
    });
  },
});

const run = (plan: Plan, options: Partial<RunOptions> = {}): Promise<Run> =>
  runPlan(scenario, plan, { ...options, host: nodeHost() });

/** Returns the faults of the last plan for each of 60 seeds. */
async function aimed(settings: AutoFaults): Promise<(readonly FaultAction[])[]> {
  const all: (readonly FaultAction[])[] = [];
  for (let seed = 0; seed < 60; seed++) {
    const first = makePlan(scenario, String(seed));
    for await (const { plan } of aimedRuns(scenario, first, settings, run)) all[seed] = plan.faults;
  }
  return all;
}

const lengthMs = ({ atMs, untilMs = atMs }: FaultAction): number => Math.round(untilMs - atMs);
const crashesOnly = { pause: false, partition: false, loss: false, delay: false, duplicate: false };

test('aimed faults have only the allowed kinds, nodes, number and duration', async () => {
  const plans = await aimed({ ...crashesOnly, crash: ['b'], maxFaults: 2, maxMs: 30 });
  const faults = plans.flat();

  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(['crash', 'crash-point']));
  expect(new Set(faults.flatMap((fault) => ('node' in fault ? fault.node : [])))).toEqual(
    new Set('b'),
  );
  expect(Math.max(...plans.map(({ length }) => length))).toBe(2);
  expect(Math.max(...faults.map(lengthMs))).toBeLessThanOrEqual(30);
});

test.each([
  [{}, true],
  [{ maxDown: 1 }, false],
  [{ maxMs: 10 }, false],
])('with %j, nearby faults are both longer and overlapping: %s', async (autoFaults, expected) => {
  const faults: FaultAction[] = [
    { id: 'a', kind: 'crash', node: 'a', atMs: 0, untilMs: 10 },
    { id: 'b', kind: 'crash', node: 'b', atMs: 11, untilMs: 21 },
  ];
  const plan = makePlan(scenario, '1', { faults });
  let isSeen = false;
  const { tried } = await searchNearby({
    plan,
    expected: { verdict: 'violation', signature: 'none' },
    autoFaults,
    nodes: (await run(plan)).nodes,
    run(nearby) {
      const [a, b] = nearby.faults;
      isSeen ||= lengthMs(a!) > 10 && a!.untilMs! > b!.atMs;
      return run(nearby);
    },
  });

  expect(tried).toBeGreaterThan(50);
  expect(isSeen).toBe(expected);
});

/** Sends a message and a call at the start, heals at 10 ms, and expects both to end soon after. */
const healing = defineScenario({
  name: 'healing',
  description: 'nothing is in flight soon after healing',
  setup(t) {
    const ended = new Set<string>();
    t.addNode('a', (env) => env.serve({ ping: () => 'pong' }));
    t.addNode('b', (env) => env.receive({ note: () => void ended.add('note') }));
    t.addClient('c', async (env) => {
      await env.sleep(1);
      env.send('b', 'note', null);
      await env.call('a', 'ping', null);
      ended.add('ping');
    });
    return ended;
  },
  async run(t, ended) {
    await t.sleep(10);
    t.heal();
    await t.sleep(10);
    t.expect('all have ended', ended.size === 2, () => `${ended.size} of 2`);
  },
});

const runHealing = (plan: Plan, options: Partial<RunOptions> = {}): Promise<Run> =>
  runPlan(healing, plan, { ...options, host: nodeHost() });

test('no aimed delay outlasts healing', async () => {
  const settings = { ...crashesOnly, crash: false, delay: true };
  const verdicts = new Set<string>();
  for (let seed = 0; seed < 20; seed++) {
    const runs = aimedRuns(healing, makePlan(healing, String(seed)), settings, runHealing);
    for await (const one of runs) verdicts.add(one.run.result.verdict);
  }

  expect(verdicts).toEqual(new Set(['pass']));
});

test.for([0, 1_000_000])('a delay outlasts healing without flushOnHeal (loss %i)', async (ppm) => {
  const faults: FaultAction[] = [
    { id: 'd', kind: 'delay', atMs: 0, extraMs: [500, 500] },
    { id: 'l', kind: 'loss', atMs: 0, to: 'a', ppm },
  ];
  const plan = makePlan(healing, '1', { faults });

  expect((await runHealing(plan)).result.reason).toBe('0 of 2');
  expect((await runHealing({ ...plan, flushOnHeal: true })).result.verdict).toBe('pass');
});
