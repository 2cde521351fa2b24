import type { Bug } from '../../harness/index.ts';
import { RouterTokens } from './admission.ts';
import type { Operation, PrepareRequest } from './messages.ts';
import { Partition } from './partition.ts';
import type { TableLayers } from './reference.ts';

class WritesOnlyPartition extends Partition {
  protected override markPending(operations: readonly Operation[], request: PrepareRequest): void {
    const writes = operations.filter(({ op }) => op !== 'check');
    super.markPending(writes, request);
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
      'A late duplicate of a prepare looks like a new request. Only the timestamp identifies it, ' +
      'because the item received that same timestamp when the transaction committed.',
    scenarios: ['dynamodb/late-copies'],
    layers: { partition: { isInOrder: () => true } },
  },
  {
    id: 'DD2',
    title: 'A partition does not reserve items that are only checked',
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
      'If the coordinator crashes after the first commit, the ledger still says PREPARING. The ' +
      'next coordinator prepares again, gets a no from the partition that committed, and cancels.',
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
    title: 'A read transaction trusts its first round',
    guarantee: 'no read sees only a part of a transaction',
    lesson:
      'One partition may reply before a transaction and another after it. Only the second round ' +
      'shows that nothing changed in between.',
    scenarios: ['dynamodb/contention'],
    layers: { coordinator: { isUnchanged: (first) => first.every(({ isPending }) => !isPending) } },
  },
  {
    id: 'DD5',
    title: 'The second round of a read ignores pending items',
    guarantee: 'no read sees only a part of a transaction',
    lesson:
      'A pending item still has its old log sequence number, so it looks unchanged. But its ' +
      'transaction may have committed at another partition before the first round read there.',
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
      'A deleted item has no timestamp of its own. Unless the highest timestamp of any delete ' +
      'takes its place, a late copy of an old request brings the item back.',
    scenarios: ['dynamodb/late-copies'],
    layers: { partition: { writtenWhileMissing: () => 0 } },
  },
  {
    id: 'DD7',
    title: 'Routers admit every request',
    guarantee: 'a table never gets more than its provisioned capacity',
    lesson:
      "With global admission control, a partition accepts up to its machine's limit. Only the " +
      "routers' tokens then keep one table from using the capacity of others.",
    scenarios: ['dynamodb/throttled'],
    seam: 'contract',
    layers: { makeRouterTokens: (...args) => new UnlimitedTokens(...args) },
  },
];
