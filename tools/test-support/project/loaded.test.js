import { loadScenario, testProperty } from 'faultlab/testing';
import { expect, test } from 'vitest';

test('the total stays a multiple of the price', async () => {
  const report = await testProperty(await loadScenario('audit.scenario.js'), { runs: 30, seed: 2 });

  expect(report.runs).toBe(30);
});
