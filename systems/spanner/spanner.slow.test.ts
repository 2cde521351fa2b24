import { expect, test } from 'vitest';
import { runExperiment } from '../../scenarios/testing/run-experiment.ts';
import { overSeeds, runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { leaderHard, uncertainty } from './figure.ts';
import { type SpannerLayers, spannerLayers } from './reference.ts';
import { spanner } from './system.ts';
import { unreplicated, withoutCommitWait } from './testing/lazy.ts';
import * as noLocks from './testing/no-locks.ts';

const chaos = spanner.scenarios.find(({ name }) => name === 'spanner/chaos')!;
const FEW_GROUPS = { groups: 20, replicas: 3 };

testSystem(spanner, {
  firstSeeds: { SP2: 7, SP4: 6 },
  params: { [leaderHard.name]: FEW_GROUPS },
  figures: { 5: { x: 50, set: FEW_GROUPS }, '5-reads': { x: 9 } },
});
testFake(spanner, 'spanner/outage', unreplicated);
testFake(spanner, 'spanner/true-time', withoutCommitWait);
testFake(spanner, 'spanner/quiet', noLocks);

test('writes of one account each wait for twice the error bound, one after the other', async () => {
  const { result } = await runScenario(uncertainty, 1, { params: { errorMs: 200 } });

  const waits = result.table!.map((row) => Math.floor(Number(Object.values(row)[1]) / 400));
  expect(waits.toSorted((a, b) => a - b)).toEqual([1, 2, 3]);
});

test('a replica that reports no events passes, with its invariants unchecked', async () => {
  const layers: Partial<SpannerLayers> = {
    makeSpannerReplica: (env, config, rules) =>
      spannerLayers.makeSpannerReplica(env, { ...config, report: () => {} }, rules),
  };

  const { verdict, unchecked } = await overSeeds(chaos, { seeds: 2, layers });
  expect(verdict).toBe('pass');
  expect(unchecked).toHaveLength(4);
});

test('a commit that an only replica could not save is not taken for the outcome', async () => {
  const faults = [
    { id: 'full', kind: 'disk-full', atMs: 4176, node: 'g1-0', restartMs: 200 },
  ] as const;
  const settings = { servers: 1, clients: 2, time: '10s', clocks: 'ntp', faults };

  expect((await runExperiment('spanner', settings, 938)).result.verdict).toBe('pass');
});
