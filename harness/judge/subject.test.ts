import { expect, test } from 'vitest';
import { countMentions, partsOfSubject, subjectOfRecords } from './subject.ts';

test('nodes, fields and events are set apart from the data of a subject', () => {
  const subject = { index: 7, node: 's0', client: ['c1'], field: 'log', event: [3, 9], key: 'x' };

  expect(partsOfSubject(subject, new Set(['s0', 'c1']))).toEqual({
    nodes: ['s0', 'c1'],
    fields: ['log'],
    events: [3, 9],
    data: [
      ['index', 7],
      ['key', 'x'],
    ],
  });
});

test('a value is not found inside a longer word', () => {
  expect(countMentions('c1-7 c1-70 ac1-7 "c1-7"', 'c1-7')).toBe(2);
  expect(countMentions('[a][a]', '[a]')).toBe(2);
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
