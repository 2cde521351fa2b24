/** Uses property tests with the features of Vitest, in a project that has installed the package. */
import { spawn, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const root = resolve(import.meta.dirname, '..');
const VITEST = 'node_modules/vitest/vitest.mjs';
const env = { ...process.env, FORCE_COLOR: '', NO_COLOR: '1', FAULTLAB_MEMORY_MB: '100' };
const provider = createRequire(import.meta.url).resolve('@vitest/coverage-v8/package.json');

const STORE = `export function store(env) {
  if (env.incarnation > 1) {
    env.disk.load('recovered', 0);
  }
  if (env.incarnation > 1000) return unreached();
  env.serve({ put: () => 'ok' });
}
function unreached() {
  return 1;
}`;

const SCENARIO = `
  import { defineScenario } from 'faultlab';
  import { store } from './store.js';
  export default defineScenario({ name: 'store', description: 'replies', setup(t) {
    t.addNode('store', store);
    t.addClient('c', async (env) => {
      while ((await env.call('store', 'put', 1)) === undefined);
      t.expect('replied', true, () => '');
    });
  } });`;

const PRELUDE = `
  import { defineScenario } from 'faultlab';
  import { loadScenario, testProperty } from 'faultlab/testing';
  import { describe, expect, test, vi } from 'vitest';
  const scenario = await loadScenario('store.scenario.js');
  const inline = (name, client) =>
    defineScenario({ name, description: '', setup: (t) => t.addClient('c', client) });`;

function project(files: Readonly<Record<string, string>>, config: object = {}): string {
  const folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'faultlab-runner-')));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  fs.mkdirSync(join(folder, 'node_modules/@vitest'), { recursive: true });
  fs.symlinkSync(root, join(folder, 'node_modules/faultlab'));
  fs.symlinkSync(join(root, 'node_modules/vitest'), join(folder, 'node_modules/vitest'));
  fs.symlinkSync(dirname(provider), join(folder, 'node_modules/@vitest/coverage-v8'));
  // Vitest would transform a linked package, unlike an installed one.
  const settings = `server: { deps: { external: [/\\/dist\\//] } }, ...${JSON.stringify(config)}`;
  const all = {
    'package.json': '{ "type": "module" }',
    'vitest.config.js': `export default { test: { testTimeout: 600_000, ${settings} } };`,
    'store.js': STORE,
    'store.scenario.js': SCENARIO,
    ...files,
  };
  for (const [name, text] of Object.entries(all)) fs.writeFileSync(join(folder, name), text);
  return folder;
}

function node(cwd: string, ...args: string[]): string {
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8', env });
  return stdout + stderr;
}

test('a failed assertion, exhausted memory and a timeout each fail only their own test', () => {
  const folder = project({
    'a.test.js': `${PRELUDE}
      test('diff', () => testProperty(inline('diff', () =>
        expect({ a: { b: { c: 41 } } }).toEqual({ a: { b: { c: 42 } } })), { runs: 1 }));
      test('memory', () => testProperty(inline('grow', () => {
        for (const rows = []; ; ) rows.push(new Array(1000).fill(0));
      }), { runs: 1, autoFaults: false, seed: 7 }));
      describe.concurrent('together', () => {
        let isStopped = false;
        test('endless', async () => {
          await new Promise((resolve) => setTimeout(resolve));
          await testProperty(scenario, { durationMs: 1e9, jobs: 1, seed: 8 })
            .finally(() => (isStopped = true));
        }, 200);
        test('other', () => vi.waitUntil(() => isStopped, 600_000));
      });
      const seeds = [];
      test('retry', { retry: 1 }, async () => {
        vi.stubEnv('FAULTLAB_SEED', '');
        seeds.push((await testProperty(scenario, { runs: 2, quiet: true })).seed);
        expect(seeds).toEqual([seeds[0], seeds[0]]);
      });`,
  });
  const text = node(folder, VITEST, 'run');

  expect(text).toMatch(/Caused by: AssertionError[^]*- +"c": 42,\n\+ +"c": 41,[^]*a\.test\.js:9:/);
  expect(text).toMatch(/CRASH {2}grow {2}seed 7[^]*c#1 .* the limit is 100 MB/);
  expect(text).toMatch(/store: the search was stopped .*seed 8\), because the test timed out/);
  expect(text).toContain('3 failed | 2 passed');
  expect(fs.readdirSync(join(folder, 'regressions')).join()).toMatch(/^diff-.*,grow-/);
});

test('fake timers and spies, even from a setup file, change no result', () => {
  const files = {
    'setup.js': "import { vi } from 'vitest'; vi.useFakeTimers();",
    'a.test.js': `${PRELUDE}
      test('same', async () => {
        const search = (one) => testProperty(one, { runs: 30, repeat: true, quiet: true });
        const random = vi.spyOn(Math, 'random');
        const faked = await search(await loadScenario('store.scenario.js'));
        expect(Math.random).toBe(random);
        vi.useRealTimers();
        expect(faked).toEqual(await search(scenario));
      });`,
  };
  const folder = project(files, { setupFiles: ['setup.js'], testTimeout: 120_000 });

  expect(node(folder, VITEST, 'run')).toMatch(/Tests {2}1 passed/);
});

test('coverage shows which lines of a loaded file no fault has reached', () => {
  const folder = project({
    'a.test.js': `${PRELUDE}
      import './store.js';
      const crash = { id: 'c', kind: 'crash', node: 'store', atMs: 0, untilMs: 1 };
      test('a', () => testProperty(scenario, { runs: 1, faults: [crash], repeat: false }));`,
  });
  const text = node(folder, VITEST, 'run', '--coverage', '--coverage.reporter=lcovonly');
  const report = fs.readFileSync(join(folder, 'coverage/lcov.info'), 'utf8');
  const [record = ''] = /SF:store\.js\n[^]*?end_of_record/.exec(report) ?? [text];

  expect(record).toMatch(/^DA:3,[1-9]/m);
  expect(record.match(/^DA:\d+,0$/gm)).toEqual(['DA:9,0']);
  expect(record).toMatch(/^BRDA:5,\d+,0,0$/m);
});

test('watch mode reruns a test if a file that its scenario imports changes', async () => {
  const folder = project({
    'a.test.js': `${PRELUDE} test('a', () => testProperty(scenario, { runs: 2, quiet: true }));`,
  });
  const child = spawn(process.execPath, [VITEST, '--watch'], { cwd: folder, env });
  onTestFinished(() => void child.kill());
  let text = '';
  child.stdout.on('data', (chunk: Buffer) => (text += chunk.toString()));
  await expect.poll(() => text, { timeout: 300_000 }).toContain('Waiting for file changes');
  fs.appendFileSync(join(folder, 'store.js'), '\n');

  await expect.poll(() => text, { timeout: 120_000 }).toMatch(/RERUN.*store\.js[^]*1 passed/);
});

test("the README's property test runs as it is printed", () => {
  const readme = fs.readFileSync(join(root, 'README.md'), 'utf8');
  const [, name = '', source = ''] = /`(\S+\.test\.ts)`[^]*?```ts\n([^]*?)```/.exec(readme)!;
  const [, filter = ''] = /`npx vitest run (.*?)`/.exec(readme)!;

  expect(node(project({ [name]: source }), VITEST, 'run', filter)).toMatch(/Tests {2}1 passed/);
});
