import type { Bug } from '../../framework/authoring/index.ts';
import type { GroveLayers } from './reference.ts';
import { type Operation, Replica } from './replica.ts';

class UnsealedReplica extends Replica {
  protected override seal(): void {}
}

class GapSkippingReplica extends Replica {
  protected override onApply(operation: Operation, primary: string): void {
    if (operation.epoch === this.epoch && operation.sn > this.received.delivered) {
      this.received.delivered = operation.sn - 1;
    }
    super.onApply(operation, primary);
  }
}

export const bugs: readonly Bug<GroveLayers>[] = [
  {
    id: 'GK1',
    title: 'A read returns a write that is not committed yet',
    guarantee: 'after a read has returned a value, no later read returns an older one',
    lesson:
      'One replica may apply a write before the other replicas have it. If it returns the new ' +
      'value immediately, a later read at a slower replica can still return the old value.',
    scenarios: ['grove/chaos'],
    layers: { rules: { readsAfter: () => -1 } },
  },
  {
    id: 'GK2',
    title: 'A replica treats its lease as valid until it has certainly expired',
    guarantee: 'no replica replies to reads once a new configuration may have started',
    lesson:
      'A clock gives only an interval that contains the true time. The configuration service ' +
      'may start a new epoch as soon as a lease has expired, so a replica must stop serving ' +
      'reads once the upper end of its interval reaches the expiry.',
    scenarios: ['grove/cut-off', 'grove/deposed-server'],
    layers: { rules: { isHeld: (until, { earliest }) => earliest < until } },
  },
  {
    id: 'GK3',
    title: 'A new configuration does not wait for the leases to expire',
    guarantee: 'no replica replies to reads once a new configuration may have started',
    lesson:
      'A replica that is cut off keeps replying to reads, and no message can stop it. The ' +
      'configuration service must wait until the lease of that replica has expired.',
    scenarios: ['grove/cut-off', 'grove/deposed-server'],
    layers: { rules: { isOver: () => true } },
  },
  {
    id: 'GK4',
    title: 'A replica hands over its state to a new epoch, but keeps accepting writes',
    guarantee: 'every acknowledged write is part of the next configuration',
    lesson:
      'If the old configuration commits writes after its state has been copied, the new ' +
      'configuration lacks them. A commit needs every replica, so sealing the one replica that ' +
      'provides the state prevents this.',
    scenarios: ['grove/chaos'],
    seam: 'contract',
    layers: { makeGroveReplica: (...args) => new UnsealedReplica(...args) },
  },
  {
    id: 'GK5',
    title: 'A primary that has restarted becomes the primary of the same epoch again',
    guarantee: 'all replicas apply the same operation at each index of an epoch',
    lesson:
      "An operation that the primary sent just before its crash may be on the backups' disks, " +
      'but not on its own disk. After the restart, the primary would assign that index to a ' +
      'different operation.',
    scenarios: ['grove/chaos'],
    layers: { rules: { mayLead: () => true } },
  },
  {
    id: 'GK6',
    title: 'A backup applies operations without waiting for missing earlier ones',
    guarantee: 'all replicas apply the same operations',
    lesson:
      'Operations can arrive out of order. A backup that skips a missing operation ends up ' +
      'with a different state than the primary.',
    scenarios: ['grove/chaos'],
    seam: 'contract',
    layers: { makeGroveReplica: (...args) => new GapSkippingReplica(...args) },
  },
];
