import { loadScenario, runScenario, testProperty } from 'faultlab/testing';
import { expect, test } from 'vitest';
import audit from './audit.scenario.js';
import { shopScenario } from './helpers.js';
import scenario from './shop.scenario.js';

test('each order is charged once', async () => {
  expect(await testProperty(scenario, { runs: 30, seed: 1 })).toMatchObject({ runs: 30 });
});

test('a scenario may check with an import of node:assert', async () => {
  const scenarios = [audit, await loadScenario('audit.scenario.js')];
  for (const one of scenarios) expect((await runScenario(one, 1)).result.unmet).toBeUndefined();
});

test('a feature that needs the runner is refused', async () => {
  const polling = shopScenario('poll', (total) => expect.poll(() => total).toBe(15));

  await expect(runScenario(polling, 1)).rejects.toThrow('waits in real time');
  await expect(loadScenario('prices.test.js')).rejects.toThrow("Vitest's test() does not work");
});
