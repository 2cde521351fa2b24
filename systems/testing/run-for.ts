import { expect } from 'vitest';
import { defineScenario, type Tester } from '../../framework/authoring/index.ts';
import { runScenario } from '../../tools/testing/index.ts';

/** Runs the nodes that `setup` adds on a steady network, and asserts that none of them throws. */
export async function runFor(
  ms: number,
  setup: (t: Tester<unknown, unknown>) => void,
): Promise<void> {
  const scenario = defineScenario({
    name: 'adhoc',
    description: 'made for a test',
    plan: () => ({ profile: 'steady' }),
    setup,
    run: (t) => t.sleep(ms),
  });
  const { result } = await runScenario(scenario, 1, { repeat: false });
  expect(result.reason).toBeUndefined();
}
