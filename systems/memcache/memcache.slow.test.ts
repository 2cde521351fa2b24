import { expect, test } from 'vitest';
import type { Scenario } from '../../framework/authoring/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { memcache } from './system.ts';
import { lazy } from './testing/lazy.ts';
import * as logFollowers from './testing/log-followers.ts';

const lagging: Scenario = memcache.scenarios.find(
  ({ name }) => name === 'memcache/lagging-replica',
)!;

testSystem(memcache);
testFake(memcache, 'memcache/hits', lazy);
testFake(memcache, 'memcache/hits', logFollowers);

test('a read of a lagging replica is counted as stale, and its staleness is measured', async () => {
  const { result } = await runScenario(lagging, 1);

  // The write commits just after 100 ms, and the read starts at 300 ms.
  expect(result.activity['stale reads']).toBe(1);
  expect(result.activity['longest staleness, ms']).toBeGreaterThanOrEqual(199);
  expect(result.activity['longest staleness, ms']).toBeLessThanOrEqual(200);
});

test.each([
  [{ regions: 4 }, 'there must be 1 to 3 regions'],
  [{ clusters: 1 }, 'uses site 2, but the sites are 0 to 1'],
  [{ clusters: 1, coldCluster: true }, 'needs a warm cluster'],
  [{ tokenIntervalMs: 5000 }, 'is more than 1000'],
])('the settings %j are rejected', async (params, message) => {
  await expect(runScenario(lagging, 1, { params })).rejects.toThrow(message);
});
