import { expect, test } from 'vitest';
import type { FaultAction } from '../../../sim/index.ts';
import { defineScenario } from '../../definitions/define/scenario.ts';
import { makePlan } from './make-plan.ts';

const crash = (id: string): FaultAction => ({ id, kind: 'crash', node: 'a', atMs: 1 });

test("given faults replace the scenario's own, but not those of the schedule", () => {
  const world = { faults: [crash('own')] };
  const scenario = defineScenario({ name: 'idle', description: 'a test', world, setup() {} });
  const schedule = 'late-wakes';

  const [own, ...scheduled] = makePlan(scenario, '1', { schedule }).faults;
  const { faults } = makePlan(scenario, '1', { schedule, faults: [crash('given')] });

  expect(own).toEqual(crash('own'));
  expect(scheduled).not.toEqual([]);
  expect(faults).toEqual([crash('given'), ...scheduled]);
});
