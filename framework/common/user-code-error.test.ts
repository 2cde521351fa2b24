import { expect, test } from 'vitest';
import {
  BuiltinError,
  CompileError,
  isBuiltinChange,
  isCompileError,
  UserCodeError,
} from './user-code-error.ts';

// A sweep ends at the first two errors, but only skips a test that does not fit the user's code.
test.each([
  ['a compile error', new CompileError('src', 'a syntax error'), [true, false]],
  ['a changed builtin', new BuiltinError('Array.prototype.push', 'changed'), [false, true]],
  ['another error', new UserCodeError('an export is missing'), [false, false]],
  ['a thrown string', 'oops', [false, false]],
])('%s is told apart from the other errors', (_, error, expected) => {
  expect([isCompileError(error), isBuiltinChange(error)]).toEqual(expected);
});
