/** Follows docs/testing.md in a project that has installed the built package. */
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { run } from '../../cli/testing/built-command.ts';
import { scratchFolder } from '../test-support/scratch-folder.ts';

const root = resolve(import.meta.dirname, '../..');
const folder = scratchFolder('faultlab-project-');
fs.mkdirSync(join(folder, 'node_modules'));
fs.symlinkSync(root, join(folder, 'node_modules/faultlab'));
fs.symlinkSync(join(root, 'node_modules/vitest'), join(folder, 'node_modules/vitest'));
fs.writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
// Vite leaves an installed package to Node.js, but would transform each file of this linked one.
fs.writeFileSync(
  join(folder, 'vitest.config.js'),
  String.raw`export default { test: { server: { deps: { external: [/\/dist\//] } } } };`,
);

function copyExample(name: string, from: string = '', to: string = ''): void {
  const text = fs.readFileSync(join(root, 'examples', name), 'utf8');
  expect(text).toContain(from);
  fs.writeFileSync(join(folder, name), text.replace(from, to));
}

function node(...args: string[]): { code: number | null; text: string } {
  const env = { ...process.env, FORCE_COLOR: undefined, NO_COLOR: '1', FAULTLAB_HANG_MS: '1000' };
  const options = { cwd: folder, encoding: 'utf8', env } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  return { code: status, text: stdout + stderr };
}

async function faultlab(line: string): Promise<ReturnType<typeof node>> {
  const { code, out, err } = await run(line, { cwd: folder });
  return { code, text: out + err };
}

const vitest = (...args: string[]): ReturnType<typeof node> =>
  node('node_modules/vitest/vitest.mjs', 'run', ...args);

test('a failure in a test can be replayed, and its regression passes after the fix', async () => {
  copyExample('deposits.ts', 'number > (state.last[client] ?? 0)', 'number !== state.last[client]');
  copyExample('deposits.scenario.ts');
  copyExample('deposits.test.ts', '(scenario)', '(scenario, { runs: 2000 })');
  const none = expect.stringContaining('regressions: no such folder; save one with');
  expect(await faultlab('run regressions')).toEqual({ code: 64, text: none });
  const failed = vitest('deposits');
  const [, rerun = ''] = /rerun +npx faultlab (.*?) {2}#/.exec(failed.text) ?? [];
  const [digest = 'no digest'] = /digest \w+/.exec(failed.text) ?? [];

  expect(failed.code).toBe(1);
  expect(failed.text).toMatch(/fails the check ".+" \(before shrinking\): the balance is/);
  for (const line of [rerun, 'replay .faultlab/latest', 'run regressions']) {
    expect(await faultlab(line)).toEqual({ code: 1, text: expect.stringContaining(digest) });
  }
  const swept = await faultlab('sweep deposits.scenario.ts --faults auto --bail --jobs 1');
  expect(swept).toEqual({ code: 1, text: expect.stringContaining('the balance is') });
  copyExample('deposits.ts');
  const fixed = await faultlab('run regressions');
  expect(fixed).toEqual({ code: 0, text: expect.stringContaining('None of 200 variations') });
  expect(fixed.text).not.toContain('the balance is');
  expect(swept.text + fixed.text).not.toContain(' 0 operations');
  const passed = await faultlab('sweep deposits.scenario.ts --faults auto --count 5 --jobs 1');
  expect(passed).toEqual({ code: 0, text: expect.not.stringContaining('no fault was injected') });
  copyExample('deposits.scenario.ts', "name: 'deposits'", "name: 'payments'");
  const orphaned = expect.stringContaining('the scenario "deposits" no longer exists');
  expect(await faultlab('run regressions')).toEqual({ code: 64, text: orphaned });
  expect(vitest('deposits')).toEqual({ code: 1, text: orphaned });
});

test('the bug of "init system" is reported once, and not by the documented command', async () => {
  for (const name of ['deposits.ts', 'deposits.scenario.ts']) copyExample(name);
  copyExample('deposits.test.ts', '(scenario)', '(scenario, { runs: 5, regressions: false })');
  await faultlab('init system my-store');
  const manual = fs.readFileSync(join(root, 'docs/testing.md'), 'utf8');
  const [, filter = ''] = /`npx vitest run ?(.*?)`/.exec(manual)!;

  expect(vitest(filter)).toEqual({ code: 0, text: expect.stringContaining('1 passed') });
  expect(
    vitest('my-store', '--reporter=default').text.match(/VIOLATION .*\n[^]*?rerun/g),
  ).toHaveLength(1);
});

