import { expect, test } from 'vitest';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { summarise } from '../../framework/harness/sweep/tally.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';

const registry = new Registry(packs);
const NAME = 'kv/memory-many-clerks';

/**
 * Runs the scenario with a fake heap measurement that reports a growth of `bytes`, to test exactly
 * where the limit is.
 */
async function growBy(bytes: number): Promise<RunResult> {
  const scenario = registry.scenario(NAME);
  const heap = [1_000_000, 1_000_000 + bytes];
  const { result } = await runPlan(
    scenario,
    makePlan(scenario, '1', { params: { clerks: 100, rounds: 1 } }),
    {
      host: nodeHost(),
      heapBytes: () => heap.shift(),
    },
  );
  return result;
}

test('at most ten bytes per clerk are allowed', async () => {
  expect((await growBy(1000)).verdict).toBe('pass');
  expect(await growBy(1100)).toMatchObject({
    checkTitle: 'the server stores no state per client',
    reason: 'the heap grew by 11.0 bytes per clerk, but the limit is 10',
  });
});

test('the run is vacuous if the heap cannot be measured', async () => {
  const scenario = registry.scenario(NAME);
  const plan = makePlan(scenario, '1', { params: { clerks: 10 } });
  const { result } = await runPlan(scenario, plan, { host: nodeHost() });

  expect(result).toMatchObject({ verdict: 'pass', probes: {} });
  expect(summarise(NAME, [result], scenario.probes, false)).toMatchObject({
    verdict: 'vacuous',
    exitCode: 2,
  });
});
