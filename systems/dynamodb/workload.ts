/** The bank workload, extended with single writes and deletes. */
import {
  accounts,
  accountsAreLinearizable,
  bankWorkload,
  type ClientLoad,
  FIRST_BALANCE,
  type HistoryLine,
  type Intent,
  judgedOn,
  type Transact,
  type Transaction,
  transactionsAreSerializable,
  type Workload,
} from '../../framework/harness/index.ts';
import type { Random } from '../../sim/index.ts';
import { isGet } from './cluster.ts';
import { STALLED_MS } from './contract.ts';

/**
 * Returns an empty list if the history line is a single get, and otherwise the line itself. Single
 * gets are linearizable per item, but their serial order with transactions need not respect real
 * time.
 */
export function withoutGets(line: HistoryLine): HistoryLine[] {
  return isGet((line.input as Transaction).steps) ? [] : [line];
}

/**
 * Returns the steps of a random blind write. A step that sets an account to the default value,
 * `FIRST_BALANCE`, deletes the item.
 */
function drawWrite(random: Random, keys: readonly string[]): Intent['steps'] {
  const [first = '', second = ''] = random.shuffle(keys);
  const add = random.between(1, 99);
  return random.pick([
    [{ key: first, add }],
    [{ key: first, set: add }],
    [{ key: first, set: FIRST_BALANCE }],
    [
      { key: first, set: FIRST_BALANCE },
      { key: second, add },
    ],
  ]);
}

const bank = bankWorkload();

export const tableWorkload: Workload<ClientLoad, Transact> = {
  ...bank,
  checks: [judgedOn(transactionsAreSerializable, withoutGets), accountsAreLinearizable],
  drawClients: (stream, params, needs) =>
    bank.drawClients(stream, params, needs).map((client, i) => {
      if (i === 0 && needs?.hasReader === true) return client;
      const random = stream(`writes/${client.id}`);
      const intents = client.intents.map((intent) =>
        random.chance(1, 3)
          ? { ...intent, op: 'write', steps: drawWrite(random, accounts(params.keys)) }
          : intent,
      );
      return { ...client, intents };
    }),
  async audit(t, connect) {
    // A late duplicate of a prepare may still reserve an item after the clients have finished. Wait
    // before the final audit, whose read then triggers the recovery of that transaction.
    await t.sleep(STALLED_MS);
    await bank.audit(t, connect);
  },
};
