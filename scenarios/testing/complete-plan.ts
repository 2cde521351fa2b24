import { expect } from 'vitest';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { parsePlan } from '../../framework/definitions/files/plan-file.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';
import { registry } from './caught.ts';

/** Scenarios that the plan replay tests skip, because they measure the heap and are slow. */
export const MEASURED: readonly string[] = [
  'kv/memory-many-clerks',
  'kv/memory-many-clerks-2025',
  'raft/hour',
];

/** The scenarios that are fast enough for a test to run each plan twice. */
export const planned: readonly string[] = registry.scenarios
  .map(({ name }) => name)
  .filter((name) => !MEASURED.includes(name));

/**
 * Asserts that a run can be reproduced from its serialized plan, without the plan generator.
 * @param maxSimMs limit on simulated time. Defaults to the scenario's own limit.
 */
export async function expectCompletePlan(name: string, maxSimMs?: number): Promise<void> {
  const own = registry.scenario(name);
  const scenario: Scenario = { ...own, maxSimMs: maxSimMs ?? own.maxSimMs };
  const plan = makePlan(scenario, '5');
  const bare: Scenario = {
    ...scenario,
    plan() {
      throw new Error('the generator was asked');
    },
  };
  const parsed = parsePlan(JSON.stringify(plan), 'plan.json');
  expect(parsed).toEqual(plan);
  // The seed in a plan is only a label, so replacing it must not change the run.
  const stored = { ...parsed, seed: 'forgotten' };

  const original = await runPlan(scenario, plan, { host: nodeHost() });
  const again = await runPlan(bare, stored, { host: nodeHost() });
  expect(again.result.digest).toBe(original.result.digest);
  expect(again.history).toEqual(original.history);
  expect(again.unmatchedOverrides).toBe(0);
}
