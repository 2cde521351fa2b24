import { expect, test } from 'vitest';
import type { HistoryLine } from '../define/history.ts';
import { countMentions, impliedSubject, partsOfSubject, subjectOfRecords } from './subject.ts';

test('a check without a subject is about its operation, its node, or the stuck operations', () => {
  const lines = [
    { client: 'c0', status: 'pending', input: { key: 'given up' }, invokedUs: 0 },
    { client: 'c1', status: 'pending', input: { key: 'stuck' }, invokedUs: 0 },
    { client: 'c0', status: 'ok', input: { key: 'x' }, completedUs: 5e6, event: 9 },
    { client: 'c2', status: 'pending', input: { key: 'young' }, invokedUs: 5e6 },
  ] as unknown as HistoryLine[];

  expect(impliedSubject('safety', lines, 5e6, undefined)).toEqual({
    client: 'c0',
    event: 9,
    key: 'x',
  });
  expect(impliedSubject('safety', lines, 5e6, 's0')).toEqual({ node: 's0' });
  expect(impliedSubject('liveness', lines, 5e6, 's0')).toEqual({ client: ['c1'], key: 'stuck' });
  expect(impliedSubject('performance', lines, 5e6, 's0')).toBeUndefined();
});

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
