/** Edits a copy of this repository, and runs its command and its library without a manual build. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { copySources } from '../testing/clone.ts';
import { run, SHORT_HANG } from '../testing/built-command.ts';

/** Has characters that are special in code, URLs, patterns and shells. Vitest rejects # and ?. */
const NAME = `faultlab é中 'a' "b" %20 5% $& (c) [d] {e,f}-`;
const root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), NAME)));
const SOURCE_LINE = /\b(raft|kvsrv|shardkv|mapreduce)\/[\w/-]+\.ts:\d/;
const STALE_READ = 'kvraft --bug K11 --partition leader@1s..3s --time 3s --servers 3 --rate 10';
const POLLING = { timeout: 300_000, interval: 100 };

function linkDependencies(): void {
  fs.symlinkSync(packageFile('node_modules'), join(root, 'node_modules'));
}

beforeAll(() => {
  copySources(root);
  linkDependencies();
});
afterAll(() => fs.rmSync(root, { recursive: true }));

const edited = new Set<string>();

function edit(file: string, find: string, replacement: string): void {
  const parts = fs.readFileSync(join(root, file), 'utf8').split(find);
  expect(parts).toHaveLength(2);
  fs.writeFileSync(join(root, file), parts.join(replacement));
  edited.add(file);
}

function undoEdits(): void {
  for (const file of edited) fs.cpSync(packageFile(file), join(root, file));
  edited.clear();
}
afterEach(undoEdits);

