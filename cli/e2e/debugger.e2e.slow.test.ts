/** Tests `replay --debug` with a debugger that attaches as an editor does. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { realpathSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { EXAMPLES, run, SHORT_HANG, start, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const CLIENT = fileURLToPath(new URL('../testing/debugger-client.mjs', import.meta.url));

const cwd = realpathSync(scratchFolder('faultlab debugger-'));

/** Writes a scenario whose server runs `statement`, on line 7, for its third request. */
function scenarioFile(name: string, statement: string): string {
  const text = `import { defineScenario } from 'faultlab/scenarios';
export default defineScenario({ name: '${name}', description: 'three requests', setup(t) {
  t.addNode('server', (env) => env.serve({
    double(n: number) {
      const doubled: number = 2 * n;
      if (n === 3)
        ${statement}
      return doubled;
    },
  }));
  t.addClient('client', async (env) => {
    for (const n of [1, 2, 3]) await env.call('server', 'double', n);
  });
} });
`;
  writeFileSync(path.join(cwd, `${name}.ts`), text);
  return `${name}.ts`;
}

interface Pause {
  readonly source: string;
  readonly line: number;
  readonly text: string;
}

async function debug(...words: string[]): Promise<Outcome & { pauses: Pause[] }> {
  const { child, done } = start(['replay', ...words, '--debug', '--listen', '0'], { cwd });
  let printed = '';
  const listening = new Promise<string>((resolve) => {
    child.stderr!.on('data', (text: string) => {
      const [url] = /ws:\S+(?=\n)/.exec((printed += text)) ?? [];
      if (url !== undefined) resolve(url);
    });
  });
  const url = await Promise.race([listening, done]);
  if (typeof url !== 'string') return { ...url, pauses: [] };
  const { stdout } = await promisify(execFile)(process.execPath, [CLIENT, url]);
  const lines = stdout.split('\n').filter((line) => line !== '');
  return { ...(await done), pauses: lines.map((line) => JSON.parse(line) as Pause) };
}

test('it stops once, where a scenario file throws', async () => {
  const file = scenarioFile('throws', "throw new Error('three');");

  const { pauses, out, code } = await debug(file);

  const source = pathToFileURL(path.join(cwd, file)).href;
  expect(pauses).toEqual([{ source, line: 7, text: "throw new Error('three');" }]);
  expect(out).toMatch(/^Stopping at throws\.ts:7, in event \d+, on server at /m);
  expect(code).toBe((await run(['run', file], { cwd })).code);
});

test('it stops in a server at a time, and the run keeps its digest', async () => {
  const words = ['kv/reliable-put', '--impl', `${EXAMPLES}kv-async.ts`];

  const { pauses, out, code } = await debug(...words, '--stop-at', '2ms', '--server', 'server');

  const [, line, seconds] =
    /kv-async\.ts:(\d+), in event \d+, on server at (\S+) s/.exec(out) ?? [];
  expect(pauses).toMatchObject([{ line: Number(line) }]);
  expect(Number(seconds)).toBeGreaterThanOrEqual(0.002);
  expect(out).toContain(/digest \w{16}/.exec((await run(['run', ...words], { cwd })).out)![0]);
  expect(code).toBe(0);
});

test("in a clone, it stops in a lab's source, and the run keeps its digest", async () => {
  const { pauses, out, code } = await debug('kv/reliable-put');

  expect(pauses).toMatchObject([{ source: expect.stringMatching(/\/kvsrv\/[\w-]+\.ts$/) }]);
  expect(out).toContain(/digest \w{16}/.exec((await run('run kv/reliable-put', { cwd })).out)![0]);
  expect(code).toBe(0);
});

test("it stops in a Node.js program's own file", async () => {
  const file = `${EXAMPLES}orders/orders.scenario.ts`;

  const { pauses } = await debug(file, '--stop-at', '0', '--server', 'shop');

  expect(pauses).toMatchObject([{ source: pathToFileURL(`${EXAMPLES}orders/server.js`).href }]);
});

test('it stops before an infinite loop', async () => {
  const words = ['replay', scenarioFile('loops', 'for (;;);'), '--debug', '--listen', '0'];
  const { child, done } = start(words, { cwd, env: SHORT_HANG });
  child.stderr!.on('data', (text: string) => text.includes('ws:') && child.kill());

  expect((await done).out).toMatch(/^Stopping at loops\.ts:5, .*\nThe run fails in this event/m);
});

test.each([
  ['passes.ts --stop-at failure', 'this run passes'],
  ['passes.ts --stop-at 9s', 'none of your code runs there'],
  ['passes.ts --server s9', 'unknown node "s9"; choose one of client, server'],
])('%s is rejected', async (line, message) => {
  scenarioFile('passes', ';');

  const { code, err } = await debug(...line.split(' '));

  expect(err).toContain(message);
  expect(code).toBe(64);
});

test.each([
  ['--listen 9229', 'need --debug'],
  ['--debug --until 5', '--until cannot be combined with --debug'],
  ['--debug --stop-at soon', 'not "soon"'],
  ['--debug --event 3..5', 'the number of one event'],
  ['--debug --listen 70000', 'expected a port'],
])('%s is rejected', async (flags, message) => {
  const { code, err } = await run(`replay kv/chaos ${flags}`, { cwd });

  expect(err).toContain(message);
  expect(code).toBe(64);
});

test('a port that is in use is reported', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;

  const { err } = await run(`replay kv/chaos --debug --listen ${port}`, { cwd });
  server.close();

  expect(err).toContain(`cannot listen on port ${port} (EADDRINUSE)`);
});

test('under a debugger, code may take longer than the hang limit', async () => {
  // The watchdog needs about a second to confirm a hang, and a fast CPU runs one loop in less.
  const file = scenarioFile('slow', 'for (let i = 0; i < 2e9; i++);'.repeat(3));
  const env = { ...SHORT_HANG, NODE_OPTIONS: '--inspect=127.0.0.1:0' };

  const plain = await start(['run', file], { cwd, env: SHORT_HANG }).done;
  const debugged = await start(['run', file], { cwd, env }).done;

  expect(plain.out).toContain('without returning');
  expect(debugged.out).toMatch(/^pass/);
});
