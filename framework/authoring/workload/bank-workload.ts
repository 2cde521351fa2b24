import { z } from 'zod';
import type { Hint } from '../../pack/pack.ts';
import { settableMs } from '../../definitions/define/phases.ts';
import type { ClientPlan, Intent } from '../../definitions/define/plan.ts';
import type { DrawStream } from '../../definitions/define/scenario.ts';
import { drawClients } from '../../definitions/define/clients.ts';
import { workFields } from './keyed.ts';
import {
  accounts,
  addTransactionClient,
  auditAtEnd,
  drawTransactions,
  MAX_STEPS,
  type Transact,
  transactionsAreSerializable,
} from './transactions.ts';
import {
  type ClientLoad,
  type ClientNeeds,
  loadOfClient,
  loadOfReader,
  type Workload,
} from './workload.ts';

const serializabilityHint: Hint = {
  checks: [transactionsAreSerializable.name],
  guarantee: 'each transaction appears to take effect atomically between its call and its return',
  source: 'Papadimitriou, "The serializability of concurrent database updates", 1979',
  tests: [],
  questions: [
    'Can another transaction change an account after this one has read it, but before it commits?',
    'Which locks, versions or decisions does a server forget when it restarts?',
    'What happens to a transaction that a client sends again because the reply was lost?',
  ],
};

/**
 * Returns a workload whose clients transfer money between accounts and audit them. Its history must
 * be strictly serializable.
 */
export function bankWorkload(): Workload<ClientLoad, Transact> {
  return {
    params: {
      clients: workFields.clients,
      keys: z.int().min(2).max(MAX_STEPS).default(5).describe('number of accounts'),
      operations: z.int().min(1).default(25).describe('number of transactions per client'),
      thinkMs: settableMs(0, 40, 'longest pause between two transactions'),
    },
    checks: [transactionsAreSerializable],
    hints: [serializabilityHint],
    drawClients: drawBankClients,
    inputs: ({ keys }) => ({ names: accounts(keys), legal: /./s }),
    repeat: withSameAmounts,
    addClient: addTransactionClient,
    audit: (t, connect) => auditAtEnd(t, t.params.keys, connect),
    minimumActivity: ({ clients, operations }) => ({ operations: clients * operations }),
  };
}

/** Moves the same amount in each step, so that transactions and balances recur. */
function withSameAmounts(intent: Intent): Intent {
  const steps = (intent['steps'] as { key: string; add?: number }[]).map((step) =>
    step.add === undefined ? step : { ...step, add: 10 * Math.sign(step.add) },
  );
  return { ...intent, steps };
}

/** Draws the clients of {@link bankWorkload}. A scenario can call this with a load of its own. */
export function drawBankClients(
  stream: DrawStream,
  load: ClientLoad,
  needs: ClientNeeds = {},
): ClientPlan[] {
  return drawClients(stream, load.clients, (random, i) => {
    if (i > 0 || needs.hasReader !== true) {
      return drawTransactions(random, loadOfClient(load, i, needs));
    }
    const keys = accounts(load.keys);
    return drawTransactions(random, loadOfReader(load, needs)).map((intent) => ({
      ...intent,
      op: 'read',
      steps: [{ key: random.pick(keys) }],
    }));
  });
}

/** Returns a transaction that moves one unit of money. Add `thinkMs` to use it in a plan. */
export function transfer(
  from: string,
  to: string,
): { op: 'transfer'; steps: { key: string; add: number }[] } {
  const steps = [
    { key: from, add: -1 },
    { key: to, add: 1 },
  ];
  return { op: 'transfer', steps };
}
