import { expect, test } from 'vitest';
import type { Env } from '../../../sim/index.ts';
import { OPEN_FLAGS } from './file-call.ts';
import { FileSystem } from './file-system.ts';
import { ProcessFiles } from './process-files.ts';

const { O_WRONLY, O_CREAT, O_APPEND, O_TRUNC, O_EXCL } = OPEN_FLAGS;
const CREATE = O_WRONLY | O_CREAT | O_TRUNC;

/** Returns two processes on one file system, and the disk that they flush to. */
function machine(): { a: ProcessFiles; b: ProcessFiles; saved: Map<string, unknown> } {
  const saved = new Map<string, unknown>();
  const disk = {
    save: (name: string, content: unknown) => void saved.set(name, content),
    remove: (name: string) => void saved.delete(name),
    exists: (name: string) => saved.has(name),
  } as unknown as Env['disk'];
  const fileSystem = new FileSystem('/labs');
  const inputs = new Map([['../pg.txt', () => Promise.resolve('words')]]);
  const start = (): ProcessFiles => new ProcessFiles({ disk }, fileSystem, { inputs });
  return { a: start(), b: start(), saved };
}

function write(files: ProcessFiles, fd: unknown, text: string): void {
  expect(files.call('write', [fd, Buffer.from(text), 0, text.length, null])).toBe(text.length);
}

function read(files: ProcessFiles, fd: unknown): string {
  const bytes = Buffer.alloc(100);
  return bytes.toString('utf8', 0, files.call('read', [fd, bytes, 0, 100, null]) as number);
}

test('a file is flushed under its last name, even if another process renames it', () => {
  const { a, b, saved } = machine();
  const fd = a.call('open', ['tmp', CREATE]);
  write(a, fd, 'a 1\n');
  a.flush();
  b.call('rename', ['./tmp', '/labs/mr-out-0']);
  write(a, fd, 'b 2\n');
  a.flush();
  expect(saved).toEqual(new Map([['mr-out-0', 'a 1\nb 2\n']]));
});

test('reads continue at their offset, and appends go to the end', () => {
  const { a, b } = machine();
  write(a, a.call('open', ['log', CREATE]), 'one ');
  write(b, b.call('open', ['log', O_WRONLY | O_APPEND]), 'two');
  const fd = a.call('open', ['log', 0]);
  expect([read(a, fd), read(a, fd)]).toEqual(['one two', '']);
  expect(a.call('fstat', [fd])).toMatchObject({ size: 7 });
});

test('a removed file stays readable through a descriptor and through a link', () => {
  const { a, b } = machine();
  write(a, a.call('open', ['old', CREATE]), 'text');
  const fd = a.call('open', ['old', 0]);
  b.call('link', ['old', 'new']);
  b.call('unlink', ['old']);
  expect([read(a, fd), read(b, b.call('open', ['new', 0]))]).toEqual(['text', 'text']);
  expect(a.call('readdir', ['.'])).toEqual(['new']);
});

test('input files are readable from any directory, and are not on the disk', async () => {
  const { a, saved } = machine();
  a.changeDirectory('..');
  expect(read(a, await a.call('open', ['pg.txt', 0]))).toBe('words');
  a.flush();
  expect(saved.size).toBe(0);
});

test.each<[string, string, (files: ProcessFiles) => unknown]>([
  ['creating in a missing folder', 'ENOENT', (a) => a.call('open', ['none/x', CREATE])],
  ['renaming a missing file', 'ENOENT', (a) => a.call('rename', ['none', 'x'])],
  ['exclusive creation', 'EEXIST', (a) => a.call('open', ['dir/file', CREATE | O_EXCL])],
  ['a second mkdir', 'EEXIST', (a) => a.call('mkdir', ['dir'])],
  ['removing a full folder', 'ENOTEMPTY', (a) => a.call('rmdir', ['dir'])],
  ['writing a read-only file', 'EBADF', (a) => write(a, a.call('open', ['dir/file', 0]), 'x')],
  ['reading a write-only file', 'EBADF', (a) => read(a, a.call('open', ['dir/file', O_WRONLY]))],
])('%s fails with %s', (_what, code, use) => {
  const { a } = machine();
  a.call('mkdir', ['dir']);
  a.call('open', ['dir/file', CREATE]);
  expect(() => use(a)).toThrow(expect.objectContaining({ code }));
});
