import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { createServer } from 'node:net';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { MAIN, run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-view-');

const view = (...args: string[]): Promise<Outcome> => run(['view', ...args], { cwd: folder });

test('the page is written to the folder of its run and has a strict content policy', async () => {
  const { code, out } = await view('kv/chaos', '--seed', '3', '--bug', 'KV3', '--json');
  expect(code).toBe(0);
  const told = JSON.parse(out) as { file: string; verdict: string; bytes: number };
  expect(told).toMatchObject({ file: '.faultlab/kv/chaos/3/page.html', verdict: 'violation' });
  const html = readFileSync(path.join(folder, told.file), 'utf8');
  expect(Buffer.byteLength(html)).toBe(told.bytes);
  expect(html).toContain('<title>VIOLATION kv/chaos seed 3</title>');
  expect(html).toContain(`default-src 'none'; script-src 'sha256-`);
});

test('a run that cannot be shown or written is reported', async () => {
  const none = await view();
  expect([none.code, none.err]).toEqual([64, expect.stringContaining('.faultlab/latest')]);
  const nowhere = await view('kv/chaos', '--out', '/dev/null/page.html');
  expect([nowhere.code, nowhere.err]).toEqual([64, expect.stringContaining('/dev/null')]);
});

/** Returns the status, headers and body of an HTTP response. */
function answerOf(url: string, options: { method?: string; host?: string } = {}): Promise<string> {
  const { method = 'GET', host = new URL(url).host } = options;
  return new Promise((resolve, reject) => {
    const asked = request(url, { method, headers: { host } }, (response) => {
      const { statusCode, headers } = response;
      let content = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (content += chunk));
      const head = `${statusCode} ${headers['content-type']} ${headers['cache-control']}`;
      response.on('end', () => resolve(`${head} ${/<title>.*<\/title>/.exec(content)?.[0]}`));
    });
    asked.on('error', reject);
    asked.end();
  });
}

/** Tries to listen on a port. Resolves with the error code if that fails. */
function listenOn(host: string, port: number): Promise<string | undefined> {
  const server = createServer();
  return new Promise((resolve) => {
    server.on('error', (error: NodeJS.ErrnoException) => resolve(error.code));
    server.listen({ host, port }, () => server.close(() => resolve(undefined)));
  });
}

test('--serve serves one page to this machine only, until Ctrl-C', async () => {
  const words = [MAIN, 'view', 'kv/chaos', '--seed', '1', '--serve', '--no-open'];
  const child = spawn(process.execPath, words, {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [told] = (await once(child.stdout, 'data')) as [Buffer];
  const url = /^http:\/\/127\.0\.0\.1:\d+\/\w{32}\//.exec(told.toString())?.[0] ?? '';
  const { port } = new URL(url);
  const page = '200 text/html; charset=utf-8 no-store <title>pass kv/chaos seed 1</title>';
  expect(await answerOf(url)).toBe(page);
  expect(await answerOf(url, { host: `localhost:${port}` })).toBe(page);
  expect(await answerOf(url, { host: 'localhost:8080' })).toBe(page);
  expect(await answerOf(url, { host: 'localhost.evil.example' })).toMatch(/^403 /);
  expect(await answerOf(url, { host: `evil.example:${port}` })).toMatch(/^403 /);
  expect(await answerOf(`${url}etc/passwd`)).toMatch(/^404 /);
  expect(await answerOf(url, { method: 'POST' })).toMatch(/^404 /);
  // If the server listened on every address, this port would be taken here too.
  expect(await listenOn('127.0.0.2', Number(port))).not.toBe('EADDRINUSE');
  child.kill('SIGINT');
  expect(await once(child, 'exit')).toEqual([0, null]);
});

const OWN_RUN = ['raft/quiet', '--seed', '1', '--impl', packageFile('examples/raft-async.ts')];

test("without a display, a user's run is written to a file, with advice", async () => {
  const { code, out, err } = await view(...OWN_RUN);
  expect([code, out.trim()]).toEqual([0, '.faultlab/raft/quiet/1/page.html']);
  expect(err).toMatch(/add --serve.*Open this file in a browser/s);
});

test("on a desktop, a user's run is also served, so that it can be changed", async () => {
  const cwd = mkdtempSync(path.join(folder, 'desktop-'));
  writeFileSync(path.join(cwd, 'terminal.cjs'), 'process.stdout.isTTY = true;');
  // This PATH has no program that could open a real browser.
  const env = { ...process.env, DISPLAY: 'none', PATH: cwd };
  const words = ['--require', './terminal.cjs', MAIN, 'view', ...OWN_RUN];
  const child = spawn(process.execPath, words, { cwd, env });
  onTestFinished(() => void child.kill());
  const lines: string[] = [];
  for await (const line of createInterface(child.stdout)) if (lines.push(line) === 2) break;
  expect(existsSync(path.join(cwd, lines[0]!))).toBe(true);
  expect(lines[1]).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/\w{32}\//);
  child.kill('SIGINT');
  expect(await once(child, 'exit')).toEqual([0, null]);
});