/** Makes the edit that a lab's README suggests, and returns the arguments of its command. */
function breakLab(lab: string): string {
  const readme = fs.readFileSync(packageFile(`${lab}/README.md`), 'utf8');
  const suggestion = /`(\S+)`:\n```diff\n- (.*)\n\+ (.*)\n[^]*?npx faultlab (.*)/;
  const [, file, find, replacement, line] = suggestion.exec(readme)!;
  edit(`${lab}/${file}`, find!, replacement!);
  return line!;
}

interface Output {
  out: string;
  err: string;
}

function start(
  line: string,
  more: NodeJS.ProcessEnv = {},
): { child: ChildProcess; output: Output } {
  const env = { ...process.env, FORCE_COLOR: undefined, NO_COLOR: '1', FAULTLAB_NO_SHRINK: '0' };
  const child = spawn(process.execPath, line.split(' '), { cwd: root, env: { ...env, ...more } });
  onTestFinished(() => void child.kill());
  const output = { out: '', err: '' };
  child.stdout.on('data', (text) => (output.out += String(text)));
  child.stderr.on('data', (text) => (output.err += String(text)));
  return { child, output };
}

async function node(line: string): Promise<Output & { code: number | null }> {
  const { child, output } = start(line);
  await once(child, 'close');
  return { ...output, code: child.exitCode };
}

const faultlab = (line: string): ReturnType<typeof node> => node(`cli/faultlab.js ${line}`);

test('new file times rebuild nothing', async () => {
  expect(await faultlab('run kvsrv')).toMatchObject({ code: 0, err: '' });
});

test("a known bug's report shows a lab's code only on request", async () => {
  const { out, err } = await faultlab(`run ${STALE_READ}`);
  expect(err).not.toContain('not known to affect');
  expect(out).toContain('scenarios/lab4-kvraft/bugs/machines.ts');
  expect(out).not.toMatch(SOURCE_LINE);
  expect((await faultlab('replay --more')).out).not.toMatch(SOURCE_LINE);

  // The event's number is that of the shrunk run.
  const [, event] = /(\d+) +\* s\d +receives get/.exec(out)!;
  expect((await faultlab(`replay --event ${event}`)).out).toContain('readLocally');
  const [, folder] = /faultlab view (\S+)/.exec(out)!;
  const original = await faultlab(`replay ${folder} --field commitIndex`);
  expect(original.err).toMatch(/^Note: this is the original run/);
  expect(original.err).toContain(`npx faultlab replay ${folder}/shrunk.json`);
  expect(original.out).toMatch(SOURCE_LINE);
});

test("the reference's code does not appear below a user's", async () => {
  const own = 'kvraft --impl examples/kvraft-async.ts --loss 0 --time 1s --rate 5';
  const { code, out } = await faultlab(`replay ${own} --field role`);
  expect(code).toBe(0);
  expect(out).toContain('the nodes publish or save');
  expect(out).not.toMatch(SOURCE_LINE);
});

test("a lab's folder works as --impl, and a system's source answers a question", async () => {
  expect((await faultlab('run kvraft --impl kvsrv --loss 0 --time 1s --rate 5')).code).toBe(0);
  const { out } = await faultlab('replay paxos --loss 0 --time 1s --rate 5 --field promised');
  expect(out).toMatch(/systems\/paxos\/\S+\.ts:\d/);
});

test('an infinite loop in a lab is reported with its function and line', async () => {
  edit('kvsrv/server-rules.ts', "return version === 0 ? 'OK' : 'ErrNoKey';", 'for (;;);');
  const { child, output } = start('cli/faultlab.js run kv/reliable-put', SHORT_HANG);
  await once(child, 'close');

  expect(output.out).toMatch(/FAULTLAB_HANG_MS[^]*judgePut \(\S*kvsrv\/server-rules\.ts:2\d/);
});

test('a builder that dies in silence is reported with its exit code', async () => {
  edit('cli/build/build.mjs', 'const library =', 'process.exit(9);\nconst library =');
  const { code, err } = await faultlab('run kv');
  expect(code).toBe(64);
  expect(err).toMatch(/the builder exited with code 9\n$/);
});

test('a syntax error gives its place and no verdict', async () => {
  edit('kvsrv/server-rules.ts', 'serverRules: ServerRules = {', 'serverRules = = {');
  const { code, out, err } = await faultlab('run kv');
  expect({ code, out }).toEqual({ code: 64, out: '' });
  expect(err).toMatch(/kvsrv\/server-rules\.ts:\d+/);
});

test.each([
  ['throws while loading', 'throw new Error("x");\nexport const', /server-rules\.ts throws/],
  ['exits while loading', 'process.exit(0);\nexport const', /ended the process/],
  ['loses an export', 'const', /\.ts:\d+.*No matching export/],
])('a lab that %s gets no verdict', async (_, head, message) => {
  edit('kvsrv/server-rules.ts', 'export const serverRules', `${head} serverRules`);
  const { code, out, err } = await faultlab('run kv');
  expect({ code, out }).toEqual({ code: 64, out: '' });
  expect(err).toMatch(message);
});

test('the loss of an export that only a scenario imports is an error too', async () => {
  edit('kvsrv/replicated/clerk.ts', 'export const CALL_TIMEOUT_MS', 'const CALL_TIMEOUT_MS');
  expect((await faultlab('run kv')).err).toMatch(/scenarios\/.*No matching export/);
});

test('a stale clone without its dependencies gets no verdict', async () => {
  fs.rmSync(join(root, 'node_modules'));
  onTestFinished(linkDependencies);
  const { code, out, err } = await faultlab(breakLab('kvsrv'));
  expect({ code, out }).toEqual({ code: 64, out: '' });
  expect(err).toContain('Run "npm install"');
});

test('after a merge that adds a dependency, the command says how to install it', async () => {
  edit(
    'kvsrv/server-rules.ts',
    'export const serverRules',
    "import 'added'; export const serverRules",
  );
  const entry = '"node_modules/acorn": {';
  edit('package-lock.json', entry, `"node_modules/added": { "version": "1.0.0" }, ${entry}`);
  const { code, err } = await faultlab('run kv');
  expect(code).toBe(64);
  expect(err).toMatch(/Could not resolve "added"[^]*Run "npm install"/);
});

test('the command after an interrupted build runs the edit', async () => {
  const line = breakLab('kvsrv');
  const { child } = start('cli/build/build.mjs command');
  child.stderr!.once('data', () => child.kill('SIGINT'));
  await once(child, 'close');
  expect((await faultlab(`${line} --jobs 1 --json`)).code).toBe(1);
});

test('a sweep keeps its build while another command builds an edit', async () => {
  const builds = (): string[] =>
    fs.readdirSync(join(root, 'dist')).filter((name) => name.startsWith('.cli-'));
  const { child } = start('cli/faultlab.js sweep kv/chaos --count 999999 --jobs 1 --reporter dot');
  await once(child.stdout!, 'data');
  const [own] = builds();
  breakLab('kvsrv');
  await faultlab('--version');
  expect(builds()).toHaveLength(2);
  expect(builds()).toContain(own);
});

test("the README's exercise shrinks a seed to one fault, and shows source lines", async () => {
  const line = breakLab('raft');
  expect(fs.readFileSync(packageFile('README.md'), 'utf8')).toContain(`\`npx faultlab ${line}\``);
  const { code, out } = await faultlab(`${line} --jobs 1`);
  expect(code).toBe(1);
  expect(out).toMatch(
    /seed \d[^]*\s1\s+of\s+the\s+\d+\s+\w+\s+faults[^]*raft\/core\/election\.ts:/,
  );
});

