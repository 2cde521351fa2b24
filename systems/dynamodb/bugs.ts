import type { Bug } from '../../framework/authoring/index.ts';
import { RouterTokens } from './admission.ts';
import { Coordinator } from './coordinator.ts';
import type { Entry, Operation, PrepareRequest } from './messages.ts';
import { Partition } from './partition.ts';
import type { TableLayers } from './reference.ts';

class WritesOnlyPartition extends Partition {
  protected override markPending(operations: readonly Operation[], request: PrepareRequest): void {
    const writes = operations.filter(({ op }) => op !== 'check');
    super.markPending(writes, request);
  }
}

class UnstampedChecksPartition extends Partition {
  protected override raiseTimestamp(): void {}
}

class OpenOnlyCoordinator extends Coordinator {
  protected override recover(entry: Entry): void {
    if (!entry.isCompleted) super.recover(entry);
  }
}

class UnlimitedTokens extends RouterTokens {
  override take(done: (isAdmitted: boolean) => void): void {
    done(true);
  }
}

export const bugs: readonly Bug<TableLayers>[] = [
  {
    id: 'DD1',
    title: 'A partition ignores timestamps when it prepares',
    guarantee: 'a transaction takes effect once',
    lesson:
      'A late duplicate of a prepare looks like a new request. When the transaction committed, ' +
      'its items received its timestamp. A partition can therefore recognize the duplicate ' +
      'only because its timestamp is not higher than that of the item.',
    scenarios: ['dynamodb/late-copies'],
    layers: { partition: { isInOrder: () => true } },
  },
  {
    id: 'DD2',
    title: 'A partition does not reserve items that a transaction checks but does not write',
    guarantee: 'transactions are serializable',
    lesson:
      'A condition must still hold when its transaction commits. Otherwise two transactions that ' +
      'each check what the other writes can both commit, which is write skew.',
    scenarios: ['dynamodb/contention'],
    seam: 'contract',
    layers: { makeDynamoPartition: (...args) => new WritesOnlyPartition(...args) },
  },
  {
    id: 'DD3',
    title: 'A coordinator sends commits before the ledger has the decision',
    guarantee: 'a transaction takes effect at all of its partitions or at none',
    lesson:
      'Suppose that the coordinator crashes after one partition has committed, while the ' +
      'ledger still says PREPARING. Another coordinator then repeats the prepare. The ' +
      'partition that has committed votes no, so the transaction is cancelled at the other ' +
      'partitions.',
    scenarios: ['dynamodb/chaos'],
    layers: {
      coordinator: {
        decide(proposed, record, notify) {
          notify(proposed);
          record(() => {});
        },
      },
    },
  },
  {
    id: 'DD4',
    title: 'A read transaction does not compare its two rounds of gets',
    guarantee: 'no read sees only a part of a transaction',
    lesson:
      'One partition may reply before a write transaction commits, and another partition after ' +
      'it. A second round of gets is needed to confirm that no item changed during the read.',
    scenarios: ['dynamodb/contention'],
    layers: { coordinator: { isUnchanged: (first) => first.every(({ isPending }) => !isPending) } },
  },
  {
    id: 'DD5',
    title: 'The second round of a read ignores pending items',
    guarantee: 'no read sees only a part of a transaction',
    lesson:
      'An item with a pending write still has its old log sequence number, so it looks ' +
      'unchanged. But the same write transaction may already have committed at another ' +
      'partition, where the first round read the new value. The read then returns half of that ' +
      'transaction.',
    scenarios: ['dynamodb/contention'],
    layers: {
      coordinator: {
        isUnchanged: (first, second) =>
          first.every(({ isPending, lsn }, i) => !isPending && lsn === second[i]!.lsn),
      },
    },
  },
  {
    id: 'DD6',
    title: 'A partition ignores the timestamp of its last delete',
    guarantee: 'a deleted item stays deleted',
    lesson:
      'A deleted item has no timestamp, so the partition must compare requests for it with the ' +
      'highest timestamp of any delete. Otherwise a late duplicate of an old write recreates ' +
      'the item.',
    scenarios: ['dynamodb/late-copies'],
    layers: { partition: { writtenWhileMissing: () => 0 } },
  },
  {
    id: 'DD7',
    title: 'Routers admit every request',
    guarantee: 'a table never gets more than its provisioned capacity',
    lesson:
      'With global admission control, a partition accepts as many requests as its machine can ' +
      "serve. If the request routers do not enforce the table's limit, the table can use up " +
      'capacity that belongs to other tables.',
    scenarios: ['dynamodb/throttled'],
    seam: 'contract',
    layers: { makeRouterTokens: (...args) => new UnlimitedTokens(...args) },
  },
  {
    id: 'DD8',
    title: 'A commit does not give its timestamp to the items that it only checked',
    guarantee: 'write transactions are serialized in the order of their timestamps',
    lesson:
      'A transaction with an earlier timestamp can then overwrite an item after a later one has ' +
      'checked it. The results are still serializable, because the item was pending until the ' +
      'commit, but the serial order is no longer that of the timestamps.',
    scenarios: ['dynamodb/checked-items'],
    seam: 'contract',
    layers: { makeDynamoPartition: (...args) => new UnstampedChecksPartition(...args) },
  },
  {
    id: 'DD9',
    title: 'Recovery ignores a transaction that the ledger has marked as completed',
    guarantee: 'no item stays pending forever',
    class: 'liveness',
    lesson:
      'A cancel leaves no timestamp behind, so a late copy of the prepare is accepted again. The ' +
      'transaction is already completed by then, and only another cancel can release its items.',
    scenarios: ['dynamodb/late-prepares'],
    seam: 'contract',
    layers: { makeDynamoCoordinator: (...args) => new OpenOnlyCoordinator(...args) },
  },
];
