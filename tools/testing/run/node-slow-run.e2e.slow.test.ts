import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { packageFile } from '../../../framework/common/node-package-file.ts';

const PROGRAM = `
  import { defineScenario } from 'faultlab';
  import { runScenario } from 'faultlab/testing';
  const scenario = defineScenario({
    name: 'busy',
    description: 'each event computes for a while',
    setup: (t) =>
      t.addClient('c', async (env) => {
        for (let i = 0, sum = 0; i < 20_000; i++) {
          for (let j = 0; j < 5000; j++) sum = (sum * 31 + j) % 1_000_003;
          await env.sleep(1 + (sum % 2));
        }
      }),
  });
  for (const seed of [1, 2]) console.log((await runScenario(scenario, seed)).result.verdict);`;

test.each([
  [
    '100',
    [expect.stringMatching(/busy \(seed [12]\) has not ended after \d+ events and [\d.]+ s/)],
  ],
  ['3600000', []],
])('a test reports one slow run of a scenario, if slow means %s ms', (slowMs, lines) => {
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', PROGRAM], {
    cwd: packageFile('.'),
    env: { ...process.env, FAULTLAB_SLOW_MS: slowMs },
    encoding: 'utf8',
  });

  expect(stdout).toBe('pass\npass\n');
  expect(stderr.split('\n').filter((line) => line.includes('has not ended'))).toEqual(lines);
});
