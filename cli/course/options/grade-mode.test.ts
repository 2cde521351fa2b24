import { expect, test } from 'vitest';
import { chooseMode } from './grade-mode.ts';

test.each([
  [{}, true, 'quick'],
  [{}, false, 'scored'],
  [{ onlyFailed: true }, false, 'scored'],
  [{ count: '1' }, true, 'scored'],
  [{ json: true }, true, 'scored'],
  [{ json: true, quick: true }, true, 'quick'],
  [{ json: true, onlyFailed: true }, true, 'quick'],
])('the options %j, for one Go solution: %s, give a %s grade', (options, isGo, mode) => {
  expect(chooseMode(options, isGo)).toBe(mode);
});

test('a quick grade cannot have seeds or another language', () => {
  expect(() => chooseMode({ quick: true, count: '2' }, true)).toThrow('--quick cannot be');
  expect(() => chooseMode({ quick: true }, false)).toThrow('--quick needs one Go');
});
