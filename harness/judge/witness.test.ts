import { expect, test } from 'vitest';
import type { HistoryLine } from '../define/history.ts';
import { bankModel, type Step } from '../workload/transactions.ts';
import type { FinishedRun } from './check.ts';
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
  ['an order that explains all answers', [add, read, later], 'abc', undefined],
  ['one in which a read comes too early', [add, read], 'ba', 'b: transfer(k) -> 101, but by then'],
  ['one against real time', [add, later, read], 'acb', 'b: transfer(k) -> 101 ended before'],
  ['an answer without a place', [add, read], 'a', 'answered, but never carried out: b'],
  ['two places', [add, read], 'aba', 'carried out twice: a'],
  ['a place for what nobody asked', [add], 'ax', 'x never asked for its 0th'],
])('the servers name %s', (_, history, order, expected) => {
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
