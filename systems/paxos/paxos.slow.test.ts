import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { OUTAGE_CHECK } from '../../framework/authoring/system/outages.ts';
import { standardScenarios } from '../../framework/authoring/system/standard-scenarios.ts';
import { runExperiment } from '../../scenarios/testing/run-experiment.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import type { MakePaxosPeer } from './contract.ts';
import { agreement } from './figure.ts';
import { choiceInvariants, PaxosObserver, promiseInvariants } from './invariants.ts';
import { MultiPaxos } from './multi-paxos.ts';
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

describe('a stable leader', () => {
  const params = { stableLeader: true };

  test('that keeps leading although it hears nobody fails paxos/new-leaders', async () => {
    const prototype = MultiPaxos.prototype as unknown as { tick: MultiPaxos['tick'] };
    const { tick } = prototype;
    const spy = vi.spyOn(prototype, 'tick').mockImplementation(function (this: MultiPaxos, leader) {
      for (const id of this['config'].servers) this['heardAt'].set(id, Infinity);
      tick.call(this, leader);
    });
    onTestFinished(() => spy.mockRestore());
    const scenario = paxos.scenarios.find(({ name }) => name === 'paxos/new-leaders')!;

    expect((await runScenario(scenario, 3)).result.check).toBe(OUTAGE_CHECK);
  });
  const standard = Object.keys(standardScenarios).map((kind) => `paxos/${kind}`);
  const scenarios = paxos.scenarios.filter(
    ({ name }) => standard.includes(name) || name === 'paxos/forgetting',
  );

  test.for(scenarios)('passes $name with all invariants', async (scenario) => {
    const { result } = await runScenario(scenario, 1, { params: { ...params, operations: 10 } });

    expect([result.verdict, result.reason, result.unchecked]).toEqual([
      'pass',
      undefined,
      undefined,
    ]);
  });

  test.for([
    { crash: 'leader@1s' },
    { partition: 'leader@1s' },
    { cut: 'all:leader@1s' },
    { cut: 'leader:all@1s' },
  ])('is replaced under %j', async (fault) => {
    const { history } = await runExperiment('paxos', { ...fault, params, time: '4s', rate: 10 });
    const late = history.filter(
      ({ invokedUs, completedUs }) => invokedUs > 3e6 && completedUs! < 4e6,
    );

    expect(late.length).toBeGreaterThan(5);
  });

  test.for([
    [2, 'accepted', [1], undefined],
    [7, 'accepted', [1], 'already promised the higher number 2'],
    [7, 'proposed', [2], undefined],
    [2, 'proposed', [2], 'no majority of acceptors'],
  ] as const)(
    'with promises from instance 5 on, the invariants judge instance %i being %s with %j',
    ([seq, type, n, problem]) => {
      const observer = new PaxosObserver({ reveal: () => {} }, ['s0']);
      const invariant = type === 'accepted' ? promiseInvariants[1]! : choiceInvariants[0]!;
      const check = invariant.start(observer, undefined as never);
      const source = { node: 's0' } as never;
      check({ type: 'promised', seq: 5, n: [2], coversLater: true }, source);

      expect(check({ type, seq, n, value: 'x' }, source)).toEqual(
        problem && expect.objectContaining({ message: expect.stringContaining(problem) }),
      );
    },
  );

  test.for([
    ['paxos', { params, layers: lazy }, 'only the reference implementation has a stable leader'],
    ['paxos/values', { params }, 'this scenario agrees on single values'],
    ['paxos', { crash: 'leader' }, 'a leader only with the parameter stableLeader=true'],
  ] as const)('is refused in %s with %j', async ([name, settings, message]) => {
    await expect(runExperiment(name, settings)).rejects.toThrow(message);
  });
});
