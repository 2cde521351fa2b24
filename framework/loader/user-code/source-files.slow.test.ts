/** Tests that files from other machines load as their clean versions do, in both bundlers. */
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { declaredSolution } from './node-project.ts';
import { loadUserCode } from './node-user-code.ts';
import { scratchFolder } from '../../../tools/test-support/scratch-folder.ts';

type Files = Readonly<Record<string, string | Buffer>>;

const root = scratchFolder('faultlab-sources-');

function folderOf(files: Files): string {
  const folder = mkdtempSync(join(root, 'in-'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

const WORD = "export const word: string = 'café €';\n// café";
const LATIN_1_COMMENT = Buffer.concat([Buffer.from(WORD), Buffer.from(' café', 'latin1')]);

describe.each([
  ['plain code', ''],
  ['code for Node.js', "import 'node:path';"],
])('%s', (_kind, head) => {
  const load = (path: string, files: Files): ReturnType<typeof loadUserCode> => {
    const main = `${head} export { word } from ${JSON.stringify(path)};`;
    return loadUserCode(join(folderOf({ 'main.ts': main, ...files }), 'main.ts'), {});
  };

  test.each<[string, Files, string | undefined]>([
    ['./a.ts', { 'a.ts': Buffer.from(`\uFEFF${WORD}`, 'utf16le').swap16() }, undefined],
    ['./a.ts', { 'a.ts': LATIN_1_COMMENT }, 'a.ts is not valid UTF-8'],
    ['.\\lib\\util.js', { 'Lib/Util.ts': WORD }, 'so Lib/Util.ts is imported'],
    ['./é', { 'e\u0301/Index.ts': WORD }, 'Index.ts is imported'],
    ['./A', { 'a.ts': WORD, 'package.json': '{"type":"module",}' }, 'package.json:1: '],
    ['./a.ts', { 'a.ts': WORD, 'tsconfig.json': '<<<<<<< HEAD' }, 'tsconfig.json:1: '],
  ])('imports %s, case %#', async (path, files, note) => {
    const code = await load(path, files);

    expect(code.load()['word']).toBe('café €');
    expect(code.remarks?.join()).toEqual(note && expect.stringContaining(note));
  });

  test.each<[Files, string]>([
    [{ 'Ab.ts': WORD, 'aB.ts': WORD }, '"./ab.ts" could mean Ab.ts or aB.ts'],
    [{ 'ab.ts': Buffer.from(WORD, 'utf16le') }, 'with a byte order mark; save it as UTF-8'],
  ])('names the cause if a file is ambiguous, case %#', async (files, message) => {
    await expect(load('./ab.ts', files)).rejects.toThrow(message);
  });
});

test('a device is not read', async () => {
  const folder = folderOf({ 'main.ts': "import './zero.ts';" });
  symlinkSync('/dev/null', join(folder, 'zero.ts'));

  await expect(loadUserCode(join(folder, 'main.ts'), {})).rejects.toThrow('not a regular file');
});

test('code that exhausts the bundler is rejected, and the next file loads', async () => {
  const doubled = Array.from({ length: 30 }, (_, i) => `a${i + 1} = a${i} + a${i}`);
  const folder = folderOf({
    'big.ts': `export enum E { a0 = 'x', ${doubled.join()} }`,
    'a.ts': WORD,
  });

  await expect(loadUserCode(join(folder, 'big.ts'), {})).rejects.toThrow('more than 1024 MB');
  expect((await loadUserCode(join(folder, 'a.ts'), {})).load()['word']).toBe('café €');
});

test('a project is recognized although its package.json has a syntax error', () => {
  const folder = folderOf({ 'package.json': '{ "faultlab": { "impl": "src", } }' });

  expect(declaredSolution(folder)).toBe(join(folder, 'src'));
});
