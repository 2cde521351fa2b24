import { expect, test } from 'vitest';
import type { HistoryLine } from '../../definitions/define/history.ts';
import type { FinishedRun } from '../../definitions/define/check.ts';
import { finalValueProblem, satisfiesLevel } from './causal-history.ts';

type Call = readonly [client: string, input: object, output: object];

const write = (client: string, key: string, value: string): Call => [
  client,
  { op: 'write', key, value },
  {},
];
const read = (client: string, key: string, value: string): Call => [
  client,
  { op: 'read', key },
  { value },
];

/** Returns a history in which the calls happen one after the other. */
function historyOf(...calls: Call[]): HistoryLine[] {
  return calls.map(([client, input, output], id) => {
    return {
      id,
      client,
      input,
      output,
      status: 'ok',
      invoked: 2 * id,
      completed: 2 * id + 1,
      invokedUs: id,
    };
  });
}

test.each([
  [['old', null], undefined],
  [['new', null], undefined],
  [['new', 'photo'], undefined],
  [['old', 'photo'], 'violation'],
  [[null, 'photo'], 'violation'],
])('the snapshot %j has the verdict %s', (values, verdict) => {
  const history = historyOf(
    write('a', 'acl', 'old'),
    write('a', 'acl', 'new'),
    write('a', 'album', 'photo'),
    ['b', { op: 'snapshot', keys: ['acl', 'album'] }, { values }],
  );
  const run = { history, plan: { params: {} } } as unknown as FinishedRun;

  expect(satisfiesLevel(() => 'causal+').judge(run, undefined)?.verdict).toBe(verdict);
});

test('a final value must be written, and not replaced by a client that has seen it', () => {
  const history = historyOf(
    write('a', 'k', '1'),
    read('b', 'k', '1'),
    write('b', 'k', '2'),
    write('c', 'k', '3'),
  );

  expect(finalValueProblem(history, 'k', '2')).toBeUndefined();
  expect(finalValueProblem(history, 'k', '3')).toBeUndefined();
  expect(finalValueProblem(history, 'k', '1')).toContain('b overwrote it with "2"');
  expect(finalValueProblem(history, 'k', null)).toContain('a overwrote it with "1"');
  expect(finalValueProblem(history, 'k', '4')).toContain('no client wrote');
});
