import type { Bug } from '../../framework/authoring/index.ts';
import type { Step } from '../parts/transaction.ts';
import { type Attempt, ChardonnayClient } from './client.ts';
import type { ChardonnayLayers } from './layers.ts';
import type { RangeRecord } from './range.ts';
import { RangeServer } from './server.ts';

/** The client with the known bug CD1: it reads the epoch before it holds its locks. */
class EarlyEpochClient extends ChardonnayClient {
  protected override lockAndReadEpoch(
    attempt: Attempt,
    keys: readonly string[],
    done: (epoch: number) => void,
  ): void {
    this.readEpoch((epoch) => this.lock(attempt, keys, () => done(epoch)));
  }
}

class NoDryRunClient extends ChardonnayClient {
  override transact(steps: readonly Step[], done: (values: readonly number[]) => void): void {
    if (steps.every(({ add }) => add === undefined)) super.transact(steps, done);
    else this.execute(steps, done);
  }
}

class TrustingClient extends ChardonnayClient {
  protected override runUnderLocks(): boolean {
    return true;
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
    title: 'A transaction reads the current epoch before it holds its locks',
    guarantee: 'the snapshot of a past epoch never changes',
    lesson:
      'A transaction may wait a long time for a lock. If it read the epoch before waiting, ' +
      'that epoch may be over when it commits, and other clients may already have read the ' +
      "epoch's snapshot without its writes.",
    scenarios: ['chardonnay/contention'],
    seam: 'contract',
    layers: { makeChardonnayClient: (...args) => new EarlyEpochClient(...args) },
  },
  {
    id: 'CD2',
    title: 'A snapshot read does not wait for transactions that hold write locks',
    guarantee: "a snapshot contains all of a transaction's writes or none",
    lesson:
      "A transaction that holds a write lock may already have been assigned to the snapshot's " +
      'epoch, so the read must wait for it. Only transactions that lock the key after the read ' +
      'has arrived are certain to belong to a later epoch.',
    scenarios: ['chardonnay/snapshot', 'chardonnay/contention'],
    layers: { rules: { waitsFor: () => false } },
  },
  {
    id: 'CD3',
    title: 'A linearizable read does not wait for the next epoch',
    guarantee:
      'a read sees all finished transactions, and never sees a transaction without the ones ' +
      'that precede it',
    lesson:
      'New transactions can still be assigned to the current epoch, so its snapshot is not ' +
      'final. A read of that snapshot can see a transaction at one range, and miss the same or ' +
      'an earlier transaction at another range.',
    scenarios: ['chardonnay/contention'],
    layers: { rules: { settledBy: (epoch) => epoch } },
  },
  {
    id: 'CD4',
    title: 'Keys are locked in the order in which the transaction uses them',
    guarantee: 'transactions do not deadlock',
    class: 'liveness',
    lesson:
      'Two transfers in opposite directions can each hold the lock that the other needs. If ' +
      'all transactions lock keys in the same order, such cycles cannot form, and no deadlock ' +
      'detection is needed.',
    scenarios: ['chardonnay/contention'],
    layers: { rules: { order: (keys) => [...keys] } },
  },
  {
    id: 'CD5',
    title: 'A range prepares a transaction without checking that it still holds its locks',
    guarantee: 'no update is lost',
    lesson:
      "Locks exist only in the leader's memory, so a failover or a timeout can release them. " +
      'Other transactions may then change the values that the client has read, so the range ' +
      'must refuse to prepare.',
    scenarios: ['chardonnay/stalled'],
    layers: { rules: { mayPrepare: () => true } },
  },
  {
    id: 'CD6',
    title: "A new leader takes over before the old leader's lease has expired",
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'A partitioned leader keeps serving snapshots until its lease ends. If a new leader ' +
      "commits writes before then, the old leader's snapshots miss those writes.",
    scenarios: ['chardonnay/cut-off', 'chardonnay/deposed-server'],
    layers: { rules: { acceptsLease: () => true } },
  },
  {
    id: 'CD7',
    title: 'A range applies log records from a replica that has lost the lease',
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'A former lease holder can become the Raft leader again before it learns that another ' +
      'replica has the lease. It cannot know that it should stop, so the state machine must ' +
      'ignore any record that it appends after the new lease.',
    scenarios: ['chardonnay/old-holder'],
    layers: { rules: { acceptsRecord: () => true } },
  },
  {
    id: 'CD8',
    title: 'A former lease holder votes to commit although its prepare record was ignored',
    guarantee: 'a transaction takes effect at all of its ranges or at none',
    lesson:
      'Raft commits a prepare record even if its author has lost the lease, but the state ' +
      'machine then ignores the record. A replica may vote to commit only if the record was ' +
      'applied, not merely replicated.',
    scenarios: ['chardonnay/old-vote'],
    seam: 'contract',
    layers: { makeRangeServer: (...args) => new OverconfidentServer(...args) },
  },
  {
    id: 'CD9',
    title: "A former lease holder never steps down, and writes records in its successor's name",
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'A former lease holder can become the Raft leader again while its successor still has ' +
      'the lease. The successor serves reads without consensus, so no other replica may commit ' +
      'writes until that lease expires.',
    scenarios: ['chardonnay/former-holder'],
    seam: 'contract',
    layers: { makeRangeServer: (...args) => new PermanentLeaderServer(...args) },
  },
  {
    id: 'CD10',
    title: 'A transaction takes its locks without a dry run',
    guarantee: 'no transaction waits for the disk while it holds a lock',
    class: 'liveness',
    lesson:
      'If a transaction reads a cold key from disk while it has locked a hot key, all other ' +
      'transactions on the hot key wait for that disk read. A dry run on a snapshot takes no ' +
      'locks, so the disk reads of many transactions overlap.',
    scenarios: ['chardonnay/dry-run'],
    seam: 'contract',
    layers: { makeChardonnayClient: (...args) => new NoDryRunClient(...args) },
  },
  {
    id: 'CD11',
    title: "A version's ID is only its epoch, without a counter",
    guarantee: 'a read returns the last write of an epoch',
    lesson:
      'Many transactions can write a key within one epoch. Without a counter, their versions ' +
      'have the same ID, and a read cannot tell which of them is the last.',
    scenarios: ['chardonnay/contention'],
    layers: { rules: { nextCounter: (counter) => counter } },
  },
  {
    id: 'CD12',
    title: 'A transaction commits the steps of its dry run, without running again under its locks',
    guarantee: 'a transaction acts on the values that it has locked',
    lesson:
      'The dry run reads an old snapshot, so it only predicts the keys. If the data has changed ' +
      'since then, the real run may need other keys.',
    scenarios: ['chardonnay/general'],
    seam: 'contract',
    layers: { makeChardonnayClient: (...args) => new TrustingClient(...args) },
  },
];
