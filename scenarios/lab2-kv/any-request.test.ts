import { expect, test } from 'vitest';
import { keysOf } from '../../framework/authoring/workload/keyed.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { kvAnyRequest } from './any-request.ts';
import { kvLayers } from './cluster.ts';

async function inheritedKeysWith(options: object): Promise<string[]> {
  const { history } = await runScenario(kvAnyRequest, 1, { ...options, repeat: false });
  return keysOf(history).filter((key) => key in {});
}

test('only the reference implementation gets the keys that every object inherits', async () => {
  const layers = { makeKvClerk: kvLayers.makeKvClerk.bind(undefined) };

  expect(await inheritedKeysWith({})).toEqual(['__proto__', 'constructor']);
  expect(await inheritedKeysWith({ layers })).toEqual([]);
});
