import { expect, test } from 'vitest';
import { z } from 'zod';
import { defineScenario } from '../../definitions/define/scenario.ts';
import { makePlan } from './make-plan.ts';
import { plannedPremises } from './planned-premises.ts';

test('premises follow the seed and the parameters, and derived plans share one draw', () => {
  let draws = 0;
  const scenario = defineScenario({
    name: 'premises',
    description: 'has a fault that depends on the seed and on a parameter',
    params: z.object({ name: z.string().default('a') }),
    plan(_, { name }, turn) {
      draws++;
      return { faults: [{ id: `${name}${turn}`, kind: 'crash', node: 's', atMs: 1 }] };
    },
    setup() {},
  });
  const planOf = (seed: string, name: string) => makePlan(scenario, seed, { params: { name } });
  const first = planOf('1', 'a');
  const plans = [first, { ...first, faults: [] }, planOf('2', 'a'), planOf('2', 'b')];
  draws = 0;

  expect(plans.map((plan) => plannedPremises(scenario, plan))).toMatchObject([
    { names: ['a0'], missing: [] },
    { names: [], missing: ['a0'] },
    { names: ['a1'], missing: [] },
    { names: ['b1'], missing: [] },
  ]);
  expect(draws).toBe(3);
});

test('only a benchmarked scenario is taken to pass with any load', () => {
  const isOpen = (experiment: object): boolean => {
    const scenario = defineScenario({ name: 'x', description: 'x', experiment, setup() {} });
    return plannedPremises(scenario, makePlan(scenario, '1')).isOpen;
  };

  expect([isOpen({}), isOpen({ isBenchmarked: true })]).toEqual([false, true]);
});
