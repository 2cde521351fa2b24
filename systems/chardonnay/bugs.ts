import type { Bug } from '../../harness/index.ts';
import { type Attempt, ChardonnayClient } from './client.ts';
import type { ChardonnayLayers } from './layers.ts';
import type { RangeRecord } from './range.ts';
import { RangeServer } from './server.ts';

/** The client with the known bug CD1: it reads the epoch before it holds its locks. */
export class EarlyEpochClient extends ChardonnayClient {
  protected override lockAndReadEpoch(
    attempt: Attempt,
    keys: readonly string[],
    done: (epoch: number) => void,
  ): void {
    this.readEpoch((epoch) => this.lock(attempt, keys, () => done(epoch)));
  }
}

class OverconfidentServer extends RangeServer {
  protected override append(record: RangeRecord, done: (isAccepted: boolean) => void): void {
    super.append(record, () => done(true));
  }
}

class PermanentLeaderServer extends RangeServer {
  protected override holdsLease(): boolean {
    return this.isLeader || super.holdsLease();
  }

  protected override append(record: RangeRecord, done: (isAccepted: boolean) => void): void {
    super.append({ ...record, holder: this.loggedLease().holder }, done);
  }
}

export const bugs: readonly Bug<ChardonnayLayers>[] = [
  {
    id: 'CD1',
    title: 'A transaction reads its epoch before it holds its locks',
    guarantee: 'the snapshot of a past epoch never changes',
    lesson:
      'A transaction may wait a long time for a lock. By then its epoch has ended, and other ' +
      'clients have read snapshots of that epoch without its writes.',
    scenarios: ['chardonnay/contention'],
    layers: { rules: { readsEpochFirst: () => true } },
  },
  {
    id: 'CD2',
    title: 'A snapshot does not wait for write locks',
    guarantee: "a snapshot contains all of a transaction's writes or none",
    lesson:
      'A transaction that holds a lock may already have read its epoch, and can still write into ' +
      'that epoch. Only a transaction that locks later is certain to have a later epoch.',
    scenarios: ['chardonnay/snapshot', 'chardonnay/contention'],
    layers: { rules: { waitsFor: () => false } },
  },
  {
    id: 'CD3',
    title: 'A linearizable read does not wait for the next epoch',
    guarantee: 'a read sees a prefix of the serial order that includes all finished transactions',
    lesson:
      'Transactions join the current epoch until it ends. A read during that epoch can see a ' +
      'transaction at one range, and miss it or an earlier one at another.',
    scenarios: ['chardonnay/contention'],
    layers: { rules: { settledBy: (epoch) => epoch } },
  },
  {
    id: 'CD4',
    title: 'Keys are locked in the order in which the transaction uses them',
    guarantee: 'transactions do not deadlock',
    class: 'liveness',
    lesson:
      'Two transfers in opposite directions each hold the lock that the other needs. A global ' +
      'order prevents such cycles, so no deadlock detection is needed.',
    scenarios: ['chardonnay/contention'],
    layers: { rules: { order: (keys) => [...keys] } },
  },
  {
    id: 'CD5',
    title: 'A range prepares a transaction without checking its locks',
    guarantee: 'no update is lost',
    lesson:
      "Locks exist only in the leader's memory, and are lost in a failover or after a timeout. " +
      'Other transactions may then have changed the values that the client read.',
    scenarios: ['chardonnay/stalled'],
    layers: { rules: { mayPrepare: () => true } },
  },
  {
    id: 'CD6',
    title: 'A new leader starts before the old lease has expired',
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'The old leader may be running but cut off. It serves snapshots up to the last epoch of ' +
      "its lease, and knows nothing of the new leader's writes.",
    scenarios: ['chardonnay/cut-off'],
    layers: { rules: { acceptsLease: () => true } },
  },
  {
    id: 'CD7',
    title: 'The log accepts the records of a former lease holder',
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'A replica can become the Raft leader again before it learns that another replica has the ' +
      'lease. Its records follow the new lease in the log, so only the log can reject them.',
    scenarios: ['chardonnay/old-holder'],
    layers: { rules: { acceptsRecord: () => true } },
  },
  {
    id: 'CD8',
    title: 'A former lease holder treats a record that the log has rejected as stored',
    guarantee: 'a transaction takes effect at all of its ranges or at none',
    lesson:
      "Raft commits a former holder's record like any other, and the state machine then ignores " +
      'it. A vote must depend on the result of applying the record, not on its replication.',
    scenarios: ['chardonnay/old-vote'],
    seam: 'contract',
    layers: { makeRangeServer: (...args) => new OverconfidentServer(...args) },
  },
  {
    id: 'CD9',
    title: "A former lease holder never steps down, and logs under the current holder's name",
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'A former holder can lead Raft again while its successor still has the lease. The ' +
      'successor serves reads without consensus, so no other replica may commit until then.',
    scenarios: ['chardonnay/former-holder'],
    seam: 'contract',
    layers: { makeRangeServer: (...args) => new PermanentLeaderServer(...args) },
  },
];
