import { expect, test } from 'vitest';
import { nodeHost } from '../harness/run/node-host.ts';
import { World } from '../sim/index.ts';
import { Files, type Special } from './files.ts';

const WRITE = 1;
const CREATE = 64;
const APPEND = 1024;

/** Use the files of a program on a node that has a disk. */
async function onNode(use: (files: Files) => Promise<void> | void, special?: Partial<Special>) {
  const world = new World('1', { host: nodeHost() });
  let disk: ReadonlyMap<string, { readonly content: unknown }> | undefined;
  world.addNode('w0', async (env) => {
    const publish: Special['publish'] = async (content, to) => env.disk.save(to, content);
    await use(new Files(env.disk, { input: () => undefined, publish, ...special }));
    disk = world.disk('w0').files;
  });
  await world.run({ untilMs: 10 });
  expect(world.failure).toBeUndefined();
  return new Map([...disk!].map(([name, { content }]) => [name, content]));
}

function write(files: Files, fd: unknown, text: string): void {
  const bytes = Buffer.from(text);
  expect(files.call('write', [fd, bytes, 0, bytes.length, null])).toBe(bytes.length);
}

function read(files: Files, fd: unknown): string {
  const bytes = Buffer.alloc(100);
  return bytes.toString('utf8', 0, files.call('read', [fd, bytes, 0, 100, null]) as number);
}

test('what is written in parts is on the disk after the event, under its last name', async () => {
  const disk = await onNode(async (files) => {
    const fd = files.call('open', ['/mr-tmp', WRITE | CREATE, 0o644]);
    write(files, fd, 'a 1\n');
    write(files, fd, 'b 2\n');
    await files.call('rename', ['./mr-tmp', 'mr-out-0']);
    write(files, fd, 'c 3\n');
    files.flush();
  });
  expect(disk).toEqual(new Map([['mr-out-0', 'a 1\nb 2\nc 3\n']]));
});

test('files that are written together are all there, and get their names one by one', async () => {
  const disk = await onNode(async (files) => {
    for (const name of ['a', 'b']) write(files, files.call('open', [name, WRITE | CREATE]), name);
    expect(files.call('readdir', ['.'])).toEqual(['a', 'b']);
    await files.call('rename', ['a', 'mr-0-0']);
    await files.call('rename', ['b', 'mr-0-1']);
    await files.call('rename', ['mr-0-1', './mr-0-1']);
    files.flush();
  });
  expect(Object.fromEntries(disk)).toEqual({ 'mr-0-0': 'a', 'mr-0-1': 'b' });
});

test('a file is read on from where the last read ended, and appended to at its end', async () => {
  await onNode((files) => {
    const fd = files.call('open', ['log', WRITE | CREATE, 0o644]);
    write(files, fd, 'one ');
    write(files, files.call('open', ['log', WRITE | APPEND, 0]), 'two');
    const reading = files.call('open', ['log', 0, 0]);
    expect([read(files, reading), read(files, reading)]).toEqual(['one two', '']);
    expect(files.call('fstat', [fd])).toMatchObject({ size: 7 });
  });
});

test('input is there without being on the disk; what is nowhere is missing', async () => {
  const input: Special['input'] = (name) =>
    name === 'pg.txt' ? Promise.resolve('words') : undefined;
  const disk = await onNode(
    async (files) => {
      expect(read(files, await files.call('open', ['pg.txt', 0, 0]))).toBe('words');
      for (const call of ['open', 'stat', 'unlink', 'rename']) {
        // At once: a promise that fails is taken for a failure of the node.
        expect(() => files.call(call, ['none', 'other'])).toThrow(
          expect.objectContaining({ code: 'ENOENT' }),
        );
      }
    },
    { input },
  );
  expect(disk.size).toBe(0);
});
