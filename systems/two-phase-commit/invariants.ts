/** The checks on the events that workers and coordinators report. */
import {
  bankModel,
  byRequest,
  type Check,
  type Cluster,
  type EventInvariant,
  type EventSource,
  type Tester,
  type TransactionState,
  witnessed,
  type Witnessed,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import type { CommitEvent, CommitWorker, Outcome } from './contract.ts';

/** A prepared worker counts as blocked if it waits this many ms for the outcome. */
const BLOCKED_MS = 100;

/**
 * Collects the outcomes, locks and leaders that the checks need. It uses only the interface in
 * `contract.ts`, so it works with any implementation.
 */
export class CommitObserver {
  /** The first reported outcome of each transaction attempt, and the node that reported it. */
  readonly outcomes: Map<string, { readonly outcome: Outcome; readonly node: string }> = new Map();
  private readonly t: Pick<Tester<unknown, unknown>, 'world' | 'history'>;
  private readonly coordinators: readonly string[];
  /**
   * Maps each coordinator node that believes it is the leader to the incarnation in which it took
   * over. A node's entry is deleted when the node steps down.
   */
  private readonly leaders = new Map<string, number>();
  private readonly workers = new Map<string, { incarnation: number; worker: CommitWorker }>();
  /**
   * The transaction attempts that have reached their lock points (hold all their locks), by `tid`.
   */
  private readonly lockPoints = new Map<string, Witnessed>();
  /**
   * The time at which a worker voted, for each worker that is still waiting for the outcome. The
   * keys have the form "worker tid".
   */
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

  /**
   * Returns the coordinator nodes that believe they lead their replica group if `areLeaders` is
   * true, and all other coordinator nodes if it is false.
   */
  coordinatorNodes(areLeaders: boolean): string[] {
    return this.coordinators.filter(
      (id) => this.isUp(id, this.leaders.get(id) ?? 0) === areLeaders,
    );
  }

  private isUp(node: string, incarnation: number): boolean {
    return this.t.world.machine(node).currentIncarnation?.incarnation === incarnation;
  }

  /**
   * Returns the number of transaction attempts for whose outcome a prepared worker had to wait at
   * least `BLOCKED_MS`.
   */
  countBlocked(): number {
    return this.blocked.size;
  }

  /**
   * Returns the committed transactions in the order of their lock points, the moments at which they
   * acquired their last locks. Returns undefined if the implementation did not report the `locked`
   * and `outcome` events of a completed transaction.
   *
   * Ordering by commit points would reject correct implementations. A worker may release read locks
   * at PREPARE, and a later writer can then commit before the reader does.
   */
  serialOrder(): Witnessed[] | undefined {
    const order = [...this.lockPoints].flatMap(([tid, position]) =>
      this.outcomes.get(tid)?.outcome === 'COMMITTED' ? position : [],
    );
    const ordered = new Set(order.map(({ client, number }) => `${client} ${number}`));
    for (const [request, { status }] of byRequest(this.t.history.lines)) {
      if (status === 'ok' && !ordered.has(request)) return undefined;
    }
    return order;
  }
}

/**
 * Checks that executing the transactions one at a time, in the order in which they acquired their
 * last locks, produces the results that the clients saw.
 */
export const lockPointOrder: Check<Cluster<CommitObserver>> = witnessed(
  bankModel,
  ({ observer }: Cluster<CommitObserver>) => observer.serialOrder(),
);

/** Checks that a transaction has the same outcome at its coordinator and at all workers. */
export const allOrNothing: EventInvariant<CommitEvent, CommitObserver> = {
  name: 'all nodes agree on the outcome of a transaction',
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
