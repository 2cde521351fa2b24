/** Follows the size of each server's saved Raft state, and when it last saved a new snapshot. */
import { byName } from '../../../../framework/common/lists.ts';
import type { RawRecord } from './raw-trace.ts';

interface LastSave {
  readonly bytes: number;
  readonly snapshotBytes: number;
  readonly checksum: number | undefined;
  /** The time of the last save with a new snapshot. Undefined if there was none. */
  readonly snapshotNs: number | undefined;
}

export class LastSaves {
  private readonly byServer = new Map<string, LastSave>();

  add(server: string, { bytes, snapshot, ns }: RawRecord<'save'>): void {
    const before = this.byServer.get(server);
    const isNew = snapshot !== null && snapshot.size > 0 && snapshot.checksum !== before?.checksum;
    this.byServer.set(server, {
      bytes,
      snapshotBytes: snapshot?.size ?? before?.snapshotBytes ?? 0,
      checksum: isNew ? snapshot.checksum : before?.checksum,
      snapshotNs: isNew ? ns : before?.snapshotNs,
    });
  }

  /** Lists the size of each server's saved data. Returns no sentence if none has saved any. */
  describeSizes(): string[] {
    const sizes = [...this.byServer]
      .toSorted(([a], [b]) => byName(a, b))
      .map(([server, { bytes, snapshotBytes }]) => `${server} ${bytes}+${snapshotBytes}`);
    return sizes.length === 0 ? [] : [`Saved bytes (Raft state+snapshot): ${sizes.join(', ')}.`];
  }

  /** Describes the server with the largest state. Returns no sentence if none has saved any. */
  describeLargest(): string[] {
    const [largest] = [...this.byServer].toSorted(([, a], [, b]) => b.bytes - a.bytes);
    if (largest === undefined) return [];
    const [server, { bytes, snapshotNs }] = largest;
    const snapshots =
      snapshotNs === undefined
        ? 'It has never saved a snapshot. Check that Snapshot is called, and that it saves one'
        : `It last saved a new snapshot at ${(snapshotNs / 1e9).toFixed(3)} s`;
    return [`The saved Raft state of ${server} has ${bytes} bytes. ${snapshots}.`];
  }
}
