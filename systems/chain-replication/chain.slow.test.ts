import { expect, test } from 'vitest';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { overSeeds, runScenario } from '../../tools/testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import { throughput } from './figure.ts';
import { chainReplication } from './system.ts';
import { testFake } from '../testing/fakes.ts';
import { lazy } from './testing/lazy.ts';
import * as noRepair from './testing/no-repair.ts';

const chaos = chainReplication.scenarios.find(({ name }) => name === 'chain/chaos')!;

testSystem(chainReplication);
testFake(chainReplication, 'chain/route', lazy);
testFake(chainReplication, 'chain/one-left', noRepair, 2);

test.each([
  ['chain', 66],
  ['pb', 54],
  ['weak', 61],
])('the throughput of %s with 30% updates matches Figure 4', async (protocol, expected) => {
  const { result } = await runScenario(throughput, 1, { params: { protocol, updates: 30 } });

  expect(Math.abs(result.activity['requests/s']! / expected - 1)).toBeLessThan(0.07);
});

test('random faults rarely lose the state on all servers, so liveness is checked', async () => {
  const { activity } = await overSeeds(chaos, { seeds: 10 });

  expect(activity.map(({ name }) => name)).not.toContain('every copy was lost');
});

test('the master can run on Raft', async () => {
  await overSeeds(chaos, { seeds: 10, params: { masters: 3, leaseMs: 1500 } });
});

test('the invariants ignore the state of a crashed incarnation', async () => {
  const point = { node: 's1', point: 'middle:before-forward', nth: 1, downMs: 150 };
  const faults = [
    { id: 'crash', kind: 'crash-point', atMs: 0, ...point },
    // Pause s1 to delay its restart, so that the invariants run while s1 is still down.
    { id: 'pause', kind: 'pause', atMs: 100, untilMs: 600, node: 's1' },
  ] as const;

  const { result } = await runScenario(chaos, makePlan(chaos, '1', { profile: 'steady', faults }));
  expect(result.verdict).toBe('pass');
  expect(result.activity['crashes']).toBe(1);
});
