/** Parts of the views and lessons of systems whose clients transfer money between accounts. */
import type { Panel } from '../../pack/panels.ts';
import type { Move } from '../../pack/moves.ts';
import { transfer } from './bank-workload.ts';
import { requestsPanel } from './latest-requests.ts';
import { isRead, type Step, type Transaction, type TransactionAnswer } from './transactions.ts';

/** Returns a move that starts a new client, which moves one unit of money between two accounts. */
export function transferRequest(atMs: number, from: string = 'k0', to: string = 'k1'): Move {
  return { do: 'request', intent: { ...transfer(from, to), thinkMs: 0 }, atMs };
}

/** Returns a move that starts a new client, which reads accounts in one transaction. */
export function balanceRequest(atMs: number, ...keys: string[]): Move {
  const steps = keys.map((key) => ({ key }));
  const op = keys.length === 1 ? 'read' : 'audit';
  return { do: 'request', intent: { op, steps, thinkMs: 0 }, atMs };
}

/** Describes a transaction, such as `move $1 from k0 to k1`. */
function describeSteps(steps: readonly Step[]): string {
  const keys = steps.map(({ key }) => key);
  if (steps.every(isRead)) return `read ${keys.join(', ')}`;
  const [taken = 0, given] = steps.map(({ add }) => add);
  const isTransfer = steps.length === 2 && taken < 0 && given === -taken;
  return isTransfer ? `move $${given} from ${keys[0]} to ${keys[1]}` : `update ${keys.join(', ')}`;
}

/** Returns a panel with each client's latest transaction, and the balances that a read returned. */
export function bankRequestsPanel<F>(): Panel<F> {
  return requestsPanel<F, Partial<Transaction>, TransactionAnswer>({
    request: ({ steps }) => steps && describeSteps(steps),
    reply: ({ steps }, { values }) =>
      steps!.every(isRead) ? values.map((value) => `$${value}`).join(', ') : 'done',
  });
}