test.each(['mapreduce', 'shardkv'])('the edit in the README of %s is caught', async (lab) => {
  const { code, out } = await faultlab(`${breakLab(lab)} --jobs 1 --json`);
  expect(code).toBe(1);
  expect(out).toContain('"verdict":"violation"');
});

test('two commands share one build of an edit, and a replay confirms its fix', async () => {
  const line = breakLab('kvsrv');
  const both = await Promise.all([faultlab(`${line} --jobs 1`), faultlab('--version')]);
  expect(both.map(({ code }) => code)).toEqual([1, 0]);
  expect(both.flatMap(({ err }) => err.match(/Building the \w+/g) ?? [])).toEqual([
    'Building the command',
  ]);
  expect(both[0].out).toMatch(SOURCE_LINE);

  undoEdits();
  for (const replay of ['replay', 'replay .faultlab/latest']) {
    const { code, err } = await faultlab(replay);
    expect(code).toBe(0);
    expect(err).toMatch(/code has changed.*\nThe failure is gone/);
  }
  expect((await faultlab('diff .faultlab/latest')).err).toContain('The failure is gone');
});

test('a saved bug fails the tests until it is fixed', async () => {
  const read = (file: string): string => fs.readFileSync(packageFile(file), 'utf8');
  const [save] = /(?<=`npx faultlab )shrink [^`]*/.exec(read('README.md'))!;
  const [tests] = /(?<="test": "node )[^"]*/.exec(read('package.json'))!;
  fs.writeFileSync(join(root, 'my.test.ts'), "import { test } from 'vitest'; test('a', () => {});");
  await faultlab(`${breakLab('kvsrv')} --jobs 1 --no-shrink`);
  expect((await faultlab(`${save} --max-runs 20`)).out).toContain('saved in regressions/');
  expect(await node(tests)).toMatchObject({
    code: 1,
    err: expect.stringMatching(/The regression \S+ fails/),
  });

  undoEdits();
  expect(await node(tests)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/Tests +2 passed/),
  });
});

test('--watch restarts after an edit of a lab', async () => {
  const { child, output } = start('cli/faultlab.js sweep kv/reliable-put --count 1 --watch');
  const rounds = (): number => output.err.split('Waiting for a change').length - 1;
  await expect.poll(rounds, POLLING).toBe(1);
  breakLab('kvsrv');
  await expect.poll(rounds, POLLING).toBe(2);
  child.kill('SIGINT');
  await once(child, 'close');
  expect(output.out).toMatch(/^pass[^]*VIOLATION/);
  expect(child.exitCode).toBe(1);
});

