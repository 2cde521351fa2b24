import type { Env } from '../../sim/index.ts';
import { GrowingMachine } from '../parts/durable-machine.ts';
import { serveWithCheckQuorum, type ServiceReplica } from '../parts/service.ts';
import type { Entry, LedgerRequest, Outcome } from './messages.ts';

/**
 * Reports that the ledger has durably recorded the decision to commit or cancel a transaction. The
 * same decision may be reported more than once.
 */
export interface LedgerEvent {
  readonly type: 'decided';
  readonly id: string;
  readonly state: Outcome;
}

/**
 * The name of the probe that fires when a coordinator finds a stalled transaction in the ledger.
 */
export const TAKEN_ON = 'a coordinator went on with what was open for long';

/** The ledger (§3.5), which stores every write transaction and its progress. */
export class Ledger extends GrowingMachine<Entry> {
  private readonly entries = new Map<string, Entry>();

  /** Executes a request. Only the first decision to commit or cancel a transaction is recorded. */
  doOp(request: LedgerRequest): Entry | readonly Entry[] | null {
    const { entries } = this;
    if (request.op === 'open') {
      return this.open.filter(({ ts }) => ts < request.before);
    }
    if (request.op === 'begin') {
      // Store only the fields of the paper's ledger, so that it cannot serve as a database.
      const { id, ts, operations } = request.transaction;
      return (
        entries.get(id) ?? this.put({ id, ts, operations, state: 'PREPARING', isCompleted: false })
      );
    }
    const entry = entries.get(request.id);
    if (entry === undefined) return null;
    if (request.op === 'complete')
      return entry.isCompleted ? entry : this.put({ ...entry, isCompleted: true });
    if (request.op === 'look' || entry.state !== 'PREPARING') return entry;
    const { state, refusal } = request;
    return this.put({ ...entry, state, refusal });
  }

  /** The transactions that are not completed: some partition may not have the decision yet. */
  get open(): Entry[] {
    return [...this.entries.values()].filter(({ isCompleted }) => !isCompleted);
  }

  get decided(): Entry[] {
    return [...this.entries.values()].filter(({ state }) => state !== 'PREPARING');
  }

  private put(entry: Entry): Entry {
    this.change(entry);
    return entry;
  }

  apply(entry: Entry): void {
    this.entries.set(entry.id, entry);
  }

  snapshot(): string {
    return JSON.stringify([...this.entries.values()]);
  }

  restore(snapshot: string): void {
    this.entries.clear();
    for (const entry of JSON.parse(snapshot) as Entry[]) this.apply(entry);
  }
}

/** Serves the ledger under the RPC method `ask`. */
export function serveLedger(
  env: Env,
  nodes: readonly string[],
  ledger: Ledger,
  report: (event: LedgerEvent) => void,
): ServiceReplica {
  const reportDecision = ({ id, state }: Entry): void => {
    if (state === 'PREPARING') return;
    env.show({ transaction: id, state });
    report({ type: 'decided', id, state });
  };
  const onApplied = (request: unknown, reply: unknown): void => {
    const { op } = request as LedgerRequest;
    if (op === 'decide' && reply !== null) reportDecision(reply as Entry);
    if (op === 'open' && (reply as Entry[]).length > 0) env.probe(TAKEN_ON);
  };
  const replica = serveWithCheckQuorum(env, nodes, ledger, { onApplied });
  // After a restart, report all saved decisions again, because the node may have crashed between
  // saving a decision and reporting it.
  for (const entry of ledger.decided) reportDecision(entry);
  return replica;
}

const OUTCOMES: readonly unknown[] = ['COMMITTING', 'CANCELLING'] satisfies Outcome[];

/** Returns the rule that a request breaks if it would store anything but a decision. */
export function decisionProblem({
  op,
  state,
  refusal,
}: Readonly<Record<string, unknown>>): string | undefined {
  if (op === 'begin' || op === 'complete' || op === 'look' || op === 'open') return undefined;
  if (op !== 'decide') return `the ledger has no operation ${JSON.stringify(op)}`;
  if (!OUTCOMES.includes(state))
    return `a decision is COMMITTING or CANCELLING, not ${JSON.stringify(state)}`;
  return /^[a-z ]{0,40}$/i.test(String(refusal))
    ? undefined
    : `a refusal is a reason such as "conflict", not ${JSON.stringify(refusal)}`;
}
