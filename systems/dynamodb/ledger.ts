import type { StateMachine } from '../../raft/index.ts';
import type { Env } from '../../sim/index.ts';
import { serveMachine } from '../parts/service.ts';
import type { Entry, LedgerRequest, Outcome } from './messages.ts';

/** The event that the ledger reports once a decision is durable, possibly more than once. */
export interface LedgerEvent {
  readonly type: 'decided';
  readonly id: string;
  readonly state: Outcome;
}

/** The name of the probe for a coordinator that resumes a transaction from the ledger. */
export const TAKEN_ON = 'a coordinator went on with what was open for long';

/**
 * The ledger (§3.3), which stores every write transaction and its progress. It is not a
 * `JsonMachine`, because serializing all entries after each request would dominate a run's time.
 */
export class Ledger implements StateMachine {
  private readonly entries = new Map<string, Entry>();
  /** The JSON of each entry, so that a snapshot serializes only what has changed. */
  private readonly texts = new Map<string, string>();

  /** Executes a request. If several coordinators decide on a transaction, the first one wins. */
  doOp(request: LedgerRequest): Entry | readonly Entry[] | null {
    const { entries } = this;
    if (request.op === 'open') {
      return this.open.filter(({ ts }) => ts < request.before);
    }
    if (request.op === 'begin') {
      const { transaction } = request;
      const { id } = transaction;
      return (
        entries.get(id) ?? this.put({ ...transaction, state: 'PREPARING', isCompleted: false })
      );
    }
    const entry = entries.get(request.id);
    if (entry === undefined) return null;
    if (request.op === 'complete') return this.put({ ...entry, isCompleted: true });
    if (request.op === 'look' || entry.state !== 'PREPARING') return entry;
    const { state, refusal } = request;
    return this.put({ ...entry, state, refusal });
  }

  /** The transactions whose decision some partition may not have received. */
  get open(): Entry[] {
    return [...this.entries.values()].filter(({ isCompleted }) => !isCompleted);
  }

  get decided(): Entry[] {
    return [...this.entries.values()].filter(({ state }) => state !== 'PREPARING');
  }

  private put(entry: Entry): Entry {
    this.entries.set(entry.id, entry);
    this.texts.set(entry.id, JSON.stringify(entry));
    return entry;
  }

  snapshot(): string {
    return `[${[...this.texts.values()].join(',')}]`;
  }

  restore(snapshot: string): void {
    this.entries.clear();
    this.texts.clear();
    for (const entry of JSON.parse(snapshot) as Entry[]) this.put(entry);
  }
}

/** Serves the ledger under the RPC method `ask`. */
export function serveLedger(
  env: Env,
  nodes: readonly string[],
  ledger: Ledger,
  report: (event: LedgerEvent) => void,
): void {
  const reportDecision = ({ id, state }: Entry): void => {
    if (state === 'PREPARING') return;
    env.show({ transaction: id, state });
    report({ type: 'decided', id, state });
  };
  serveMachine(env, nodes, ledger, (request, reply) => {
    const { op } = request as LedgerRequest;
    if (op === 'decide' && reply !== null) reportDecision(reply as Entry);
    if (op === 'open' && (reply as Entry[]).length > 0) env.probe(TAKEN_ON);
  });
  // The node may have crashed between saving a decision and reporting it.
  for (const entry of ledger.decided) reportDecision(entry);
}
