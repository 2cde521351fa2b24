import { expect, test } from 'vitest';
import { z } from 'zod';
import type { Plan } from '../../definitions/define/plan.ts';
import { defineScenario } from '../../definitions/define/scenario.ts';
import type { TestSettings } from '../../definitions/files/regression-file.ts';
import { makePlan } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan, type Run } from '../run/run-plan.ts';
import { checkFixed } from './check-fixed.ts';
import { conflictingSetting, isRuledOut } from '../../../tools/testing/property/ownership.ts';

const scenario = defineScenario({
  name: 'store',
  description: 'has one node',
  params: z.object({ servers: z.number().default(3), memory: z.number().default(1) }),
  sizes: ['servers'],
  setup: (t) => t.addNode('a', () => {}),
});
const plan = makePlan(scenario, '1', { params: { servers: 1, memory: 5 } });
const run = (some: Plan): Promise<Run> => runPlan(scenario, some, { host: nodeHost() });

test.each<[Partial<Plan>, string]>([
  [{ scenario: 'shop' }, 'the scenario "shop" no longer exists'],
  [{ overrides: [{ link: 'a>b', type: 'get', n: 0, fate: 'drop' }] }, 'unknown node "b"'],
  [
    { faults: [{ id: 'p', kind: 'partition', atMs: 0, groups: [['a'], ['b']] }] },
    'unknown node "b"',
  ],
])('a regression with %j is not fixed', async (change, message) => {
  const saved = { file: 'a.json', plan: { ...plan, ...change }, expected: undefined };
  await expect(checkFixed({ ...saved, passed: await run(plan), run })).rejects.toThrow(message);
});

test('a plain plan has no nearby plans', async () => {
  const saved = { file: 'a.json', plan, expected: undefined };
  expect(await checkFixed({ ...saved, passed: await run(plan), run })).toEqual({ tried: 0 });
});

test.each<[TestSettings | undefined, TestSettings, string | undefined]>([
  [undefined, {}, undefined],
  [undefined, { profile: 'lan', params: { servers: 5 } }, undefined],
  [undefined, { params: { memory: 9 } }, 'memory=5'],
  [{ params: { memory: 5 } }, {}, 'memory=5'],
  [{ profile: 'lan' }, {}, 'profile=lan'],
])('a regression of the test %j conflicts with the test %j in: %s', (saved, current, conflict) => {
  expect(conflictingSetting({ plan, test: saved }, scenario, current)).toBe(conflict);
});

test('a regression that no test of its scenario allows is still replayed', () => {
  const crashing: Plan = { ...plan, faults: [{ id: 'auto-1', kind: 'crash', node: 'a', atMs: 0 }] };
  const autoFaults = { crash: false };
  const limits = { autoFaults, nodes: [{ id: 'a', isClient: false }] };

  expect(isRuledOut(crashing, scenario, limits)).toBe(true);
  expect(isRuledOut(crashing, { ...scenario, autoFaults }, limits)).toBe(false);
});

test("variations keep the scenario's own faults and steady network", async () => {
  const faults = [{ id: 'p', kind: 'pause', node: 'a', atMs: 50, untilMs: 90 } as const];
  const world = { profile: 'steady', faults };
  const fixed = defineScenario({ ...scenario, plan: () => world });
  const plans: Plan[] = [];
  const runFixed = (some: Plan): Promise<Run> => {
    plans.push(some);
    return runPlan(fixed, some, { host: nodeHost() });
  };
  const passed = await runFixed(makePlan(fixed, '1'));
  const expected = { verdict: 'violation', signature: 'a: b' } as const;
  await checkFixed({
    file: 'a.json',
    plan: passed.plan,
    expected,
    passed,
    count: 29,
    run: runFixed,
  });

  expect(plans).toMatchObject(Array.from({ length: 30 }, () => world));
});
