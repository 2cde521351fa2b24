import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { defineScenario } from '../../../framework/definitions/define/scenario.ts';
import { plans } from './plans.ts';
import { runScenario } from '../run/run-scenario.ts';
import { checkProperty } from '../../test-support/check-property.ts';

const scenario = defineScenario({
  name: 'two-failures',
  description: 'fails in one way with three operations or more, and in another with fewer',
  clients: () => [
    { id: 'c', settings: {}, intents: Array.from({ length: 8 }, (_, n) => ({ op: 'get', n })) },
  ],
  setup() {},
  async run(t) {
    await t.sleep(1);
    t.expect((t.clients[0]?.intents.length ?? 0) < 3 ? 'few' : 'many', false, () => 'fails');
  },
});

const check = (options: fc.Parameters<[Plan]>): Promise<fc.RunDetails<[Plan]>> =>
  checkProperty(
    fc.property(
      plans(scenario),
      async (plan) => (await runScenario(scenario, plan)).result.verdict === 'pass',
    ),
    { seed: 1, ...options },
  );

test('a plan does not shrink to a smaller one that has another failure', async () => {
  const { counterexample } = await check({});

  expect(counterexample?.[0].clients[0]?.intents).toHaveLength(3);
});

test.each([true, false])('the path replays, with endOnFailure: %s', async (endOnFailure) => {
  const { counterexample, counterexamplePath } = await check({});
  const again = await check({ path: counterexamplePath!, endOnFailure });

  expect(again.counterexample).toEqual(counterexample);
});

test('the counterexample may fail in another way outside of the property', async () => {
  const [plan] = (await check({})).counterexample!;
  const changed = { ...scenario, run: () => Promise.reject(new Error('another failure')) };

  expect((await runScenario(changed, plan)).result.verdict).toBe('crash');
});
