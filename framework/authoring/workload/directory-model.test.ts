import { expect, test } from 'vitest';
import { ILLEGAL } from '../../../porcupine-ts/index.ts';
import { directoryModel, type DirectoryResult } from './directory-model.ts';

function allows(path: string, result: DirectoryResult): boolean {
  return directoryModel.step(directoryModel.init(), { op: 'create', path }, result) !== ILLEGAL;
}

test.each(['', 'f', '/', '/d/', '//f'])('the path "%s" must be rejected', (path) => {
  expect([allows(path, { error: 'EINVAL' }), allows(path, {})]).toEqual([true, false]);
});

test.each(['/..', '/a b'])('the path "%s" may be rejected', (path) => {
  expect([allows(path, { error: 'EINVAL' }), allows(path, {})]).toEqual([true, true]);
});

test('a crash may discard a write that equals an earlier one, even after it was read', () => {
  const tree = { '/': null, '/f': ['same', 'other', 'same'] };
  const read = { op: 'read', path: '/f' } as const;

  expect(directoryModel.step(tree, read, { value: 'same' })).toEqual(tree);
});

test('an ordinary path must not be rejected', () => {
  expect([allows('/f', { error: 'EINVAL' }), allows('/f', {})]).toEqual([false, true]);
});
