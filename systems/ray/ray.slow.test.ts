import { expect, test } from 'vitest';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { rayPrograms } from './programs.ts';
import { ray } from './system.ts';
import { lazyLayers } from './testing/lazy.ts';
import * as oneWorker from './testing/one-worker.ts';

testSystem(ray);
testFake(ray, 'ray/fan-out', oneWorker);

test.each([
  ['throwing', 'the input has a malformed record'],
  ['unserializable', 'a message cannot carry a function'],
])("the %s function fails its job with the task's name", async (program, cause) => {
  const scenario = ray.scenarios.find(({ name }) => name === 'ray/throwing')!;
  const { result } = await runScenario(scenario, 1, { params: { program } });

  expect(result).toMatchObject({ verdict: 'pass', activity: { 'failed jobs': 1 } });
  expect(rayPrograms.runSequentially({ id: 'c0.0', program, seed: 1, width: 3 })).toEqual({
    error: `task c0.0/load0 failed: ${cause}`,
  });
});

test('a Ray that runs everything on the driver fails an essential check', async () => {
  const scenario = ray.scenarios.find(({ name }) => name === 'ray/quiet')!;
  const { result } = await runScenario(scenario, 1, { layers: lazyLayers });

  expect(result.check).toBe('tasks run on the workers');
});
