import { copyFileSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { writeSources } from '../../../framework/nodejs/testing/run-sources.ts';
import { loadScenario } from '../code/node-loader.ts';
import { testProperty } from './node-property.ts';
import { testRegressions } from './node-regressions.ts';

const sourceOf = (name: string): string => `
  import { defineScenario } from 'faultlab';
  export default defineScenario({ name: '${name}', description: '', setup(t) {
    t.addClient('c', () => t.expect('runs', true, () => ''));
  } });`;

/** Creates a project in which the scenario of `a.js` has one regression. */
async function project() {
  const path = writeSources({
    'package.json': '{}',
    'a.js': sourceOf('shop'),
    'again.js': "export { default } from './a.js';",
    'other.js': sourceOf('other'),
  });
  const plan = {
    ...makePlan(await loadScenario(path('a.js')), '1'),
    code: { scenarioFile: 'a.js' },
  };
  const expected = { verdict: 'violation', signature: 'runs: no' };
  mkdirSync(path('regressions'));
  const saved = JSON.stringify({ format: 1, kind: 'regression', plan, expected });
  writeFileSync(path('regressions/shop.json'), saved);
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const options = { runs: 1, nearby: 0, quiet: true, regressions: path('regressions') };
  return {
    path,
    warnings: () => warn.mock.calls.join(),
    search: async (file: string) => await testProperty(await loadScenario(path(file)), options),
    replay: () => testRegressions(path('regressions'), { nearby: 0 }),
  };
}

test('a copy of a scenario does not replay the regressions of the original', async () => {
  const { path, search } = await project();
  copyFileSync(path('a.js'), path('b.js'));

  expect(await search('a.js')).toMatchObject({ regressions: 1 });
  expect(await search('again.js')).toMatchObject({ regressions: 1 });
  expect(await search('b.js')).toMatchObject({
    regressions: 0,
    skipped: [expect.stringContaining('a.js')],
  });
});

test('a regression follows a scenario file that has moved', async () => {
  const { path, search, replay, warnings } = await project();
  mkdirSync(path('src'));
  renameSync(path('a.js'), path('src/b.js'));

  expect(await search('src/b.js')).toMatchObject({ regressions: 1 });
  expect(await search('other.js')).toMatchObject({ regressions: 0 });
  expect(await replay()).toMatchObject({ regressions: 1 });
  expect(warnings()).toContain('set "scenarioFile" to "src/b.js"');
});

test('a regression follows a scenario whose file now defines another one', async () => {
  const { path, search } = await project();
  renameSync(path('a.js'), path('b.js'));
  writeFileSync(path('a.js'), sourceOf('renamed'));

  expect(await search('b.js')).toMatchObject({ regressions: 1 });
  expect(await search('a.js')).toMatchObject({ regressions: 0 });
});

test('if two files could be that of a regression, the error names both', async () => {
  const { path, search, replay } = await project();
  copyFileSync(path('a.js'), path('b.js'));
  renameSync(path('a.js'), path('c.js'));

  await expect(search('b.js')).rejects.toThrow(/b\.js and .*c\.js each define it/);
  await expect(replay()).rejects.toThrow(/b\.js and .*c\.js each define it/);
});
