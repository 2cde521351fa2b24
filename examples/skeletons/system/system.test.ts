import { overSeeds, testProperty } from 'faultlab/testing';
import { test } from 'vitest';
import own from './system.ts';

// This test fails until you fix the deliberate bug. It stops at the first failure, because most
// scenarios would report the same bug.
test('every scenario of {{NAME}} ends as expected', async () => {
  for (const scenario of own.scenarios) await overSeeds(scenario, { seeds: 20 });
  // A search adds its own faults to a mild scenario. One server cannot survive a corrupted disk.
  const mild = own.scenarios.find(({ name }) => name.endsWith('/slow-network'))!;
  await testProperty(mild, { autoFaults: { all: true, corruption: false } });
}, 300_000);
