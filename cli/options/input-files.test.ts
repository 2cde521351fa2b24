import {
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, relative } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { inputFiles } from './input-files.ts';
import { checkOutFolder, writeOutFolder } from '../commands/run/out-folder.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-files-');
beforeAll(() => {
  for (const name of ['a.md', 'b.txt', 'ab.md', 'x/c.md', 'x/y/d.md', 'x/y/+.md']) {
    mkdirSync(join(folder, name, '..'), { recursive: true });
    writeFileSync(join(folder, name), name);
  }
  writeFileSync(join(folder, 'binary'), 'text\0');
});

const found = (...patterns: string[]): string[] =>
  inputFiles(patterns.map((pattern) => join(folder, pattern))).map(({ file }) =>
    relative(folder, file),
  );

test('a file that is named in several ways is listed once', () => {
  const file = join(folder, 'x/y/d.md');
  const names = [file, relative('.', file), `${folder}/x/y/../y/d.md`, `${folder}/x/y`];

  expect(inputFiles(names).filter((one) => one.file.endsWith('d.md'))).toHaveLength(1);
});

describe('the files that a pattern matches', () => {
  test.each([
    ['a.md', ['a.md']],
    ['*.md', ['a.md', 'ab.md']],
    ['?.*', ['a.md', 'b.txt']],
    ['**/*.md', ['a.md', 'ab.md', 'x/c.md', 'x/y/+.md', 'x/y/d.md']],
    ['x/*', ['x/c.md']],
    ['*/y/*.md', ['x/y/+.md', 'x/y/d.md']],
    ['{a,b}.{md,txt}', ['a.md', 'b.txt']],
    ['[ac]*.md', ['a.md', 'ab.md']],
    ['x/**', ['x/c.md', 'x/y/+.md', 'x/y/d.md']],
  ])('%s', (pattern, files) => {
    expect(found(pattern)).toEqual(files);
  });

  test.each(['x/../x/*.md', 'x//./*.md'])('%s is normalized', (pattern) => {
    expect(inputFiles([`${folder}/${pattern}`])).toMatchObject([{ file: join(folder, 'x/c.md') }]);
  });

  test('are listed once each, in order, with their sizes', () => {
    expect(found('x/c.md', '*.md', 'a.md')).toEqual(['a.md', 'ab.md', 'x/c.md']);
    expect(inputFiles([join(folder, 'ab.md')])).toEqual([
      { file: join(folder, 'ab.md'), bytes: 5 },
    ]);
  });

  test.each([
    ['none.md', /none\.md: cannot be read: no such file/],
    ['z/**/*.md', /--input: no file matches ".*z\/\*\*\/\*\.md"/],
    ['binary', /binary: cannot be read: not a text file: it has a zero byte at offset 4/],
  ])('%s is rejected', (pattern, message) => {
    expect(() => found(pattern)).toThrow(message);
  });

  // Root ignores file modes, so it gets /proc/self/mem, which even root cannot read.
  const isRoot = process.getuid?.() === 0;
  test('an unreadable file is rejected', () => {
    const file = isRoot ? '/proc/self/mem' : join(folder, 'secret');
    if (!isRoot) writeFileSync(file, 'x', { mode: 0 });
    expect(() => inputFiles([file])).toThrow(`${file}: cannot be read: E`);
    if (!isRoot) rmSync(file);
  });

  test.skipIf(isRoot)('an unreadable parent folder is rejected', () => {
    const closed = join(folder, 'closed');
    mkdirSync(closed, { mode: 0 });
    expect(() => found('closed/*.md')).toThrow(`${closed}: cannot be read: EACCES`);
    rmdirSync(closed);
  });

  test('links to files are followed, but links to folders are not', () => {
    const links = join(folder, 'links');
    mkdirSync(links);
    symlinkSync('../a.md', join(links, 'a.md'));
    symlinkSync('../x', join(links, 'x'));
    symlinkSync('nowhere', join(links, 'b.md'));
    symlinkSync('c.md', join(links, 'c.md'));

    expect(found('links/**')).toEqual(['links/a.md']);
    rmSync(links, { recursive: true });
  });
});

describe('a folder for outputs', () => {
  test('is created with all files, and is rejected if it exists and is not empty', () => {
    const out = join(folder, 'new', 'out');
    writeOutFolder(out, [
      ['one', '1'],
      ['two', '2'],
    ]);

    expect(readdirSync(out)).toEqual(['one', 'two']);
    expect(readFileSync(join(out, 'two'), 'utf8')).toBe('2');
    expect(readdirSync(join(out, '..'))).toEqual(['out']);
    expect(() => checkOutFolder(out)).toThrow(/is not empty/);
    expect(() => checkOutFolder(join(folder, 'a.md'))).toThrow(/is not a folder/);
    expect(() => checkOutFolder('')).toThrow('--out: the folder name is empty');
  });

  test('is rejected if it cannot be created', () => {
    expect(() => checkOutFolder(join(folder, 'a.md', 'x', 'out'))).toThrow(
      /cannot be written: ENOTDIR/,
    );
  });

  test('contains no partial file after a failed write', () => {
    const out = join(folder, 'half');

    expect(() =>
      writeOutFolder(out, [
        ['one', '1'],
        ['x'.repeat(256), '2'],
      ]),
    ).toThrow(/cannot be written: ENAMETOOLONG/);
    expect(readdirSync(folder).filter((name) => /half|unfinished/.test(name))).toEqual([]);
  });
});
