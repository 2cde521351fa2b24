import { expect, test } from 'vitest';
import { loadUserCode } from '../../framework/loader/user-code/node-user-code.ts';
import { writeSources } from '../../framework/nodejs/testing/run-sources.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { userModules } from '../node-catalogue.ts';
import { reliablePut } from './kv-official.ts';
import { registry } from '../testing/caught.ts';

const pathOf = writeSources({
  'kv.js': 'export const makeKvClerk = () => ({ get() {}, put: () => process.exit(3) });',
  'early.js': 'export const makeKvClerk = () => process.exit(0);',
});

test('a run that stalls after process.exit names that call, and no deadlock', async () => {
  const implementation = await loadUserCode(pathOf('kv.js'), userModules);

  const { result } = await runScenario(reliablePut, 1, { implementation });

  expect(result.reason).toMatch(/^c0 called process\.exit\(3\) and stayed down, and the scenario/);
  expect(result.stack).toContain('at Object.put');
});

test('a script that gets no result from such a node reports no bug in Faultlab', async () => {
  const implementation = await loadUserCode(pathOf('early.js'), userModules);

  const { result } = await runScenario(registry.scenario('kv/each-rpc'), 1, { implementation });

  expect(result.verdict).toBe('violation');
  expect(result.reason).toMatch(/^c0 called process\.exit\(0\) and stayed down/);
});
