import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { declareOutputs } from './node-outputs.ts';
import { checkWritable, writeFile } from './node-write-file.ts';

let folder = '';
let file = '';
beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'faultlab-write-'));
  file = join(folder, 'file');
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  declareOutputs([]);
  fs.rmSync(folder, { recursive: true });
});

const read = (path: string): string => fs.readFileSync(path, 'utf8');

test('a file has all pieces in order, regardless of their length and type', () => {
  const texts = Array.from({ length: 5000 }, (_, i) => `${i} ключ 🔑 ${'x'.repeat(i % 100)}\n`);
  writeFile(
    file,
    texts.map((text, i) => (i % 2000 === 7 ? Buffer.from(text) : text)),
  );
  expect(read(file)).toBe(texts.join(''));
});

test('a failed write leaves the old content and no temporary file', () => {
  fs.writeFileSync(file, 'before');
  const failing = function* (): Generator<string, undefined> {
    yield 'x'.repeat(200_000);
    throw new Error('half-way');
  };
  expect(() => writeFile(file, failing())).toThrow(/^half-way$/);
  expect(fs.readdirSync(folder)).toEqual(['file']);
  expect(read(file)).toBe('before');
});

/** Declares the file as an output, whose writes fail if they start at an offset that matches. */
function failingOutput(fails: (offset: number) => boolean): void {
  const { writeSync } = fs;
  fs.writeFileSync(file, 'before');
  declareOutputs([{ option: '--csv', file }]);
  vi.spyOn(fs, 'writeSync').mockImplementation((...args: unknown[]) => {
    if (typeof args[4] === 'number' && fails(args[4]))
      throw Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
    return Reflect.apply(writeSync, fs, args) as number;
  });
  syncBuiltinESMExports();
}

test('an output keeps its old content if the disk fills up half-way', () => {
  failingOutput((offset) => offset > 50_000);
  expect(() => writeFile(file, 'x'.repeat(200_000))).toThrow(`${file}: cannot be written: ENOSPC`);
  expect(read(file)).toBe('before');
  writeFile(file, 'new');
  expect(read(file)).toBe('new');
});

test('if an output is only partly written, the error names a private copy', () => {
  failingOutput((offset) => offset === 0);
  let copy = '';
  try {
    writeFile(file, 'the new content');
  } catch (error) {
    copy = /is only partly written: .* from (.*)$/.exec((error as Error).message)![1]!;
  }
  expect([read(copy), fs.statSync(copy).mode & 0o777]).toEqual(['the new content', 0o600]);
  fs.rmSync(copy);
});

test('a new file does not replace one that appears while it is written', () => {
  const overtaken = function* (): Generator<string, undefined> {
    writeFile(file, 'first', { isNew: true });
    yield 'second';
  };
  expect(() => writeFile(file, overtaken(), { isNew: true })).toThrow(`${file}: already exists`);
  expect(fs.readdirSync(folder)).toEqual(['file']);
  expect(read(file)).toBe('first');
});

test('links to a file and a folder that do not exist yet are written through', () => {
  fs.symlinkSync('results', join(folder, 'link'));
  fs.symlinkSync('link/new/report', file);
  writeFile(file, 'text');
  expect(read(join(folder, 'results/new/report'))).toBe('text');
  expect(fs.lstatSync(file).isSymbolicLink()).toBe(true);
});

test('a file that is named by its descriptor keeps what else is written to it', () => {
  const descriptor = fs.openSync(file, 'w');
  fs.writeSync(descriptor, 'before ');
  writeFile(`/dev/fd/${descriptor}`, 'report');
  fs.writeSync(descriptor, ' after');
  fs.closeSync(descriptor);
  expect(read(file)).toBe('before report after');
});

test('a name may have the greatest length that the file system allows', () => {
  writeFile(join(folder, 'x'.repeat(255)), 'text');
  expect(read(join(folder, 'x'.repeat(255)))).toBe('text');
});

test('the check of a path creates nothing', () => {
  checkWritable(join(folder, 'new/report'));
  expect(fs.readdirSync(folder)).toEqual([]);
});

test.each([
  ['.', 'is a folder'],
  ['new/', 'is a folder'],
  ['file/x', 'cannot be written: ENOTDIR'],
  ['cycle', 'cannot be written: ELOOP'],
  ['x'.repeat(256), 'cannot be written: ENAMETOOLONG'],
])('the check rejects path %#', (name, why) => {
  fs.writeFileSync(file, '');
  fs.symlinkSync('cycle', join(folder, 'cycle'));
  expect(() => checkWritable(`${folder}/${name}`)).toThrow(`${name}: ${why}`);
});
