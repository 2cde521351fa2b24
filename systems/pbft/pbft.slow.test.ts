import { expect, test } from 'vitest';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { overSeeds, runScenario } from '../../tools/testing/index.ts';
import type { Signatures } from '../parts/signatures.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { oneRequest } from './figure.ts';
import { MESSAGE_CHECKS } from './message-checks.ts';
import { type PbftLayers, pbftLayers } from './reference.ts';
import { pbft } from './system.ts';
import * as lazy from './testing/lazy.ts';
import * as oneView from './testing/one-view.ts';

testSystem(pbft, {
  firstSeeds: { PB4: 3 },
  figures: { 'silent-primaries': { x: 3, set: { f: 3 } } },
});
testFake(pbft, 'pbft/two-faced', oneView, 6);

const scenarioOf = (name: string) => pbft.scenarios.find((one) => one.name === `pbft/${name}`)!;

test('replicas that do not vote fail an essential check', async () => {
  const { result } = await runScenario(scenarioOf('quiet'), 1, {
    layers: { makePbftReplica: lazy.makePbftReplica },
  });

  expect(result.check).toBe(MESSAGE_CHECKS.reply);
});

test.each([
  ['PB3', 'quiet', 'signed a commit'],
  ['PB5', 'two-faced', 'after it had voted for'],
  ['PB8', 'late-votes', 'has no proof of that request'],
  ['PB11', 'two-faced', 'sent a commit for request'],
])('%s fails %s without any reported events', async (id, name, reason) => {
  const { layers } = pbft.bugs.find((bug) => bug.id === id)!;
  const options = { seeds: 10, layers, params: { checkEvents: false } };

  await expect(overSeeds(scenarioOf(name), options)).rejects.toThrow(reason);
});

test('replicas that take no checkpoints vote beyond the high water mark', async () => {
  const makePbftReplica: PbftLayers['makePbftReplica'] = (env, config, rules) => {
    const group = { ...config.group, checkpointEvery: 1000 };
    return pbftLayers.makePbftReplica(env, { ...config, group }, rules);
  };
  const options = { layers: { makePbftReplica }, params: { operations: 11 } };
  const { result } = await runScenario(scenarioOf('quiet'), 1, options);

  expect(result.check).toBe(MESSAGE_CHECKS.window);
});

test('a status message that waits for view 0 gets no new-view message', async () => {
  const makePbftReplica: PbftLayers['makePbftReplica'] = (env, config, rules) => {
    const status = { view: 0, isChanging: true, stable: 0, executed: 0 };
    if (env.id === 'r3') env.send('r0', 'status', status);
    return pbftLayers.makePbftReplica(env, config, rules);
  };
  const { result } = await runScenario(scenarioOf('quiet'), 1, { layers: { makePbftReplica } });

  expect(result.verdict).toBe('pass');
});

test("replicas ignore a faulty client's request whose text is not a string", async () => {
  const makePbftReplica: PbftLayers['makePbftReplica'] = (env, config, rules) => {
    const sign = (config.group.clientKeys as Signatures).signer('r3');
    const request = { t: 1, key: 'other', text: { toString: 0 } };
    if (env.id === 'r3') env.send('r0', 'request', sign('request', request));
    return pbftLayers.makePbftReplica(env, config, rules);
  };
  const { result } = await runScenario(scenarioOf('quiet'), 1, { layers: { makePbftReplica } });

  expect(result.reason).toBeUndefined();
});

test('a primary may reuse a sequence number that it had not saved before a crash', async () => {
  const quiet = scenarioOf('quiet');
  const point = { node: 'r0', point: 'replica:before-save', nth: 1, downMs: 1 };
  const faults = [{ id: 'crash', kind: 'crash-point', atMs: 0, ...point }] as const;
  const plan = makePlan(quiet, '1', { params: { clients: 4 }, faults });

  const { result } = await runScenario(quiet, plan);
  expect(result).toMatchObject({ verdict: 'pass', activity: { crashes: 1 } });
});

test('seven replicas need 92 messages and five message delays', async () => {
  const { result } = await runScenario(oneRequest, 1, { params: { f: 2 } });

  expect(result.activity).toMatchObject({ messages: 92, 'message delays': 5 });
});

test.each([
  [{ f: 0 }, 'f'],
  [{ silent: 2 }, 'silent is 2, but PBFT tolerates only f = 1'],
])('the settings %j are rejected', async (params, message) => {
  await expect(runScenario(oneRequest, 1, { params })).rejects.toThrow(message);
});

test('a restarted replica counts its own checkpoint, which no other replica resends', async () => {
  const scenario = pbft.scenarios.find(({ name }) => name === 'pbft/short-windows')!;

  expect((await runScenario(scenario, 19, { params: { convergeMs: 3000 } })).result.verdict).toBe(
    'pass',
  );
});
