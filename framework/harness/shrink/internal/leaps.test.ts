import { expect, test } from 'vitest';
import type { FaultAction } from '../../../../sim/index.ts';
import { defineScenario } from '../../../definitions/define/scenario.ts';
import { makePlan } from '../../run/make-plan.ts';
import { nodeHost } from '../../run/node-host.ts';
import { shrink } from '../../testing/shrink.ts';
import type { Plan } from '../../../definitions/define/plan.ts';
import { runPlan } from '../../run/run-plan.ts';
import { noLateFaults } from './passes.ts';
import { trialRunOf, type TrialRun } from '../trial-run.ts';
import { Trials } from './trials.ts';

const CRASH: FaultAction = {
  id: 'c',
  kind: 'crash',
  node: 's',
  atMs: 9000,
  untilMs: 9010,
  isOptional: true,
};

const scenario = defineScenario({
  name: 'ticks',
  description: 'a busy server fails as soon as it restarts',
  world: { faults: [CRASH] },
  setup(t) {
    t.addNode('s', async (env) => {
      t.expect('the server never restarts', env.incarnation === 1);
      for (;;) await env.sleep(2);
    });
  },
  run: (t) => t.sleep(10_000),
});

test('a budget that pays for few whole runs still moves a late failure to the start', async () => {
  const options = { host: nodeHost(), eventBudget: 40_000 };
  const { before, after } = (await shrink(scenario, makePlan(scenario, '1'), options))!;

  expect(before.events).toBeGreaterThan(4500);
  expect(after.events).toBeLessThan(300);
});

test('crashes stay as far apart as the protocol needs to recover', async () => {
  const recoveryMs = 8000;
  const fragile = defineScenario({
    name: 'two-restarts',
    description: 'a busy server fails when it restarts for the second time',
    world: { faults: [{ ...CRASH, id: 'first', atMs: 100, untilMs: 110 }, CRASH] },
    crashLimits: () => ({ never: [], fragile: ['s'], recoveryMs, clientsRestart: false }),
    setup(t) {
      t.addNode('s', async (env) => {
        t.expect('the server restarts at most once', env.incarnation <= 2);
        for (;;) await env.sleep(10);
      });
    },
    run: (t) => t.sleep(10_000),
  });
  const options = { host: nodeHost(), eventBudget: 10_000 };
  const { plan } = (await shrink(fragile, makePlan(fragile, '1'), options))!;

  expect(plan.faults[1]!.atMs - plan.faults[0]!.atMs).toBeGreaterThanOrEqual(recoveryMs);
});

test('a fault that starts after the failure is removed, even if the budget is spent', async () => {
  const late = { ...CRASH, id: 'late', atMs: 9500, untilMs: 9510 };
  const original = makePlan(scenario, '1', { faults: [CRASH, late] });
  const run = async (plan: Plan): Promise<TrialRun> =>
    trialRunOf(await runPlan(scenario, plan, { host: nodeHost() }));
  const limits = { maxEvents: Infinity, maxRuns: 9, eventBudget: 0, isStopped: () => false };
  const trials = new Trials({
    ...limits,
    run,
    original,
    originalRun: await run(original),
    seen() {},
  });

  expect((await noLateFaults(original, trials)).faults).toEqual([CRASH]);
});
