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
