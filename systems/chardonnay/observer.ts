import {
  type Check,
  type Cluster,
  FIRST_BALANCE,
  type TransactionState,
} from '../../framework/authoring/index.ts';
import { nodeOfHolder } from '../parts/leader-lease.ts';
import type { ChardonnayEvent, Layout, RangeReplica } from './contract.ts';
import { TransactionStore } from './services.ts';

/** The result of a snapshot read: the values of `keys` as of the end of `epoch`. */
export interface Snapshot {
  readonly epoch: number;
  readonly keys: readonly string[];
  readonly values: readonly number[];
  /** The epochs that were current when the read was called, and when it returned. */
  readonly calledIn: number;
  readonly returnedIn: number;
}

/**
 * Collects the state that the checks need. It relies only on reported events, the transaction store
 * and the interface in `contract.ts`, so it works with any implementation.
 */
export class ChardonnayObserver {
  readonly layout: Layout;
  /** The latest incarnation of each replica. */
  readonly replicas: Map<string, RangeReplica> = new Map();
  readonly snapshots: Snapshot[] = [];
  /** The versions that replicas have reported, by key and then by transaction, in log order. */
  readonly versions: Map<string, Map<string, ChardonnayEvent>> = new Map();
  /** The true time in µs at which each epoch started, by epoch. The first epoch is 1. */
  readonly epochStartsUs: number[] = [0, 0];
  store: TransactionStore = new TransactionStore();

  constructor(layout: Layout) {
    this.layout = layout;
  }

  /** The newest epoch that the epoch service has started. */
  get epoch(): number {
    return this.epochStartsUs.length - 1;
  }

  onEpoch(epoch: number, nowUs: number): void {
    while (this.epoch < epoch) this.epochStartsUs.push(nowUs);
  }

  onEvent(event: ChardonnayEvent): void {
    const versions = this.versions.get(event.key) ?? new Map<string, ChardonnayEvent>();
    if (!versions.has(event.tx)) this.versions.set(event.key, versions.set(event.tx, event));
  }

  /** Returns the leader of a range: the holder of the newest lease that any replica has applied. */
  leaderOf(range: string): string | undefined {
    const nodes = this.layout.ranges[range] ?? [];
    const leases = nodes.flatMap((node) => this.replicas.get(node)?.loggedLease() ?? []);
    const [newest] = leases.toSorted((a, b) => b.until - a.until);
    return newest === undefined || newest.holder === '' ? undefined : nodeOfHolder(newest.holder);
  }

  /** Returns the outcomes of all decided transactions, and the keys locked at the range leaders. */
  state(): TransactionState {
    const leaders = Object.keys(this.layout.ranges).flatMap((range) => this.leaderOf(range) ?? []);
    const blocked = leaders.flatMap((node) => this.replicas.get(node)?.lockedKeys() ?? []);
    return { outcomes: Object.values(this.store.state), blocked: blocked.toSorted() };
  }
}

/** The name of the check that transactions do not deadlock. Saved runs contain this name. */
export const NO_DEADLOCK_CHECK = 'transactions do not deadlock';
/** The name of the check that locks are released after a crash. Saved runs contain this name. */
export const LOCKS_RELEASED_CHECK = 'all locks are eventually released';

const NAME = 'a snapshot contains exactly the transactions up to its epoch';

export const snapshotsAreWhole: Check<Cluster<ChardonnayObserver>> = {
  name: NAME,
  description: 'a snapshot contains exactly the transactions of its epoch and all earlier epochs',
  unchecked: ({ observer }) =>
    observer.versions.size === 0 ? `${NAME} (no "written" event)` : undefined,
  judge(_run, { observer: { versions, snapshots } }) {
    if (versions.size === 0) return undefined;
    const byKey = new Map([...versions].map(([key, byTx]) => [key, [...byTx.values()]]));
    for (const { epoch, keys, values } of snapshots) {
      for (const [i, key] of keys.entries()) {
        const version = byKey.get(key)?.findLast((written) => written.epoch <= epoch);
        const expected = version?.value ?? FIRST_BALANCE;
        if (values[i] === expected) continue;
        const message =
          `a snapshot of epoch ${epoch} returned ${key} = ${values[i]}, but the transactions ` +
          `up to that epoch left ${key} at ${expected}`;
        return {
          verdict: 'violation',
          class: 'safety',
          message,
          subject: { epoch, value: key },
          kind: `${key} was ${values[i]} in a snapshot of epoch ${epoch}, not ${expected}`,
        };
      }
    }
    return undefined;
  },
};
