import { expect, test } from 'vitest';
import { operationPhrase, resultText } from './operations.ts';

test('the result of a transaction says when its values have been overwritten', () => {
  const output = { values: [100, 100] };
  const transfer = {
    op: 'transfer',
    steps: [
      { key: 'k0', add: -1 },
      { key: 'k1', add: 1 },
    ],
  };
  const audit = { op: 'audit', steps: [{ key: 'k0' }, { key: 'k1' }] };
  expect(resultText({ input: transfer, output })).toBe('old values 100, 100');
  expect(resultText({ input: audit, output })).toBe('100, 100');
  expect(resultText({ input: transfer })).toBe('');
});

test('an input without a name is called an operation', () => {
  expect(operationPhrase({ seq: 0, value: 'a' })).toBe('an operation (seq=0, a)');
  expect(operationPhrase({ op: 'get', key: 'k0' })).toBe('get(k0)');
});
