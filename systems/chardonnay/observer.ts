import {
  type Check,
  type Cluster,
  FIRST_BALANCE,
  type TransactionState,
} from '../../harness/index.ts';
import { nodeOfHolder } from '../parts/leader-lease.ts';
import type { ChardonnayEvent, Layout, RangeReplica } from './contract.ts';
import { TransactionStore } from './services.ts';

/** The result of a read without locks. */
interface Snapshot {
  readonly epoch: number;
  readonly keys: readonly string[];
  readonly values: readonly number[];
}

/**
 * Observes the system for the checks. It uses only reported events, the transaction store and what
 * the contract defines, so it works with any implementation.
 */
export class ChardonnayObserver {
  readonly layout: Layout;
  /** The latest incarnation of each replica. */
  readonly replicas: Map<string, RangeReplica> = new Map();
  readonly snapshots: Snapshot[] = [];
  /** The reported versions of each key, by transaction, in the order of the range's log. */
  readonly versions: Map<string, Map<string, ChardonnayEvent>> = new Map();
  store: TransactionStore = new TransactionStore();

  constructor(layout: Layout) {
    this.layout = layout;
  }

  onEvent(event: ChardonnayEvent): void {
    const versions = this.versions.get(event.key) ?? new Map<string, ChardonnayEvent>();
    if (!versions.has(event.tx)) this.versions.set(event.key, versions.set(event.tx, event));
  }

  /** Returns the node with the newest lease that any replica of a range has applied. */
  leaderOf(range: string): string | undefined {
    const nodes = this.layout.ranges[range] ?? [];
    const leases = nodes.flatMap((node) => this.replicas.get(node)?.loggedLease() ?? []);
    const [newest] = leases.toSorted((a, b) => b.until - a.until);
    return newest === undefined || newest.holder === '' ? undefined : nodeOfHolder(newest.holder);
  }

  /** Returns the decisions so far, and the keys that are locked at the leaders. */
  state(): TransactionState {
    const leaders = Object.keys(this.layout.ranges).flatMap((range) => this.leaderOf(range) ?? []);
    const blocked = leaders.flatMap((node) => this.replicas.get(node)?.lockedKeys() ?? []);
    return { outcomes: Object.values(this.store.state), blocked: blocked.toSorted() };
  }
}

const NAME = 'snapshots are whole';

export const snapshotsAreWhole: Check<Cluster<ChardonnayObserver>> = {
  name: NAME,
  description: 'a snapshot shows exactly the transactions of all epochs up to its own',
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
        const found = `${key} was ${values[i]} in a snapshot of epoch ${epoch}`;
        const message = `${found}, but the transactions up to that epoch left it at ${expected}`;
        return {
          verdict: 'violation',
          class: 'safety',
          message,
          kind: `${found}, not ${expected}`,
        };
      }
    }
    return undefined;
  },
};
