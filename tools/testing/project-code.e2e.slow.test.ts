/** Tests that the library runs a project's code by default, as the commands do. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-project-code-');

const FILES = {
  'package.json': '{ "type": "module", "faultlab": { "impl": "lab" } }',
  'lab/server.ts': "export function makeKvServer() { throw new Error('still unwritten'); }",
  'calls.js': `
    import { overSeeds, runScenario, testProperty } from 'faultlab/testing';
    import { labScenario, withCluster } from 'faultlab/testing/labs';
    const kv = await labScenario('kv/chaos');
    const params = { clients: 1, operations: 20, chaosMs: 200 };
    const search = { params, runs: 2, seed: 1, regressions: false, quiet: true };
    const calls = {
      withCluster: (code) => withCluster('kv', code, (cluster) => cluster.client().get('k')),
      overSeeds: (code) => overSeeds(kv, { ...code, params, seeds: 2 }),
      testProperty: (code) => testProperty(kv, { ...code, ...search }),
      async runScenario(code) {
        const { reason } = (await runScenario(kv, 1, { ...code, params })).result;
        if (reason !== undefined) throw new Error(reason);
      },
      otherLab: (code) => withCluster('raft', code, (cluster) => cluster.leader()),
    };
    const ofError = ({ message }) => (/still unwritten/.test(message) ? 'project' : message);
    const whose = (call) => call.then(() => 'reference', ofError);
    const outcomes = {};
    for (const [name, call] of Object.entries(calls))
      outcomes[name] = [await whose(call({})), await whose(call({ implementation: 'reference' }))];
    console.log(JSON.stringify(outcomes));`,
};

test("a project's code runs if it has the lab, unless the test asks for the reference", () => {
  for (const folder of ['lab', 'node_modules']) mkdirSync(join(cwd, folder));
  symlinkSync(join(import.meta.dirname, '../..'), join(cwd, 'node_modules/faultlab'));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  const out = execFileSync(process.execPath, ['calls.js'], {
    cwd,
    encoding: 'utf8',
    stdio: 'pipe',
  });

  expect(JSON.parse(out)).toEqual({
    withCluster: ['project', 'reference'],
    overSeeds: ['project', 'reference'],
    testProperty: ['project', 'reference'],
    runScenario: ['project', 'reference'],
    otherLab: ['reference', 'reference'],
  });
});
