/**
 * The checks of the clients' history. Blind writes make a search for a serial order exponential, so
 * each check first verifies the order that the nodes report, and searches only if that fails.
 */
import {
  accountsAreLinearizable,
  bankModel,
  byRequest,
  type Check,
  type Cluster,
  type HistoryLine,
  judgedOn,
  type Transaction,
  transactionsAreSerializable,
} from '../../framework/authoring/index.ts';
import { provesLinearizable } from './proposed-order.ts';
import { splitByAccount } from '../../framework/authoring/workload/transactions.ts';
import { isGet, type TableObserver } from './cluster.ts';

/**
 * Returns an empty list if the history line is a single get, and otherwise the line itself. Single
 * gets are linearizable per item, but their serial order with transactions need not respect real
 * time.
 */
export function withoutGets(line: HistoryLine): HistoryLine[] {
  return isGet((line.input as Transaction).steps) ? [] : [line];
}

function historiesOfItems(history: readonly HistoryLine[]): HistoryLine[][] {
  const lines = history.flatMap(splitByAccount);
  const keyOf = ({ input }: HistoryLine): string => (input as Transaction).steps[0]!.key;
  return [...new Set(lines.map(keyOf))].map((key) => lines.filter((line) => keyOf(line) === key));
}

/** @param partsOf returns the histories that `search` requires to be linearizable */
function withReportedOrder(
  search: Check,
  partsOf: (history: readonly HistoryLine[]) => HistoryLine[][],
): Check<Cluster<TableObserver>> {
  return {
    ...search,
    judge(run, cluster) {
      const lines = byRequest(run.history.flatMap(withoutGets));
      const order = (cluster.observer.witness() ?? []).flatMap(
        ({ client, number }) => lines.get(`${client} ${number}`)?.id ?? [],
      );
      const isProven = (part: HistoryLine[]): boolean => provesLinearizable(bankModel, part, order);
      return partsOf(run.history).every(isProven) ? undefined : search.judge(run, cluster);
    },
  };
}

export const historyChecks: readonly Check[] = [
  withReportedOrder(judgedOn(transactionsAreSerializable, withoutGets), (history) => [
    history.flatMap(withoutGets),
  ]),
  withReportedOrder(accountsAreLinearizable, historiesOfItems),
];
