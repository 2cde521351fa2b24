/** Uses property tests with the features of Vitest, in a project that has installed the package. */
import { spawn, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { coverageObstacle } from './test-runner/node-vitest-coverage.ts';

const root = resolve(import.meta.dirname, '../..');
const VITEST = 'node_modules/vitest/vitest.mjs';
const env = { ...process.env, FORCE_COLOR: undefined, NO_COLOR: '1', FAULTLAB_MEMORY_MB: '100' };

const STORE = `export const store = (env) => env.serve({ put: () => 'ok' });`;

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

function project(files: Readonly<Record<string, string>>): string {
  const folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'faultlab-runner-')));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  fs.mkdirSync(join(folder, 'node_modules'));
  fs.symlinkSync(root, join(folder, 'node_modules/faultlab'));
  for (const name of ['vitest', 'fast-check'])
    fs.symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name));
  // Vitest would transform a linked package, unlike an installed one.
  const settings = `server: { deps: { external: [/\\/dist\\//] } }`;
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

test('an unknown version or mode of Vitest turns the coverage of loaded files off', () => {
  const config = { coverage: { enabled: true, provider: 'v8' }, pool: 'forks' };
  const native = { ...config, experimental: { viteModuleRunner: false } };

  expect(coverageObstacle(config, '5.1.0')).toBeUndefined();
  expect(coverageObstacle(config, '6.0.0')).toContain('version is 6.0.0');
  expect(coverageObstacle(native, '5.1.0')).toContain('viteModuleRunner');
});

