/**
 * Tests that each source of nondeterminism ("leak") in docs/determinism.md is reported with its
 * location and a remedy.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { testRegressions } from '../../tools/testing/property/node-regressions.ts';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const page = readFileSync(new URL('../../docs/determinism.md', import.meta.url), 'utf8');
const folder = scratchFolder('faultlab-determinism-');

/** Returns a lab 2 server that runs extra code before each put. */
const inServer = (lines: string): string => `
import { makeKvServer as ours } from 'faultlab/kvsrv';
export const makeKvServer = (env) => {
  const { handlers } = ours(env);
  const put = async (args) => {
    ${lines}
    return handlers.put(args);
  };
  return { handlers: { ...handlers, put } };
};`;

const scenario = (name: string, parts: string): string => `
import { defineScenario } from 'faultlab/scenarios';
const counter = new (class { #count = 0; next() { return ++this.#count; } })();
export default defineScenario({ name: '${name}', description: 'leaks', ${parts} });`;

/**
 * Returns the source of a scenario whose setup runs `lines`. The scenario crashes and restarts the
 * node `server` after 10 ms.
 */
const inSetup = (lines: string): string =>
  scenario(
    'leak',
    `setup(t) {
      ${lines}
    },
    async run(t) {
      await t.env.sleep(10);
      t.world.crash('server');
      t.world.restart('server');
      await t.env.sleep(10);
    },`,
  );

/** Removes times, digests and line breaks, which depend on the host and on the version. */
const plain = (words: string): string =>
  words
    .replaceAll(/\d+\.\d{6} s/g, 'T')
    .replaceAll(/[0-9a-f]{16}/g, 'DIGEST')
    .replaceAll(/\s+/g, ' ')
    .trim();

/**
 * One case per source of nondeterminism: the command, the code under test, and the expected output.
 * In the expected output, `...` matches any number of lines.
 */
const LEAKS: readonly (readonly [command: string, source: string, said: string])[] = [
  [
    'run kv/chaos --impl date.ts --strict',
    inServer('const at = Date.now();'),
    `CRASH kv/chaos seed 1 leak digest DIGEST
    node server#1 used Date.now() at T, which differs from run to run;
     use env.now() instead ... at put (date.ts:5:21)`,
  ],
  [
    'run kv/chaos --impl builtin.ts',
    inServer('Array.prototype.at = () => undefined;'),
    `faultlab: builtin.ts changes Array.prototype.at, which all nodes and the simulator share;
     remove that change (builtin.ts:5:5)`,
  ],
  [
    'run kv/chaos --impl promise.ts --strict',
    inServer("await crypto.subtle.digest('SHA-256', new TextEncoder().encode(args.key));"),
    `CRASH kv/chaos seed 1 leak digest DIGEST
    server#1 called env.disk.save at T outside of any event: it
     awaited something that is not the simulator's (a timer, a file or a promise of the host) ... at
     put (promise.ts:6:21)`,
  ],
  [
    'run kv/chaos --impl stray.ts',
    inServer("void env.sleep(1).then(() => Promise.reject(new Error('out of luck')));"),
    `CRASH kv/chaos seed 1 unhandled rejection digest DIGEST
    out of luck at stray.ts:5:49 ...
     in put, on server at 0.001 s`,
  ],
  [
    'run shared.scenario.ts',
    inSetup(`let server;
      t.addNode('server', (env) => void (server = env));
      t.addNode('client', (env) => void env.setTimer(5, () => server.disk.save('x', '1')));`),
    `CRASH leak seed 1 leak digest DIGEST
    server#1 called env.disk.save at T in an event of node client: nodes
     must share nothing but messages`,
  ],
  [
    'run undead.scenario.ts',
    inSetup(`let first;
      t.addNode('server', (env) => void (first ??= env).log('started'));`),
    `CRASH leak seed 1 leak digest DIGEST
    server#1 called env.log at T after its crash: do not keep using the env
     of a crashed node`,
  ],
  [
    'run changed.scenario.ts --strict',
    inSetup(`t.addNode('server', (env) => env.serve({ add: ({ n }) => n }));
      t.addNode('client', (env) => {
        const args = { n: 0 };
        for (; args.n < 3; args.n++) void env.call('server', 'add', args);
      });`),
    `CRASH leak seed 1 leak digest DIGEST
    client#1 changed what it had sent before it arrived (add #2 to server):
     send a copy, or do not touch it again`,
  ],
  [
    'run synchronous.scenario.ts --strict',
    inSetup(`const program = (env) => env.serve({ ping: () => void Promise.resolve() });
      t.addNode('server', program, { isSynchronous: true });
      t.addNode('client', (env) => void env.call('server', 'ping', {}));`),
    `CRASH leak seed 1 leak digest DIGEST
    server#1 is declared synchronous, but left a promise or a microtask
     behind at T: nobody waits for it; use callbacks, or drop isSynchronous`,
  ],
  [
    'verify counter.scenario.ts',
    scenario(
      'counter',
      `setup: (t) => void t.addNode('server', (env) => env.serve({ next: () => counter.next() })),
      run: async (t) => void (await t.call('server', 'next', {})),`,
    ),
    `NONDETERMINISTIC  counter  seed 1 ... pass  again   <- differs ...
     the first event that differs between the runs "in a fresh worker" and "again": ...
     server next.reply #0 1 ... server next.reply #0 2`,
  ],
];

