import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { defineScenario } from '../../framework/harness/define/scenario.ts';
import { plans } from './plans.ts';
import { runScenario } from './run-scenario.ts';

test('a plan does not shrink to a smaller one that has another failure', async () => {
  const scenario = defineScenario({
    name: 'two-failures',
    description: 'fails in one way with three operations or more, and in another with fewer',
    clients: () => [
      { id: 'c', settings: {}, intents: Array.from({ length: 8 }, () => ({ op: 'get' })) },
    ],
    setup() {},
    async run(t) {
      await t.sleep(1);
      t.expect((t.clients[0]?.intents.length ?? 0) < 3 ? 'few' : 'many', false, () => 'fails');
    },
  });
  const { counterexample } = await fc.check(
    fc.asyncProperty(
      plans(scenario),
      async (plan) => (await runScenario(scenario, plan)).result.verdict === 'pass',
    ),
  );

  expect(counterexample?.[0].clients[0]?.intents).toHaveLength(3);
});
