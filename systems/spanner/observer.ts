import type {
  EventSource,
  Tester,
  TransactionState,
  Witnessed,
} from '../../framework/authoring/index.ts';
import type { SpannerClient } from './client.ts';
import type { Outcome, SpannerEvent, SpannerReplica, Universe } from './contract.ts';

type Run = Pick<Tester<unknown, unknown>, 'world' | 'history' | 'reveal'>;

/**
 * A node's `TT.now()` interval, as offsets in ms from the true time. The simulator records it under
 * the name `clock`, and the viewer draws it in the TrueTime panel.
 */
export interface RevealedClock {
  readonly earliestMs: number;
  readonly latestMs: number;
}

/**
 * A commit record that a coordinator has applied. The simulator records it under the name `commit`,
 * and the viewer draws it in the TrueTime panel.
 */
export interface RevealedCommit {
  readonly tid: string;
  readonly atMs: number;
  /** The commit timestamp, in ms. */
  readonly tsMs: number;
}

/**
 * Collects the timestamps, outcomes, leaders and locks that the checks need. It uses only the
 * clients and the interface in `contract.ts`, so it works with any implementation of a replica.
 */
export class SpannerObserver {
  readonly universe: Universe;
  readonly clients: SpannerClient[] = [];
  /** The commit timestamps of the read-write transactions that have returned to their clients. */
  readonly commits: Witnessed[] = [];
  private readonly t: Run;
  private readonly replicas = new Map<string, SpannerReplica>();
  /** The outcome of each transaction attempt that a coordinator has decided, by `tid`. */
  private readonly outcomes = new Map<string, Outcome>();
  /**
   * Says for each of `outcomes` whether it is final. The only replica of a group applies a record
   * before it saves it, so it decides again if it has crashed in between.
   */
  private readonly isFinal = new Map<string, () => boolean>();
  /** The timestamps of the transactions that have returned to their clients. */
  private readonly returned: Witnessed[] = [];

  constructor(t: Run, universe: Universe) {
    this.t = t;
    this.universe = universe;
  }

  addReplica(node: string, replica: SpannerReplica): void {
    this.replicas.set(node, replica);
    this.revealClock(node);
  }

  addClient(node: string, client: SpannerClient): void {
    this.clients.push(client);
    this.revealClock(node);
  }

  onEvent(event: SpannerEvent, { node }: EventSource): void {
    // The panel of versions draws these timestamps.
    if (event.type === 'written' || event.type === 'promise') {
      this.t.reveal(event.type, node, () => event.ts);
    }
    if (event.type !== 'outcome' || this.isFinal.get(event.tid)?.() === true) return;
    const { tid, outcome } = event;
    const [{ currentIncarnation: life }, reportedIn] = [
      this.t.world.machine(node),
      this.t.world.kernel.event,
    ];
    this.isFinal.set(tid, () => life?.diedIn !== reportedIn);
    this.outcomes.set(tid, outcome);
    if (outcome === 'ABORTED') return;
    const atMs = this.t.world.now();
    this.t.reveal('commit', node, (): RevealedCommit => ({ tid, atMs, tsMs: outcome / 1000 }));
    this.revealClock(node);
  }

  onReturn(client: string, number: number, ts: number, isReadOnly: boolean): void {
    // Compute the transaction's position in the serial order. A read-only transaction may have a
    // timestamp in the future, yet it must be ordered before every transaction that starts later,
    // so its position is capped at the current time. Adding 0.5 orders it after a write with the
    // same timestamp.
    const at = isReadOnly ? Math.min(ts, this.nowUs()) + 0.5 : ts;
    this.returned.push({ client, number, at });
    if (!isReadOnly) this.commits.push({ client, number, at });
  }

  /** Returns the true time, in µs. */
  nowUs(): number {
    // A clock that a step reads after its work has advanced with that work.
    return this.t.world.kernel.stepNow;
  }

  /** Returns the replica that has, or last had, the newest lease of a group. */
  leaderOf(group: string): string | undefined {
    const holders = this.universe.groups[group]?.filter((node) => this.leaseEndOf(node) >= 0);
    return holders?.toSorted((a, b) => this.leaseEndOf(b) - this.leaseEndOf(a))[0];
  }

  /**
   * Returns the outcome of every decided transaction attempt, and the keys locked at the leaders.
   */
  state(): TransactionState {
    const leaders = Object.keys(this.universe.groups).flatMap(
      (group) => this.leaderOf(group) ?? [],
    );
    return {
      outcomes: [...this.outcomes.values()].map((ts) => (ts === 'ABORTED' ? ts : 'COMMITTED')),
      blocked: leaders.flatMap((node) => this.replicas.get(node)!.lockedKeys()).toSorted(),
    };
  }

  /**
   * Returns every committed or read-only transaction with its timestamp. Returns undefined if a
   * client is still waiting for a transaction and the replicas report no `outcome` events, because
   * it is then unknown whether that transaction committed.
   */
  timestampOrder(): Witnessed[] | undefined {
    const isPending = this.t.history.lines.some(({ status }) => status !== 'ok');
    if (isPending && this.outcomes.size === 0) return undefined;
    const committed = [...this.outcomes].flatMap(([tid, at]): Witnessed[] => {
      const [client = '', number] = tid.split('.');
      return at === 'ABORTED' ? [] : [{ client, number: Number(number), at }];
    });
    const keyOf = ({ client, number }: Witnessed): string => `${client} ${number}`;
    const reported = new Set(committed.map(keyOf));
    return [...committed, ...this.returned.filter((position) => !reported.has(keyOf(position)))];
  }

  /** Returns the time at which a replica's lease expires, in µs, or -1 if it holds none. */
  leaseEndOf(node: string): number {
    return this.replicas.get(node)?.leaseEnd() ?? -1;
  }

  private revealClock(node: string): void {
    this.t.reveal('clock', node, (): RevealedClock => {
      const [{ clock }, nowUs] = [this.t.world.machine(node), this.nowUs()];
      const [errorUs, boundUs] = [clock.read(nowUs) - nowUs, clock.uncertaintyUs(nowUs)];
      return { earliestMs: (errorUs - boundUs) / 1000, latestMs: (errorUs + boundUs) / 1000 };
    });
  }
}