test.each(LEAKS)('%s', async (command, source, said) => {
  const file = command.split(' ').find((word) => word.endsWith('.ts'))!;
  writeFileSync(path.join(folder, file), source.trim());
  const { out, err } = await run(command.split(' '), { cwd: folder });
  for (const part of plain(said).split(' ... ')) expect(plain(out + err)).toContain(part);
});

test('a plan that fails only with --strict remembers that option', async () => {
  const [, source] = LEAKS.find(([command]) => command.includes('changed.scenario.ts'))!;
  const cwd = path.join(folder, 'strict');
  mkdirSync(cwd);
  writeFileSync(path.join(cwd, 'changed.ts'), source);
  await run('shrink changed.ts --strict --save', { cwd });
  const regressions = path.join(cwd, 'regressions');
  const files = readdirSync(regressions, { recursive: true, encoding: 'utf8' });
  const saved = path.join(
    regressions,
    files.find((name) => name.endsWith('.json'))!,
  );

  expect((await run(['run', saved], { cwd })).out).toMatch(/changed what it had\s+sent/);
  await expect(testRegressions(regressions)).rejects.toThrow(/changed what it had\s+sent/);
});

test('the page quotes the message of the first leak', () => {
  const [command, , said] = LEAKS[0]!;
  expect(plain(page)).toContain(`$ faultlab ${command} ${plain(said).replace(' ...', '')}`);
});

test('verify compares a save that nothing reads, and that is too long for the trace', async () => {
  const save = "env.disk.save('state', String(counter.next()).padEnd(5000))";
  const setup = `setup(t) { t.addClient('a', async (env) => ${save}); }`;
  writeFileSync(path.join(folder, 'long-save.ts'), scenario('long-save', setup));

  expect(await run('verify long-save.ts', { cwd: folder })).toMatchObject({
    code: 3,
    out: expect.stringMatching(/different content to their disks\n/),
  });
});

test.each([
  ['empties the store', 'new Map()', 1, 64, /view\(\) changes the run, which fails only/],
  ['empties a store with a bug', 'new Map()', 2, 1, /view\(\) changes the run, so/],
  ['only reorders the keys', 'new Map([...entries].reverse())', 1, 0, /^pass/],
])('a view() that %s', async (_, rows, step, code, text) => {
  const example = readFileSync(new URL('../../examples/kvraft-async.ts', import.meta.url), 'utf8');
  const view = `const entries = this.rows; this.rows = ${rows}; return { entries };`;
  const source = example
    .replace('return { entries: this.rows };', view)
    .replace('version: version + 1', `version: version + ${step}`);
  writeFileSync(path.join(folder, 'kv.ts'), source);
  const command = 'run kvraft --impl kv.ts --rate 10 --time 2s --loss 0 --trace full --no-shrink';
  const outcome = await run(command, { cwd: folder });

  expect([outcome.code, outcome.out + outcome.err]).toEqual([code, expect.stringMatching(text)]);
});
