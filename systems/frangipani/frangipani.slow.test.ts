import { expect, test } from 'vitest';
import type { Env } from '../../sim/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import type { Block, Mount } from './contract.ts';
import { writeSharing } from './figure.ts';
import { fsck } from './fsck.ts';
import { FileServer } from './server.ts';
import { frangipani } from './system.ts';
import { lazy } from './testing/lazy.ts';
import * as oneBlock from './testing/one-block.ts';

testSystem(frangipani);
testFake(frangipani, 'frangipani/cached', lazy);
testFake(frangipani, 'frangipani/inodes', oneBlock);

test('one writer reaches 15 MB/s, and six that share a file are no faster than two', async () => {
  const rateOf = async (writers: number): Promise<number> =>
    (await runScenario(writeSharing, 1, { params: { writers } })).result.activity['MB/s']!;
  const [one, two, six] = [await rateOf(1), await rateOf(2), await rateOf(6)];

  expect(one).toBeCloseTo(15, 0);
  expect(two).toBeGreaterThan(1);
  expect(two).toBeLessThan(one / 5);
  expect(six / two).toBeLessThan(1.05);
});

test.each(['', 'f', '/a//b', '/a/', '/..', '/', '/a b'])(
  'the path "%s" is rejected before any lock is taken',
  async (path) => {
    const server = new FileServer({} as Env, {} as Mount);

    expect(await server.execute({ op: 'create', path })).toEqual({ error: 'EINVAL' });
    expect(await server.execute({ op: 'rename', path: '/a', to: path })).toEqual({
      error: 'EINVAL',
    });
  },
);

test('fsck names dangling entries, double names and lost inodes', () => {
  const file: Block = { version: 1, content: { type: 'file', writes: 0 } };
  const root: Block = { version: 1, content: { type: 'directory', entries: { a: 1, b: 1, c: 2 } } };

  expect(fsck(new Map([['i0', root]]), [{ sequence: 1, changes: { i1: file, i3: file } }])).toEqual(
    [
      'inode 1 has two names, /a and /b',
      '/c refers to the free inode 2',
      'inode 3 is in no directory',
    ],
  );
});