test('a program that imports the library runs an edited lab', async () => {
  fs.writeFileSync(
    join(root, 'stale-put.js'),
    `import { withCluster } from 'faultlab/testing/labs';
    await withCluster('kvsrv', { seed: 1 }, async (cluster) => {
      const client = cluster.client();
      await client.put('k', 'a', 0);
      await client.put('k', 'b', 0);
    }).catch((error) => console.log(error.message));`,
  );
  breakLab('kvsrv');
  const { out } = await node('stale-put.js');
  expect(out).toContain('VIOLATION');
  expect(out).toMatch(SOURCE_LINE);
  const { code, err } = await faultlab('replay --explain');
  expect(code).toBe(1);
  expect(err).not.toContain('changed');

  // The simulator is loaded before the library can notice the edit.
  edit('sim/world.ts', 'export class World', 'export const edited = 1;\nexport class World');
  expect((await node('stale-put.js')).out).toMatch(/world\.js was rebuilt.*run the test again/);
});

test('the library notices that an edit has removed an export', async () => {
  await node('cli/build/build.mjs library');
  edit('kvsrv/server-rules.ts', 'export const serverRules', 'const serverRules');
  expect((await node('cli/build/build.mjs library')).err).toContain('No matching export');
});

test("an edit of a lab gives the playground's files of a whole build", async () => {
  const scripts = async (words: string): Promise<string[]> => {
    expect((await node(`cli/build/build.mjs ${words}`)).code).toBe(0);
    const folder = join(root, 'dist/tools/viewer');
    return fs
      .readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.includes('.'))
      .toSorted()
      .map((name) => fs.readFileSync(join(folder, name), 'utf8'));
  };
  const before = await scripts('playground');
  edit('raft/core/rules.ts', 'VOTE_REQUESTS = ', 'VOTE_REQUESTS = 1 + ');
  const after = await scripts('playground');

  expect(after.join() === before.join()).toBe(false);
  expect(after.join() === (await scripts('--force playground')).join()).toBe(true);
});

test('the command and the library accept the same code, and ignore a scratch file', async () => {
  const files = {
    'kvsrv/scratch.ts': 'process.exit(0); {',
    'kvsrv/one.ts': `import { Env } from '../sim/index.ts';
      enum Step { One = 1 }
      const seen = new Map();
      export default (env?: Env) => [seen, (undeclared = Step.One)];`,
    'kvsrv/two.ts': 'export default () => {};',
    'get.js': `import { withCluster } from 'faultlab/testing/labs';
      await withCluster('kvsrv', { seed: 1 }, (cluster) => cluster.client().get('k'));`,
  };
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(join(root, name), text);
  const link = join(root, 'kvsrv/helper.ts');
  fs.symlinkSync('one.ts', link);
  edit('kvsrv/server.ts', '= ports.recover(env);', '= ports.recover(env); help();');
  fs.appendFileSync(join(root, 'kvsrv/server.ts'), "import help from './helper';");
  const line = 'run kv/reliable-put --json';
  await node('cli/build/build.mjs library');
  for (const { code, out, err } of [await faultlab(line), await node('get.js')]) {
    expect(code).toBe(1);
    expect(out + err).toContain('undeclared is not defined');
  }

  fs.rmSync(link);
  fs.symlinkSync('two.ts', link);
  expect((await faultlab(line)).code).toBe(0);

  const build = fs.readdirSync(join(root, 'dist')).find((name) => name.startsWith('.cli-'))!;
  fs.rmSync(join(root, 'dist', build, 'core.js'));
  expect((await faultlab(line)).code).toBe(0);
});

test("a copied project replays its own code, and not the original's", async () => {
  const source = fs.readFileSync(packageFile('examples/kv-async.ts'), 'utf8');
  const [one, two] = [join(root, 'one'), join(root, 'two')];
  fs.mkdirSync(one);
  fs.writeFileSync(join(one, 'kv.ts'), source.replaceAll("'ErrVersion'", "'OK'"));
  expect((await run('run kv/reliable-put --impl kv.ts', { cwd: one })).code).toBe(1);
  fs.cpSync(one, two, { recursive: true, verbatimSymlinks: true });
  fs.writeFileSync(join(two, 'kv.ts'), source);
  expect((await run('replay', { cwd: two })).code).toBe(0);
});