test('a run needs no more address space than under the command', () => {
  const program = `import { loadScenario, runScenario } from 'faultlab/testing';
    console.log((await runScenario(await loadScenario('store.scenario.js'), 1)).result.verdict);`;
  const words = ['-c', 'ulimit -v 8000000; exec "$0" run.js', process.execPath];
  const done = spawnSync('sh', words, { cwd: project({ 'run.js': program }), encoding: 'utf8' });

  expect(done).toMatchObject({ status: 0, stdout: 'pass\n' });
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

test('a failed property reports one run, which the command replays without the test', () => {
  const folder = project({
    'a.test.js': `
      import * as fc from 'fast-check';
      import { withCluster } from 'faultlab/testing/labs';
      import { expect, test } from 'vitest';
      test('short', () => fc.assert(fc.property(fc.nat(), fc.nat(), (seed, n) =>
        withCluster('kv', { seed }, async (cluster) => {
          await cluster.client().put('k', String(n), 0);
          await expect(cluster.client().get('k')).resolves.toHaveProperty('value.length', 1);
        })), { seed: 1 }));`,
  });
  const text = node(folder, VITEST, 'run');
  fs.rmSync(join(folder, 'a.test.js'));
  const replay = (): string =>
    node(folder, join(root, 'cli/faultlab.js'), 'replay', '.faultlab/latest');

  expect(text).toMatch(
    /Counterexample: \[0,10\][^]*c0.put\("k", "10", 0\)[^]*what happened[^]*a.test.js:8/,
  );
  expect(text.match(/VIOLATION/g)).toHaveLength(1);
  expect(fs.readdirSync(join(folder, '.faultlab/kv/calls'))).toHaveLength(1);
  expect(replay()).toMatch(new RegExp(`${/digest \w+/.exec(text)![0]}\\n +the test threw`));

  const plan = join(folder, '.faultlab/latest/plan.json');
  fs.writeFileSync(plan, fs.readFileSync(plan, 'utf8').replace('10\\",0]', '7\\",0]'));
  expect(replay()).toMatch(/unknown[^]*c1.get\("k"\) now returns/i);
});

test('a run may be abandoned but not forgotten, and false gets a report', async () => {
  const folder = project({
    'a.test.js': `
      import * as fc from 'fast-check';
      import { withCluster } from 'faultlab/testing/labs';
      import { test } from 'vitest';
      const check = (body) => fc.assert(fc.property(fc.nat(), (n) =>
        withCluster('kv', {}, (cluster) => body(cluster, n))), { seed: 1 });
      test('false', () => check(async (cluster, n) => {
        cluster.cut('server', cluster.client().id);
        return (await cluster.client().put('k', 'v', n)) === 'OK';
      }));
      test('abandoned', async () => {
        let isRunning = false;
        const run = withCluster('kv', { timeoutMs: 1e7 }, async (cluster) => {
          for (;; isRunning = true) await cluster.sleep(1);
        });
        while (!isRunning) await Promise.race([run, new Promise((done) => setTimeout(done))]);
      });
      test('forgotten', () => void check(() => true));`,
  });
  const text = node(folder, VITEST, 'run', '--reporter', 'verbose');
  const [report] = /ClusterFailed: VIOLATION[^]*?rerun .*\n( {3}\w+ +npx .*\n)*/.exec(text)!;

  expect(text).toMatch(/×.*false[^]*✓.*abandoned[^]*×.*forgotten/);
  await expect(report.replaceAll(/ +# faultlab.*/g, '')).toMatchFileSnapshot(
    'golden/failed-property.txt',
  );
  expect(node(folder, join(root, 'cli/faultlab.js'), 'replay', '.faultlab/latest')).toContain(
    'the test returned false',
  );
});

const CRASHING = `
  import { withCluster } from 'faultlab/testing/labs';
  const crashing = (crash) => withCluster('kv', { crash }, (kv) => kv.client().put('k', 'v', 0));
  const idle = () => crashing('server@50s');
  const effective = () => crashing('server@0s..5ms');`;

test('under node:test, only the calls of one test count together', () => {
  const folder = project({
    'a.test.js': `${CRASHING}
      import { describe, test } from 'node:test';
      describe('suite', { concurrency: true }, () => {
        test('idle', idle);
        test('effective', effective);
        test('both', () => idle().then(effective));
      });
      test('parent', (t) => effective().then(() => t.test('child', idle)));`,
    'late.test.js': `${CRASHING}
      import { test } from 'node:test';
      test('late', (t) => t.after(idle));`,
    'script.js': `${CRASHING} await idle(); await effective();`,
  });
  const text = node(folder, '--test-reporter=tap', 'a.test.js');

  expect(text.match(/(not )?ok \d - (idle|effective|both|child)/g)).toEqual([
    ...['not ok 1 - idle', 'ok 2 - effective', 'ok 3 - both', 'not ok 1 - child'],
  ]);
  expect(node(folder, 'late.test.js')).toContain('vacuous: [idle-fault] the fault');
  expect(node(folder, 'script.js')).not.toMatch(/vacuous|tests/);
});

test("in Vitest, a hook's calls are judged with their suite, or at once after their test", () => {
  const suites = {
    'before all': "beforeAll(idle); test('t', effective);",
    'after all': "afterAll(idle); test('t', () => {});",
    'both hooks': "beforeAll(idle); afterAll(effective); test('t', () => {});",
    'idle at the end': "test('t', () => (onTestFinished(idle), effective()));",
    'effective at the end': "test('t', () => onTestFinished(effective));",
  };
  const prelude = `${CRASHING}
    import { afterAll, beforeAll, describe, onTestFinished, test } from 'vitest';`;
  const described = Object.entries(suites).map(
    ([name, body]) => `describe('${name}', () => { ${body} });`,
  );
  const folder = project({
    'a.test.js': [prelude, ...described].join('\n'),
    'b.test.js': `${prelude} await idle(); test('t', () => {});`,
  });
  const text = node(
    folder,
    VITEST,
    'run',
    '--no-isolate',
    '--maxWorkers=1',
    '--hookTimeout=600000',
  );

  expect(text.match(/(?<=FAIL +)\S.*/g)!.toSorted()).toEqual([
    'a.test.js > after all',
    'a.test.js > before all',
    'a.test.js > idle at the end > t',
    'b.test.js [ b.test.js ]',
  ]);
  expect(text).toContain('vacuous: [idle-fault] the fault "crash server@50s" had no effect');
});

test('a package resolves as it does in Node.js', () => {
  const folder = project({
    'package.json': JSON.stringify({
      type: 'module',
      imports: { '#store': { node: './store.js', default: './other.js' } },
    }),
    'other.js': 'export const store = undefined;',
    'a.scenario.js': SCENARIO.replace('./store.js', '#store'),
  });

  expect(node(folder, join(root, 'cli/faultlab.js'), 'run', 'a.scenario.js')).toMatch(/^pass/);
});

test('tests get their own code and their own saved runs, and do not wait for a node', () => {
  const folder = project({
    'package.json': JSON.stringify({
      type: 'module',
      imports: { '#store': { development: './source.js', default: './store.js' } },
    }),
    'source.js': STORE,
    'built.js': SCENARIO.replace('./store.js', '#store'),
    'plain.js': `await (await import('faultlab/testing')).loadScenario('built.js');`,
    'a.test.js': `${PRELUDE}
      import { overSeeds, runScenario } from 'faultlab/testing';
      test('built', () => loadScenario('built.js'));
      test.each([1, 2])('same %i', (n) =>
        overSeeds(inline('same', () => expect(n).toBe(0)), { seeds: 1 }));
      test('pending', () => runScenario(inline('pending', (env) =>
        env.spawn('waits', () => expect(env.sleep(10)).resolves.toBe(1)) ?? env.sleep(1)), 1),
        60_000);`,
  });
  const text = node(folder, VITEST, 'run', '--reporter', 'verbose');
  const refusal = /imports "#store", .* resolves to source.js, but Faultlab would load store.js/;

  expect(text).toMatch(refusal);
  expect(node(folder, '--conditions=development', 'plain.js')).toMatch(refusal);
  expect(fs.readdirSync(join(folder, '.faultlab/same'))).toHaveLength(2);
  expect(text).toMatch(/✓.*pending/);
});

test('a run of runScenario may be abandoned but not forgotten', () => {
  const folder = project({
    'a.test.js': `
      import * as fc from 'fast-check';
      import { defineScenario } from 'faultlab';
      import { runScenario } from 'faultlab/testing';
      import { test } from 'vitest';
      const scenario = defineScenario({
        name: 'waits', description: 'waits', setup() {},
        async run(t) { await t.sleep(1); t.expect('it ends', true); },
      });
      const run = (seed) => runScenario(scenario, seed);
      test('abandoned', async () => {
        await run(1);
        await Promise.race([run(2), Promise.resolve()]);
      });
      test('ignored', async () => {
        await run(1);
        void run(2);
      });
      test('forgotten', () => void fc.assert(fc.property(fc.nat(), (n) => run(n).then(Boolean))));`,
  });
  const text = node(folder, VITEST, 'run', '--reporter', 'verbose');

  expect(text).toMatch(/✓.*abandoned[^]*×.*ignored[^]*×.*forgotten/);
});
