import { expect, test } from 'vitest';
import type { FaultAction } from '../../sim/index.ts';
import { defineScenario } from '../define/scenario.ts';
import { makePlan } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { shrink } from './shrink.ts';

const CRASH: FaultAction = { id: 'c', kind: 'crash', node: 's', atMs: 9000, untilMs: 9010 };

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
