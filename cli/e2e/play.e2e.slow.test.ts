import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { fixedLeader, hasGo, withFiles } from '../../tools/go/testing/node-solutions.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import {
  CONFIG_ID,
  scriptId,
  type PlaygroundConfig,
} from '../../framework/report/page/playground-config.ts';
import { run, start } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-play-');

test('play writes one page that starts with the named system and contains all others', async () => {
  const { code, out } = await run(['play', '2pc'], { cwd: folder });
  expect([code, out.trim()]).toEqual([0, path.join('.faultlab', 'play.html')]);
  const html = readFileSync(path.join(folder, out.trim()), 'utf8');
  const [, json = ''] = new RegExp(`<script id="${CONFIG_ID}"[^>]*>([^<]*)`).exec(html) ?? [];
  const config = JSON.parse(json) as PlaygroundConfig;
  expect(config.system).toBe('two-phase-commit');
  expect(config.systems.length).toBeGreaterThan(10);
  expect(config.systems.filter(({ name }) => !html.includes(`id="${scriptId(name)}"`))).toEqual([]);
});

test('a served page can be read only with the token in its URL', async () => {
  const { child } = start(['play', 'kv', '--serve', '--no-open'], { cwd: folder });
  onTestFinished(() => void child.kill('SIGINT'));
  const url = new URL(String(await once(child.stdout!, 'data')).split(' ')[0]!);

  expect((await fetch(url)).status).toBe(200);
  expect((await fetch(url.origin)).status).toBe(404);
});

test.each([
  [['rafts'], /no system "rafts"\. Similar names: raft,/],
  [['--serve', '--out', 'x.html'], /--serve cannot be combined with --out/],
])('play %j is rejected', async (args, message) => {
  const { code, err } = await run(['play', ...args], { cwd: folder });
  expect(code).toBe(64);
  expect(err).toMatch(message);
});

test.each([
  { impl: 'raft.ts', ignored: ['play.log', '#raft.ts#'], input: 'settings.json' },
  ...(hasGo ? [{ impl: '.', ignored: ['raft1/out.txt'], input: 'raft1/raft.go' }] : []),
])('play repeats the run after a change of $input, but not of $ignored', async (files) => {
  const cwd = withFiles(fixedLeader, {
    'settings.json': '{}',
    'raft.ts': "import './settings.json'; export { makeRaft } from 'faultlab/raft';",
  });
  const { child } = start(['play', '--impl', files.impl, '--no-open'], { cwd });
  onTestFinished(() => void child.kill('SIGINT'));
  const url = new URL('edits', String(await once(child.stdout!, 'data')).split(' ')[0]);
  const versionAfter = async (body: string): Promise<string> =>
    await (await fetch(url, { method: 'POST', headers: { origin: url.origin }, body })).text();
  for (const file of files.ignored) appendFileSync(path.join(cwd, file), '\n');
  await sleep(500);
  expect(await versionAfter('-1')).toBe('0');
  appendFileSync(path.join(cwd, files.input), '\n');
  expect(await versionAfter('0')).not.toBe('0');
});

test('play reports bad edits of a Node.js program, and leaves no zombie processes', async () => {
  const cwd = path.join(folder, 'orders');
  cpSync(packageFile('examples/orders'), cwd, { recursive: true });
  const server = path.join(cwd, 'server.js');
  const original = readFileSync(server, 'utf8');
  const env = { FAULTLAB_HANG_MS: '1500' };
  const { child } = start(['play', 'orders.scenario.ts', '--no-open'], { cwd, env });
  onTestFinished(() => void child.kill('SIGINT'));
  const url = new URL(String(await once(child.stdout!, 'data')).split(' ')[0]!);
  const post = async (name: string, body: string): Promise<string> => {
    const init = { method: 'POST', headers: { origin: url.origin }, body };
    return await (await fetch(new URL(name, url), init)).text();
  };
  const runOnce = async (): Promise<string> => {
    const request = { kind: 'verdict', spec: { scenario: 'orders', seed: '1' } };
    return await post('request', JSON.stringify({ system: 'orders', request }));
  };
  const runWith = async (code: string): Promise<string> => {
    const version = await post('edits', '-1');
    writeFileSync(server, original.replace('await writes.get(key);', `$&\n${code}`));
    await post('edits', version);
    return await runOnce();
  };

  // The program is watched once a run has loaded it.
  await runOnce();
  expect.soft(await runWith('for (;;);')).toMatch(/infinite loop.*at server\.js:2\d:/);
  if (process.platform === 'linux') {
    const processes = execFileSync('ps', ['-eo', 'ppid=,stat=,etimes='], { encoding: 'utf8' });
    // Skip processes younger than a second, which the spare worker may be about to reap.
    expect.soft(processes).not.toMatch(new RegExp(`^ *${child.pid} Z\\S* +[1-9]`, 'm'));
  }
  // The server catches the stack overflow and replies with a 500, so the clients retry forever.
  expect(await runWith('(function f() { f(); })();')).toContain(
    'stopped after 3000 ms of CPU time',
  );
});

test('the plan of a page remembers --strict', async () => {
  writeFileSync(path.join(folder, 'raft.ts'), "export { makeRaft } from 'faultlab/raft';");
  const line = 'view raft/chaos-3 --impl raft.ts --strict --serve --no-open';
  const { child } = start(line.split(' '), { cwd: folder });
  onTestFinished(() => void child.kill('SIGINT'));
  const url = new URL('request', String(await once(child.stdout!, 'data')).split(' ')[0]);
  const request = { kind: 'run', spec: { scenario: 'raft/chaos-3', seed: '1' } };
  const body = JSON.stringify({ system: 'lab3-raft', request });
  const reply = await fetch(url, { method: 'POST', headers: { origin: url.origin }, body });
  const { page } = (await reply.json()) as { page: string };

  expect(Buffer.from(page, 'base64').includes('"isStrict": true')).toBe(true);
});
