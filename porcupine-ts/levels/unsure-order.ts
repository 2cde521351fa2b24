import { swapAmbiguity } from '../check-client-order.ts';
import { tiesOf } from '../history/client-ties.ts';
import type { SessionOperation } from '../order/client-edges.ts';
import { type LevelResult, withoutLevels } from './level-result.ts';

/**
 * Checks levels that depend on each client's order. If two calls of a client have the same time,
 * only the order of the list separates them. A level that depends on it is unknown.
 */
export function withSureOrder<T extends SessionOperation, R extends LevelResult>(
  history: readonly T[],
  requested: string,
  check: (history: readonly T[]) => R,
): R {
  const listed = check(history);
  if (listed.anomalies.length === 0) return listed;
  const ties = tiesOf(history).filter(
    ([first, second]) => first.call === second.call || first.clientId === undefined,
  );
  if (ties.length === 0) return listed;
  const unsure = new Set(ties.map(([{ clientId }]) => clientId));
  const sure = check(history.map((one) => ({ ...one, isOrderUnsure: unsure.has(one.clientId) })));
  const involved = listed.anomalies.flatMap(({ operations }) => operations.map((i) => history[i]));
  const [, second] = ties.find((tie) => tie.some((one) => involved.includes(one as T))) ?? ties[0]!;
  const cause = { reason: 'ambiguous', ambiguity: swapAmbiguity(history, second) } as const;
  return withoutLevels(sure, requested, (level) => listed.verdicts[level] === 'illegal', cause);
}