test('a search on two cores has the runs of a search on one, and finds a missing fsync', () => {
  fs.cpSync(join(root, 'examples/orders'), join(folder, 'orders'), { recursive: true });
  const source = `
    import { loadScenario, testProperty } from 'faultlab/testing';
    const scenario = await loadScenario('orders/search.scenario.ts');
    for (const jobs of process.argv.slice(2).map(Number)) {
      const options = { seed: 1, runs: 60, jobs, quiet: true, regressions: false };
      console.log(await testProperty(scenario, options).then(JSON.stringify, String));
    }`;
  fs.writeFileSync(join(folder, 'search.js'), source);
  const [two, one, ...rest] = node('search.js', '2', '1').text.split('\n');
  copyExample('orders/server-fixed.js', 'await log.sync();', '');

  expect(JSON.parse(two!)).toMatchObject({ runs: 60, faults: { reset: expect.any(Number) } });
  expect(two).toBe(one);
  expect(rest.join()).not.toContain('Faultlab:');
  expect(node('search.js', '2').text).toMatch(
    /the shop has \[[^]*chose the disk profile lossy[^]*prints "accepted order k/,
  );
});

test.each(['--pool=forks', '--pool=threads --config=linked.config.js'])(
  'a hang or a missing await fails only its own test with %s',
  (options) => {
    const source = `
    import { defineScenario } from 'faultlab';
    import { overSeeds } from 'faultlab/testing';
    import { test } from 'vitest';
    const scenario = defineScenario({ name: 'scan', description: 'loops', setup(t) {
      t.addClient('c', async (env) => { await env.sleep(1); while (t.plan.seed === '3'); });
      t.addNode('s', (env) => void env.setTimer(2, () => t.plan.seed === '100' && retry()));
      t.addClient('d', async (env) => { await env.sleep(3); if (t.plan.seed === '101') retry(); });
    } });
    function retry(): void { try { retry(); } catch { retry(); } }
    test('overflows in a timer', () => overSeeds(scenario, { seeds: '100..100' }), 600_000);
    test('overflows in a task', () => overSeeds(scenario, { seeds: '101..101' }), 600_000);
    test('loops', () => overSeeds(scenario, { seeds: 5 }), 600_000);
    test('continues', () => overSeeds(scenario, { seeds: 2 }), 600_000);
    test('does not wait', () => void overSeeds(scenario, { seeds: '4..99' }));`;
    fs.writeFileSync(join(folder, 'loop.test.ts'), source);
    fs.writeFileSync(join(folder, 'linked.config.js'), 'export default {};');
    const { text } = vitest('loop', ...options.split(' '));

    expect(text).toMatch(/CRASH {2}scan {2}seed 3[^]*infinite loop[^]*loop\.test\.ts:6/);
    expect(text).toContain('The test ended while overSeeds was running');
    expect(text).toMatch(/s#1 at [^]*Its stack\s+was\s+full[^]*d#1 at [^]*Its stack\s+was\s+full/);
    expect(text).toContain('4 failed | 1 passed');
  },
);

test('a property of withCluster announces its first failure, and a single run does not', () => {
  const script = `
    import * as fc from 'fast-check';
    import { withCluster } from 'faultlab/testing/labs';
    await withCluster('kv', {}, () => { throw new Error('alone'); }).catch(() => {});
    let runs = 0;
    const body = () => { throw new Error('run ' + ++runs); };
    const property = fc.property(fc.integer({ min: 1, max: 9 }), fc.constant(0), async (seed) => {
      await null;
      await withCluster('kv', { seed }, body);
    });
    await fc.assert(property, { examples: [[9, 0]] }).catch(() => console.log(String(runs)));`;
  fs.symlinkSync(join(root, 'node_modules/fast-check'), join(folder, 'node_modules/fast-check'));
  fs.writeFileSync(join(folder, 'announce.js'), script);
  const { stdout, stderr } = spawnSync(process.execPath, ['announce.js'], {
    cwd: folder,
    encoding: 'utf8',
  });

  expect(Number(stdout)).toBeGreaterThan(1);
  expect(stderr).toMatch(
    /^faultlab: a run of the property fails the check "the test passes" .*run 1\n$/,
  );
});
