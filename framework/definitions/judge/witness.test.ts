import { expect, test } from 'vitest';
import type { HistoryLine } from '../define/history.ts';
import { bankModel, type Step } from '../../authoring/workload/transactions.ts';
import type { FinishedRun } from '../define/check.ts';
import { witnessed, type Witnessed } from './witness.ts';

/** Builds a transaction with its own client and the given call and return times. */
function line(
  client: string,
  steps: readonly Step[],
  values: readonly number[],
  [invoked, completed]: readonly [number, number],
): HistoryLine {
  const input = { op: 'transfer', steps };
  return { client, input, output: { values }, status: 'ok', invoked, completed } as HistoryLine;
}

const add = line('a', [{ key: 'k', add: 1 }], [100], [1, 5]);
const read = line('b', [{ key: 'k' }], [101], [3, 8]);
const later = line('c', [{ key: 'k' }], [101], [9, 10]);

test.each<[string, HistoryLine[], string, string | undefined]>([
  ['an order that explains all results', [add, read, later], 'abc', undefined],
  ['a read too early', [add, read], 'ba', 'b: transfer(k) -> 101, but by then'],
  [
    'an order that contradicts real time',
    [add, later, read],
    'acb',
    'b: transfer(k) -> 101 ended before',
  ],
  ['no position for a completed operation', [add, read], 'a', 'answered, but never carried out: b'],
  ['two positions for one operation', [add, read], 'aba', 'carried out twice: a'],
  ['an operation that no client sent', [add], 'ax', 'x never asked for its 0th'],
])('the servers report %s', (_, history, order, expected) => {
  const check = witnessed(bankModel, (clients: string): Witnessed[] =>
    Array.from(clients, (client, at) => ({ client, number: 0, at })),
  );

  const finding = check.judge({ history } as unknown as FinishedRun, order);

  if (expected === undefined) expect(finding).toBeUndefined();
  else
    expect(finding).toMatchObject({
      kind: expect.stringContaining(expected) as string,
      message: expect.stringContaining('the servers') as string,
    });
});

test('the check is skipped with a note if the servers report no order', () => {
  const check = witnessed(bankModel, () => undefined);

  expect(check.judge({ history: [add] } as unknown as FinishedRun, {})).toBeUndefined();
  expect(check.unchecked!({})).toBe(
    'the order that the servers report explains every result (its events were not reported)',
  );
});
