import { expect, test } from 'vitest';
import { overSeeds, runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { hotKey, runTwice } from './figure.ts';
import type { ChardonnayLayers } from './layers.ts';
import { chardonnayLayers } from './reference.ts';
import { snapshotsShowEpochs } from './snapshot-check.ts';
import { chardonnay } from './system.ts';
import { lazy } from './testing/lazy.ts';
import * as noPrepare from './testing/no-prepare.ts';

const chaos = chardonnay.scenarios.find(({ name }) => name === 'chardonnay/chaos')!;

testSystem(chardonnay);
testFake(chardonnay, 'chardonnay/lost-range', lazy);
testFake(chardonnay, 'chardonnay/epochs', lazy);
testFake(chardonnay, 'chardonnay/contention', noPrepare);

test('a snapshot with half of a transfer is caught without reported events', async () => {
  const scenario = chardonnay.scenarios.find(({ name }) => name === 'chardonnay/snapshot')!;
  const { layers } = chardonnay.bugs.find(({ id }) => id === 'CD2')!;

  const { result } = await runScenario(scenario, 1, { layers, params: { checkEvents: false } });
  expect(result.check).toBe(snapshotsShowEpochs.name);
});

test('transactions finish even if their locks expire while they wait for another', async () => {
  // With this seed, all clients wait for k3 while their locks on other keys time out.
  expect(await overSeeds(chaos, { seeds: [1299] })).toMatchObject({ verdict: 'pass' });
});

test.each(runTwice.curves)('hot-key throughput matches the formula $name', async (curve) => {
  const [diskMs, expected] = curve.points[2]!;
  const params = { ...curve.set, diskMs, transactions: 20 };
  const { result } = await runScenario(hotKey, 1, { params });

  expect(result.activity[runTwice.measure]).toBeCloseTo(expected);
});

test('a range server may report no versions, because the snapshot check is advice', async () => {
  const layers: Partial<ChardonnayLayers> = {
    makeRangeServer: (env, config, rules) =>
      chardonnayLayers.makeRangeServer(env, { ...config, report: () => {} }, rules),
  };

  const { result } = await runScenario(chaos, 1, { layers });
  expect(result.verdict).toBe('pass');
  expect(result.unchecked).toBeUndefined();
});
