import { statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeFolder } from './node-make-folder.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const root = scratchFolder('faultlab-folder-');

test('a folder is created with its parents, and creating it again is harmless', () => {
  const folder = join(root, 'a', 'b', 'c');
  makeFolder(folder);
  makeFolder(folder);

  expect(statSync(folder).isDirectory()).toBe(true);
});

test('a file or dangling link in the path is an error', () => {
  const file = join(root, 'file');
  writeFileSync(file, '');
  symlinkSync(join(root, 'nowhere', 'at', 'all'), join(root, 'link'));

  expect(() => makeFolder(file)).toThrow(/EEXIST/);
  expect(() => makeFolder(join(file, 'below'))).toThrow(/EEXIST/);
  expect(() => makeFolder(join(root, 'link'))).toThrow(/EEXIST/);
});

test.skipIf(statSync('/proc', { throwIfNoEntry: false }) === undefined)(
  'a folder that rejects mkdir is an error, not an infinite loop',
  () => expect(() => makeFolder('/proc/x/y')).toThrow(/ENOENT/),
);
