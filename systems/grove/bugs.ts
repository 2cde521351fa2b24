import type { Bug } from '../../harness/index.ts';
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
    title: 'A read does not wait for the commit',
    guarantee: 'after a read has returned a value, no later read returns an older one',
    lesson:
      'A replica applies a write before the others have it. A client that reads the new value ' +
      'there can then read the old value from a slower replica.',
    scenarios: ['grove/chaos'],
    layers: { rules: { readsAfter: () => -1 } },
  },
  {
    id: 'GK2',
    title: 'A replica checks its lease against the earliest possible time',
    guarantee: 'no replica replies to reads once a new configuration may have started',
    lesson:
      'The configuration service waits until a lease has certainly expired. The replica must ' +
      'therefore stop as soon as the lease may have expired, which it detects by comparing the ' +
      'expiry with the latest possible time.',
    scenarios: ['grove/cut-off'],
    layers: { rules: { isHeld: (until, { earliest }) => earliest < until } },
  },
  {
    id: 'GK3',
    title: 'A new configuration does not wait for the leases to expire',
    guarantee: 'no replica replies to reads once a new configuration may have started',
    lesson:
      'A replica that is cut off keeps replying to reads, and no message can stop it. The ' +
      'configuration service must wait until the lease of that replica has expired.',
    scenarios: ['grove/cut-off'],
    layers: { rules: { isOver: () => true } },
  },
  {
    id: 'GK4',
    title: 'A replica hands over its state without sealing itself',
    guarantee: 'every acknowledged write is part of the next configuration',
    lesson:
      'The old configuration keeps running after its state has been copied, and those writes are ' +
      'lost. One sealed replica is enough to prevent all further commits.',
    scenarios: ['grove/chaos'],
    seam: 'contract',
    layers: { makeGroveReplica: (...args) => new UnsealedReplica(...args) },
  },
  {
    id: 'GK5',
    title: 'A restarted primary leads again in the same epoch',
    guarantee: 'each index of an epoch holds one operation',
    lesson:
      "An operation that the primary sent before its crash may be on the backups' disks, but not " +
      'on its own. It would assign the same index to a different operation.',
    scenarios: ['grove/chaos'],
    layers: { rules: { mayLead: () => true } },
  },
  {
    id: 'GK6',
    title: 'A backup applies any operation that is newer than its last one',
    guarantee: 'all replicas apply the same operations',
    lesson:
      'If an operation arrives early, an earlier one is missing. The backup must wait for it.',
    scenarios: ['grove/chaos'],
    seam: 'contract',
    layers: { makeGroveReplica: (...args) => new GapSkippingReplica(...args) },
  },
];
