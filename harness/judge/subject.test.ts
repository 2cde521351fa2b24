import { expect, test } from 'vitest';
import { subjectEntries, subjectOfRecords } from './subject.ts';

const nodes = new Set(['shop', 's1']);

test('a named subject does not depend on the message', () => {
  const failure = { subject: { index: 7, node: ['s0', 's2'] }, reason: 's1 lost "x" in term 3' };

  expect(subjectEntries(failure, nodes)).toEqual([
    ['index', 7],
    ['node', 's0'],
    ['node', 's2'],
  ]);
});

test('without a subject, the nodes and identifiers of the message are used', () => {
  const reason = 'shop lost ann-14 in /orders: {"op":"put","key":"a\\nb","version":2}';

  expect(subjectEntries({ reason }, nodes)).toEqual([
    ['node', 'shop'],
    ['value', 'ann-14'],
    ['value', '/orders'],
    ['value', 'a\nb'],
    ['version', 2],
  ]);
});

test('records give their data once, without tags and long values', () => {
  const put = { op: 'put', key: 'k', value: 'a' };
  const get = { err: 'OK', key: 'k', value: ['b', 'c'.repeat(1000)], version: 3 };

  expect(subjectOfRecords([put, get, undefined])).toEqual({
    key: 'k',
    value: ['a', 'b'],
    version: 3,
  });
});

test("a record's getters and bytes are not read", () => {
  const event = {
    id: 4,
    bytes: new Uint8Array(3),
    get state(): never {
      throw new Error('read');
    },
  };

  expect(subjectOfRecords([event])).toEqual({ id: 4 });
});
