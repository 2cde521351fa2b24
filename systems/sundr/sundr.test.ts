import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import type { SundrClientConfig } from './contract.ts';
import { sundrLayers, type SundrLayers } from './reference.ts';
import { sundr } from './system.ts';

testSystem(sundr);

const scenarioOf = (name: string) => sundr.scenarios.find((one) => one.name === `sundr/${name}`)!;

test('no user detects a fork that the server keeps up', async () => {
  const { result } = await runScenario(scenarioOf('fork'), 1);

  expect(result).toMatchObject({ verdict: 'pass', activity: { 'detected lies': 0 } });
});

test('a client rejects a structure with a damaged signature, and gives the reason', async () => {
  const makeSundrClient: SundrLayers['makeSundrClient'] = (env, config, rules) => {
    const sign: SundrClientConfig['sign'] = (version) => ({ ...config.sign(version), by: 'u2' });
    return sundrLayers.makeSundrClient(env, env.id === 'u0' ? { ...config, sign } : config, rules);
  };
  const { result } = await runScenario(scenarioOf('fork'), 1, { layers: { makeSundrClient } });

  expect(result.reason).toContain('u2 did not sign its entry');
});
