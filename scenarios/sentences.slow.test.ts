/**
 * Checks the table in each protocol's README, which maps every rule of the protocol to the function
 * that implements it, a test and a known bug.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packs } from './catalogue.ts';
import { Registry } from '../framework/pack/registry.ts';

const root = join(import.meta.dirname, '..');
const registry = new Registry(packs);

/**
 * Returns the concatenated source code of a folder: its test files if `isTest` is true, and
 * otherwise all other TypeScript files.
 */
function sourcesOf(folder: string, isTest: boolean): string {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && file.endsWith('.test.ts') === isTest)
    .map((file) => readFileSync(join(root, folder, file), 'utf8'))
    .join('\n');
}

describe.each(['raft', 'kvsrv', 'mapreduce', 'shardkv'])('%s/README.md', (folder) => {
  const rows = readFileSync(join(root, folder, 'README.md'), 'utf8')
    .split('\n| rule |')[1]!
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .map((line) => line.slice(1, -1).split(' | '))
    .map(([, code = '', name = '', ids = '']) => {
      return { code: code.trim().replaceAll('`', ''), name: name.trim(), ids: ids.trim() };
    });
  const sources = sourcesOf(folder, false);
  const tests = sourcesOf(folder, true);

  test('has a row for most rules', () => {
    expect(rows.length).toBeGreaterThanOrEqual(8);
  });

  test('names only functions that exist', () => {
    const missing = rows.filter(({ code }) => !new RegExp(`\\b${code}[(:]`).test(sources));
    expect(missing).toEqual([]);
  });

  test('names only tests that exist', () => {
    const written = (name: string): boolean =>
      tests.includes(`'${name}'`) || tests.includes(`"${name}"`);
    expect(rows.filter(({ name }) => !written(name))).toEqual([]);
  });

  test('names only bugs that exist', () => {
    const ids = rows.flatMap((row) => row.ids.split(', ')).filter((id) => id !== '');
    for (const id of ids) expect(() => registry.bug(id)).not.toThrow();
    expect(ids.length).toBeGreaterThanOrEqual(7);
  });
});
