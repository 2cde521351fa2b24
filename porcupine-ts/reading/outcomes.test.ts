import { expect, test } from 'vitest';
import { reportsAbsence } from './outcomes.ts';

test.each([
  ['leader not found', { code: 'NOT_FOUND' }, false],
  ['no leader', { status: 404 }, false],
  ['the server replied with status 404', { status: 404 }, true],
  ['no such entry', { code: 'NOT_FOUND' }, true],
])('the error "%s" with %o says that the key is absent: %s', (message, fields, isAbsent) => {
  expect(reportsAbsence(Object.assign(new Error(message), fields), 'k')).toBe(isAbsent);
});
