/** The bank workload, extended with single writes and deletes. */
import {
  accounts,
  bankWorkload,
  type ClientLoad,
  FIRST_BALANCE,
  type Intent,
  type Transact,
  type Workload,
} from '../../framework/authoring/index.ts';
import type { Random } from '../../sim/index.ts';
import { historyChecks } from './checks.ts';
import { STALLED_MS } from './contract.ts';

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
  checks: historyChecks,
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
