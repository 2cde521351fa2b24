import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { RunResult } from '../../definitions/judge/result.ts';
import { loadUserFolder } from './node-user-folder.ts';
import type { UserCode } from './user-code.ts';

function load(files: Readonly<Record<string, string>>): Promise<UserCode> {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-folder-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const all = { 'kv.ts': `export const makeKv = () => 'kv';`, ...files };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text);
  return loadUserFolder(folder, {}, ['makeKv', 'makeLock']);
}

const call = (code: UserCode, layer: string): unknown => (code.load()[layer] as () => unknown)();

test.each<Record<string, string>>([
  { 'a.cjs': `const api = { makeLock: () => 'mine' }; module.exports = api;` },
  { 'a.js': `exports['make' + 'Lock'] = () => 'mine';` },
  {
    'a.cjs': `Object.defineProperty(exports, 'makeLock', { enumerable: true, value });
      function value() { return 'mine'; }`,
  },
  { 'a.cjs': `exports.makeLock = () => 'mine';`, 'b.cjs': `exports.other = 'makeLock';` },
  { 'a.cjs': `exports.makeLock = () => 'mine';`, 'b.cjs': `module.exports = require('./a.cjs');` },
  {
    'a.cjs': `exports.makeLock = () => 'mine';`,
    'b.cjs': `exports.makeLock = require('./a.cjs').(`,
  },
  {
    'a.cjs': `exports.makeLock = () => 'mi';`,
    'b.cjs': `exports.makeLock = () => require('./a.cjs').makeLock() + 'ne';`,
  },
  {
    '.hidden.ts': `export const makeLock = () => 'mine';`,
    'b.ts': `export * from './.hidden.ts';`,
  },
  ...[
    `import * as a from './a.ts'; export const makeLock = a.makeLock;`,
    `import * as a from './a.ts'; export const { makeLock } = a;`,
    `import { makeLock as own } from './a.ts'; export const makeLock = own;`,
    `import { makeLock as own } from './a.ts'; export { own as makeLock };`,
  ].map((text) => ({ 'a.ts': `export const makeLock = () => 'mine';`, 'b.ts': text })),
])('finds the export of %j', async (files) => {
  expect(call(await load(files), 'makeLock')).toBe('mine');
});

test.each<[Record<string, string>, RegExp]>([
  [{ 'a.ts': 'export function makeLock( {' }, /a\.ts/],
  [{ 'a.ts': `export const makeLock = 1; throw Error('unfinished');` }, /unfinished/],
  [{ 'a.ts': 'export const makeLock = 1; process.exit(3);' }, /process\.exit\(3\)/],
  [
    {
      'a.ts': 'export const makeLock = 1, other = 2;',
      'b.ts': `import * as a from './a.ts'; export const makeLock = a.other;`,
    },
    /each export makeLock/,
  ],
  [{ 'a.cjs': 'exports.makeLock = (' }, /a\.cjs/],
  [{ 'a.cjs': 'exports.makeLock = 1;', 'b.cjs': 'exports.makeLock = 2;' }, /each export makeLock/],
  [
    {
      'a.cjs': `exports.makeLock = require('./b.cjs');`,
      'b.cjs': `exports.makeLock = require('./a.cjs');`,
    },
    /each export makeLock/,
  ],
])('%j rejects only the runs that call its layer', async (files, error) => {
  const code = await load(files);
  const endRun = (): void => code.rejectUnsupported!({} as RunResult);

  expect(call(code, 'makeKv')).toBe('kv');
  expect(endRun).not.toThrow();
  expect(() => call(code, 'makeLock')).toThrow(error);
  expect(endRun).toThrow(error);
  expect(endRun).not.toThrow();
});
