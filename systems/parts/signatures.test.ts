import { expect, test } from 'vitest';
import { Signatures, type Signed } from './signatures.ts';

const keys = new Signatures();
const vote = keys.signer('alice')('vote', { n: 1 });

test('a signature is valid only for its type, its signer and its content', () => {
  expect(keys.verify('vote', vote)).toBe(true);
  expect(keys.verify('reply', vote)).toBe(false);
  expect(keys.verify('vote', { ...vote, by: 'bob' })).toBe(false);
  expect(keys.verify('vote', { ...vote, content: { n: 2 } })).toBe(false);
});

test.each([
  { holder: 'alice', change: { content: { n: 2 } }, isValid: true },
  { holder: 'bob', change: { content: { n: 2 } }, isValid: false },
  { holder: 'bob', change: { by: 'bob' }, isValid: true },
  { holder: 'alice', change: { by: 'bob' }, isValid: false },
  { holder: 'alice', change: { signature: 99 }, isValid: false },
])('with the key of $holder, the change $change is valid: $isValid', (row) => {
  const resigned = keys.resigner([row.holder])({ ...vote, ...row.change }, vote);

  expect(resigned).toMatchObject(row.change);
  expect(keys.verify('vote', resigned as Signed<unknown>)).toBe(row.isValid);
});
