import { expect, test } from 'vitest';
import type { Tester } from '../../framework/authoring/index.ts';
import { overSeeds, runScenario } from '../../tools/testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import { Client } from './client.ts';
import type { Grant, SundrClientConfig } from './contract.ts';
import { sundrLayers, type SundrLayers } from './reference.ts';
import { sundr } from './system.ts';
import * as lazy from './testing/lazy.ts';
import { makeApplication } from './workload.ts';

// With the first seed of `malformed-lies`, the clients detect a lie before any operation ends.
testSystem(sundr, { seeds: 2 });

const scenarioOf = (name: string) => sundr.scenarios.find((one) => one.name === `sundr/${name}`)!;

test('a client that compares no vectors fails an essential check', async () => {
  const options = {
    layers: { makeSundrClient: lazy.makeSundrClient },
    params: { checkEvents: false },
  };
  const { result } = await runScenario(scenarioOf('rejoin'), 1, options);

  expect(scenarioOf('rejoin').eventChecks).toEqual([]);
  expect(result.check).toBe('fork consistency');
});

test('a client rejects a list with two structures of one user', async () => {
  const { result } = await runScenario(scenarioOf('repeat'), 1);

  expect(result).toMatchObject({ verdict: 'pass', activity: { 'detected lies': 1 } });
});

test.each(['repeat', 'derived-lies'])(
  'a client that ignores forged and repeated entries instead of rejecting them passes %s',
  async (name) => {
    const makeSundrClient: SundrLayers['makeSundrClient'] = (env, config, rules) => {
      const call = async (to: string, method: string, request: unknown): Promise<unknown> => {
        const reply = await env.call(to, method, request);
        if (method !== 'lock' || reply === undefined || reply === null) return reply;
        const { lock, list } = reply as Grant;
        const byUser = new Map(list.filter(config.verify).map((entry) => [entry.by, entry]));
        return { lock, list: [...byUser.values()] };
      };
      return new Client(Object.assign(Object.create(env) as typeof env, { call }), config, rules);
    };
    const options = { seeds: 4, layers: { makeSundrClient } };

    expect(await overSeeds(scenarioOf(name), options)).toMatchObject({ verdict: 'pass' });
  },
);

test('no user detects a fork that the server maintains', async () => {
  const { result } = await runScenario(scenarioOf('fork'), 1);

  expect(result).toMatchObject({ verdict: 'pass', activity: { 'detected lies': 0, forks: 1 } });
});

test('a client rejects a structure with a damaged signature, and gives the reason', async () => {
  const makeSundrClient: SundrLayers['makeSundrClient'] = (env, config, rules) => {
    const sign: SundrClientConfig['sign'] = (version) => ({ ...config.sign(version), by: 'u2' });
    return sundrLayers.makeSundrClient(env, env.id === 'u0' ? { ...config, sign } : config, rules);
  };
  const { result } = await runScenario(scenarioOf('fork'), 1, { layers: { makeSundrClient } });

  expect(result.reason).toContain('the version structure of u2 has an invalid signature');
});

test('a client detects that another user has seen its rejected commit', async () => {
  const statuses: string[] = [];
  const run = async (t: Tester<unknown, object>): Promise<void> => {
    await t.clientsDone();
    t.addClient('c1', async (env) => {
      const application = makeApplication(env);
      await application.lie('swallow', 'u0');
      statuses.push((await application.modify('u0', 'rejected')).status);
      await application.fetch('u2', 'u0');
      await application.lie('reveal', 'u0');
      statuses.push((await application.fetch('u0', 'u0')).status);
    });
    await t.clientsDone();
  };
  // u0 crashes as it sends the commit, so it does not repeat the modification.
  const point = 'client:sent-before-answer';
  const faults = [
    { id: 'crash', kind: 'crash-point', node: 'u0', point, atMs: 450, downMs: 10 },
  ] as const;
  await runScenario({ ...scenarioOf('alter'), run }, 1, { faults });

  expect(statuses).toEqual(['unknown', 'alarm']);
});

test('an honest server causes no forks', async () => {
  const { result } = await runScenario(scenarioOf('chaos'), 1);

  expect(result).toMatchObject({ verdict: 'pass', activity: { forks: 0 } });
});

test('a client may sign an identical structure again after a rejection', async () => {
  // Unlike in `sundr/swallow`, u0 is not restarted here. With bug SU4, it therefore retries the
  // same modification under the same version number.
  const statuses: string[] = [];
  const run = async (t: Tester<unknown, object>): Promise<void> => {
    await t.clientsDone();
    t.addClient('c1', async (env) => {
      const application = makeApplication(env);
      await application.lie('swallow', 'u0');
      await application.modify('u0', 'repeated');
      statuses.push((await application.fetch('u2', 'u0')).status);
      await application.lie('reveal', 'u2');
      statuses.push((await application.fetch('u2', 'u0')).status);
    });
    await t.clientsDone();
  };
  const { layers } = sundr.bugs.find(({ id }) => id === 'SU4')!;
  const { result } = await runScenario({ ...scenarioOf('alter'), run }, 1, { layers });

  expect(result.verdict).toBe('pass');
  expect(statuses).toEqual(['ok', 'ok']);
});
