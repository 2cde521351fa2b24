/**
 * Tests the built package as a user would: imports it by name and runs the commands that it prints.
 */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, test } from 'vitest';
import { packs } from '../../scenarios/catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { failureText } from './run/node-failure-text.ts';
import { runScenario } from './run/run-scenario.ts';
import { scratchFolder } from '../test-support/scratch-folder.ts';

const root = path.resolve(import.meta.dirname, '../..');
const folder = scratchFolder('faultlab-testing-');

function node(cwd: string, ...args: string[]): { status: number | null; stdout: string } {
  return spawnSync(process.execPath, args, {
    cwd,
    encoding: 'utf8',
    env: { ...process.env, FORCE_COLOR: undefined, NO_COLOR: '1' },
  });
}

test('faultlab/testing can be imported and generates plans', () => {
  const program = `
    import * as fc from 'fast-check';
    import { packs, Registry } from 'faultlab/scenarios';
    import { overSeeds, plans } from 'faultlab/testing';
    const scenario = new Registry(packs).scenario('kv/chaos');
    const [plan] = await fc.sample(plans(scenario), { numRuns: 1 });
    const { verdict } = await overSeeds(scenario, { seeds: 3 });
    console.log(plan.scenario, verdict);`;
  // Run the program in the package's folder, so that it can import the package by name.
  const { stdout, status } = node(root, '--input-type=module', '--eval', program);

  expect({ stdout, status }).toEqual({ stdout: 'kv/chaos pass\n', status: 0 });
});

test('the command that a failing test prints replays its saved plan', async () => {
  const scenario = new Registry(packs).scenario('kv/chaos');
  const { layers } = new Registry(packs).bug('KV5');
  const plan = { ...makePlan(scenario, '1'), seed: 'kept for the shell' };
  const run = await runScenario(scenario, plan, { layers, code: { specimen: 'KV5' } });
  const text = failureText(run);
  const file = /npx faultlab replay (\S+) {2}#/.exec(text)?.[1] ?? '';
  const command = path.join(root, 'dist', 'cli', 'main.js');
  const { status, stdout } = node(folder, command, 'replay', path.resolve(file));

  expect(status).toBe(1);
  expect(stdout).toContain(`digest ${run.result.digest}`);
  expect(stdout).toContain('VIOLATION  kv/chaos  seed kept for the shell  digest ');
  expect(stdout).toContain('failed check: "the history is linearizable"');
});
