import { withWarnings } from '../check-result.ts';
import { tiesOf } from '../history/client-ties.ts';
import type { SessionOperation } from '../order/client-edges.ts';
import type { LevelResult } from './level-result.ts';

/**
 * Checks levels that depend on each client's order. If two calls of a client have the same time,
 * only the order of the list separates them. A violation that depends on it becomes a warning.
 */
export function withSureOrder<T extends SessionOperation, R extends LevelResult>(
  history: readonly T[],
  check: (history: readonly T[]) => R,
): R {
  const listed = check(history);
  if (listed.anomalies.length === 0) return listed;
  const unsure = new Set(
    tiesOf(history)
      .filter(([first, second]) => first.call === second.call || first.clientId === undefined)
      .map(([{ clientId }]) => clientId),
  );
  if (unsure.size === 0) return listed;
  const sure = check(history.map((one) => ({ ...one, isOrderUnsure: unsure.has(one.clientId) })));
  const doubt = listed.anomalies.find(({ level }) => sure.verdicts[level] !== 'illegal');
  if (doubt === undefined) return sure;
  return withWarnings(sure, [
    `the history is not ${doubt.level} if a client's operations with equal timestamps ran in ` +
      'the listed order. Record it with a finer clock',
  ]);
}
