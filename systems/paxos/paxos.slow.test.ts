import { expect, test } from 'vitest';
import { runScenario } from '../../tools/testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import type { MakePaxosPeer } from './contract.ts';
import { agreement } from './figure.ts';
import { Paxos, paxosRules } from './paxos.ts';
import { paxos } from './system.ts';
import { testFake } from '../testing/fakes.ts';
import { lazy } from './testing/lazy.ts';
import * as noBallots from './testing/no-ballots.ts';

testSystem(paxos);
testFake(paxos, 'paxos/outage', lazy);
testFake(paxos, 'paxos/rivals', noBallots, 3);

async function runWith(name: string, makePaxosPeer: MakePaxosPeer) {
  const scenario = paxos.scenarios.find((one) => one.name === name)!;
  const layers = { ...scenario.layers, makePaxosPeer };
  return (await runScenario({ ...scenario, layers }, 1)).result;
}

test.each([
  [3, 6],
  [9, 24],
])('%i servers agree with %i requests', async (servers, requests) => {
  const { result } = await runScenario(agreement, 1, { params: { servers, waitMs: 100 } });

  expect(result.activity['calls']).toBe(requests);
});

test('a peer that reports no events passes', async () => {
  const result = await runWith('paxos/chaos', (env, config) => {
    return new Paxos(env, { ...config, report: () => {} }, paxosRules);
  });

  expect(result.verdict).toBe('pass');
});

test('a peer that never forgets fails paxos/forgetting', async () => {
  const result = await runWith('paxos/forgetting', (env, config) => {
    return new Paxos(env, config, { ...paxosRules, min: () => 0 });
  });

  expect(result.check).toBe('old instances are forgotten');
});

test('an event whose proposal number is not an array is rejected', async () => {
  const result = await runWith('paxos/quiet', (env, config) => {
    config.report({ type: 'promised', seq: 0, n: 7 as never });
    return new Paxos(env, config, paxosRules);
  });

  expect(result.reason).toContain('"n" of a "promised" event must be an array, not 7');
});
