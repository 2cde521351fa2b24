import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';
import { bankModel } from '../../framework/authoring/workload/transactions.ts';
import type { FinishedRun } from '../../framework/definitions/define/check.ts';
import { linearizable } from '../../framework/definitions/judge/linearizable.ts';
import { provesLinearizable } from './proposed-order.ts';

const operation = fc.record({
  isRead: fc.boolean(),
  value: fc.constantFrom(100, 101, null),
  status: fc.constantFrom('ok', 'ok', 'ok', 'pending', 'failed'),
  start: fc.nat(4),
  length: fc.nat(2),
});

const histories = fc.array(operation, { minLength: 2, maxLength: 4 }).map((operations) =>
  operations.map(({ isRead, value, status, start, length }, id): HistoryLine => {
    const input = { op: 'write', steps: [{ key: 'k', ...(!isRead && { add: 1 }) }] };
    const invoked = 10 * start + id;
    const result = { completed: invoked + 10 * length + 5, output: { values: [value] } };
    const call = { id, client: `c${id}`, input, status, invoked, invokedUs: invoked };
    return status === 'ok' ? { ...call, ...result } : call;
  }),
);

/** Returns every order of every subset. */
function ordersOf(ids: readonly number[]): number[][] {
  const startingWith = (id: number): number[][] =>
    ordersOf(ids.filter((other) => other !== id)).map((rest) => [id, ...rest]);
  return [[], ...ids.flatMap(startingWith)];
}

test('no order proves an illegal history, and an order of writes proves a legal one', async () => {
  const verdicts = (await fc.sample(histories, { seed: 1, numRuns: 300 })).map((history) => {
    const finding = linearizable(bankModel).judge({ history } as unknown as FinishedRun, {});
    const isLegal = finding === undefined;
    const writes = history.filter(
      ({ input }) => !bankModel.isReadOnly!(input as never, { values: [] }),
    );
    const orders = ordersOf((isLegal ? writes : history).map(({ id }) => id));

    expect(orders.some((order) => provesLinearizable(bankModel, history, order))).toBe(isLegal);
    return isLegal;
  });

  expect(new Set(verdicts).size).toBe(2);
});
