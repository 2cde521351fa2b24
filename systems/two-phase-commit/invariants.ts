/** The checks on the events that workers and coordinators report. */
import {
  bankModel,
  type Check,
  type Cluster,
  type EventInvariant,
  type EventSource,
  type Tester,
  type TransactionState,
  witnessed,
  type Witnessed,
} from '../../harness/index.ts';
import type { Env } from '../../sim/index.ts';
import type { CommitEvent, CommitWorker, Outcome } from './contract.ts';

/** A prepared worker counts as blocked if it waits this many ms for the outcome. */
const BLOCKED_MS = 100;

/**
 * Observes the system for the checks. It uses only reported events and what the contract defines,
 * so it works with any implementation.
 */
export class CommitObserver {
  /** The first reported outcome of each transaction attempt, and the node that reported it. */
  readonly outcomes: Map<string, { readonly outcome: Outcome; readonly node: string }> = new Map();
  private readonly t: Pick<Tester<unknown, unknown>, 'world' | 'history'>;
  private readonly coordinators: readonly string[];
  /** The incarnation in which each coordinator node became a leader. Deleted when it steps down. */
  private readonly leaders = new Map<string, number>();
  private readonly workers = new Map<string, { incarnation: number; worker: CommitWorker }>();
  /**
   * The transaction attempts that have reached their lock points (hold all their locks), by `tid`.
   */
  private readonly lockPoints = new Map<string, Witnessed>();
  /** The time of each vote whose worker is waiting for the outcome, by worker and attempt. */
  private readonly votedAt = new Map<string, number>();
  private readonly blocked = new Set<string>();

  constructor(
    t: Pick<Tester<unknown, unknown>, 'world' | 'history'>,
    coordinators: readonly string[],
  ) {
    this.t = t;
    this.coordinators = coordinators;
  }

  addWorker({ id, incarnation }: Env, worker: CommitWorker): void {
    this.workers.set(id, { incarnation, worker });
  }

  onEvent(event: CommitEvent, { node, incarnation }: EventSource): void {
    if (event.type === 'locked') {
      const { tid, client, number } = event;
      if (this.lockPoints.has(tid)) return;
      this.lockPoints.set(tid, { client, number, at: this.lockPoints.size });
    } else if (event.type === 'prepared') {
      this.votedAt.set(`${node} ${event.tid}`, this.t.world.now());
    } else if (event.type === 'outcome') {
      const { tid, outcome } = event;
      if (!this.outcomes.has(tid)) this.outcomes.set(tid, { outcome, node });
      const votedAt = this.votedAt.get(`${node} ${tid}`) ?? Infinity;
      if (this.t.world.now() - votedAt >= BLOCKED_MS) this.blocked.add(tid);
      this.votedAt.delete(`${node} ${tid}`);
    } else if (event.isLeader) this.leaders.set(node, incarnation);
    else this.leaders.delete(node);
  }

  /** Returns the outcomes so far, and the keys that are locked at the workers that are up. */
  state(): TransactionState {
    const blocked = [...this.workers].flatMap(([id, { incarnation, worker }]) =>
      this.isUp(id, incarnation) ? worker.lockedKeys() : [],
    );
    const outcomes = [...this.outcomes.values()].map(({ outcome }) => outcome);
    return { outcomes, blocked: blocked.toSorted() };
  }

  /** Returns the coordinator nodes that do, or do not, believe that they lead their group. */
  coordinatorNodes(areLeaders: boolean): string[] {
    return this.coordinators.filter(
      (id) => this.isUp(id, this.leaders.get(id) ?? 0) === areLeaders,
    );
  }

  private isUp(node: string, incarnation: number): boolean {
    return this.t.world.machine(node).life?.incarnation === incarnation;
  }

  /** Returns the number of transaction attempts that blocked a prepared worker for `BLOCKED_MS`. */
  countBlocked(): number {
    return this.blocked.size;
  }

  /**
   * Returns the committed transactions in the order of their lock points, or undefined if the
   * events of a completed transaction are missing.
   *
   * The order of the commit points would be wrong for a worker that releases its read locks at
   * PREPARE, which is legal. A writer can then commit before the earlier reader does.
   */
  serialOrder(): Witnessed[] | undefined {
    const order = [...this.lockPoints].flatMap(([tid, position]) =>
      this.outcomes.get(tid)?.outcome === 'COMMITTED' ? position : [],
    );
    const ordered = new Set(order.map(({ client, number }) => `${client} ${number}`));
    const counts = new Map<string, number>();
    for (const { client, status } of this.t.history.lines) {
      const number = counts.get(client) ?? 0;
      counts.set(client, number + 1);
      if (status === 'ok' && !ordered.has(`${client} ${number}`)) return undefined;
    }
    return order;
  }
}

/** Checks that the order of the lock points explains the results of all transactions. */
export const lockPointOrder: Check<Cluster<CommitObserver>> = witnessed(
  bankModel,
  ({ observer }: Cluster<CommitObserver>) => observer.serialOrder(),
);

/** Checks that a transaction has the same outcome at its coordinator and at all workers. */
export const allOrNothing: EventInvariant<CommitEvent, CommitObserver> = {
  name: 'all or nothing',
  needs: ['outcome'],
  start:
    ({ outcomes }) =>
    (event, { node }) => {
      if (event.type !== 'outcome') return undefined;
      const first = outcomes.get(event.tid)!;
      if (first.outcome === event.outcome) return undefined;
      return `${event.tid} is ${event.outcome} at ${node}, and ${first.outcome} at ${first.node}`;
    },
};
