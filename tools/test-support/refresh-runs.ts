/** Runs scenarios, commands and tests for `npm run refresh`. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { JsonTestResults } from 'vitest/node';
import { mainScenarioOf, type Pack } from '../../framework/pack/pack.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import type { Job, JobReport } from '../../framework/harness/job/job.ts';
import { Fixture } from '../../framework/loader/load/node-fixture.ts';
import { userModules } from '../../scenarios/node-catalogue.ts';
import { registry } from '../../scenarios/testing/caught.ts';
import { withTempFolder } from '../bench/measure.ts';

/** Finds a pack by its own name, or by the name of its lab or of one of its scenarios. */
export function packNamed(name: string): Pack | undefined {
  const isNamed = (pack: Pack): boolean =>
    pack.name === name || mainScenarioOf(pack, name) !== undefined;
  return registry.packs.find(isNamed) ?? registry.packOfScenario(name);
}

/** Runs a seed or a plan with a known bug, or by default with the reference implementation. */
export async function runOnce(
  scenario: string,
  from: Job['from'],
  bug?: string,
): Promise<JobReport> {
  const fixture = await Fixture.open(registry, { scenario, bug, overrides: {} }, userModules);
  return await fixture.run({ from, isTraced: false });
}

/** Runs the `faultlab` command in a temporary folder. */
export function runCommand(...args: string[]): Promise<SpawnSyncReturns<string>> {
  const command = [packageFile('cli/faultlab.js'), ...args];
  return withTempFolder(async (cwd) =>
    spawnSync(process.execPath, command, { cwd, encoding: 'utf8', maxBuffer: Infinity }),
  );
}

/**
 * Runs test files and lets them rewrite their recorded output. Such a test asserts its required
 * facts before it writes anything. Returns one line for each test that failed.
 * @param titles a pattern for the titles of the tests to run. Default: all tests
 */
export function updateTests(files: readonly string[], titles = '.'): Promise<string[]> {
  return withTempFolder(async (folder) => {
    const report = path.join(folder, 'report.json');
    const options = ['-t', titles, '--reporter=json', `--outputFile=${report}`, '--update'];
    const args = ['node_modules/vitest/vitest.mjs', 'run', ...files, ...options];
    const env = { ...process.env, UPDATE_DOCS: '1', NO_COLOR: '1' };
    const { status, stderr } = spawnSync(process.execPath, args, { env, encoding: 'utf8' });
    if (status === 0) return [];
    const failures = existsSync(report) ? failuresIn(report) : [];
    return failures.length > 0 ? failures : [`${files.join(', ')} could not run: ${stderr}`];
  });
}

function failuresIn(report: string): string[] {
  const { testResults } = JSON.parse(readFileSync(report, 'utf8')) as JsonTestResults;
  return testResults.flatMap(({ name, message, assertionResults }) => {
    const tests = assertionResults
      .filter(({ status }) => status === 'failed')
      .map(({ fullName, failureMessages }) => `"${fullName}": ${failureMessages?.[0]}`);
    const failures = message === '' ? tests : [message, ...tests];
    return failures.map((text) => `${path.relative('.', name)}, ${text.split('\n')[0]}`);
  });
}
