/** Tests the code cache of an installed command, with a small script in place of the bundle. */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const MAIN = `const { script, members } = require('./load.cjs').load('script.js');
console.log(members, script.cachedDataRejected === false ? 'cached' : 'compiled');`;

let root = '';
const folder = (): string => join(root, 'cache/faultlab/code');
const cacheFile = (): string => join(folder(), fs.readdirSync(folder())[0]!);

function install(word: string): void {
  fs.writeFileSync(join(root, 'script.js'), `(function () { return '${word}'; })`);
}

function run(...flags: string[]): string {
  const env = { ...process.env, XDG_CACHE_HOME: join(root, 'cache') };
  return execFileSync(process.execPath, [...flags, join(root, 'main.cjs')], {
    env,
    encoding: 'utf8',
  }).trim();
}

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'faultlab é%#-'));
  for (const name of ['load.cjs', 'code-cache.cjs'])
    fs.cpSync(join(import.meta.dirname, 'build', name), join(root, name));
  fs.writeFileSync(join(root, 'main.cjs'), MAIN);
  install('one');
  run();
});
afterEach(() => fs.rmSync(root, { recursive: true }));

test('the second command uses a cache that only its user can write', () => {
  expect(run()).toBe('one cached');
  expect(fs.readdirSync(folder())).toEqual([expect.stringContaining(process.version)]);
  expect([folder(), cacheFile()].map((one) => fs.statSync(one).mode & 0o77)).toEqual([0, 0]);
});

test('another build of the same length gets its own cache, and deletes an old one', () => {
  fs.utimesSync(cacheFile(), 0, 0);
  install('two');
  expect([run(), run()]).toEqual(['two compiled', 'two cached']);
  expect(fs.readdirSync(folder())).toHaveLength(1);
});

test.each<[string, (file: string) => void]>([
  [
    'has changed',
    (file) =>
      fs.writeFileSync(file, fs.readFileSync(file, 'latin1').replace('one', 'bad'), 'latin1'),
  ],
  ['is cut off', (file) => fs.truncateSync(file, 100)],
  ['is empty', (file) => fs.truncateSync(file, 0)],
  ['others can write', (file) => fs.chmodSync(file, 0o666)],
])('a cache that %s is replaced', (_, damage) => {
  damage(cacheFile());
  expect([run(), run()]).toEqual(['one compiled', 'one cached']);
});

test('a cache that V8 rejects is replaced', () => {
  expect([run('--expose-gc'), run('--expose-gc')]).toEqual(['one compiled', 'one cached']);
});

test('a folder that others can write is not used', () => {
  fs.chmodSync(folder(), 0o777);
  expect(run()).toBe('one compiled');
  fs.rmSync(cacheFile());
  run();
  expect(fs.readdirSync(folder())).toEqual([]);
});

test('the command works if the folder cannot be created', () => {
  fs.rmSync(join(root, 'cache'), { recursive: true });
  fs.writeFileSync(join(root, 'cache'), '');
  expect([run(), run()]).toEqual(['one compiled', 'one compiled']);
});
