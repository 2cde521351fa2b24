/**
 * Follows the snapshot in each server's persister. A save that loses the snapshot does no harm
 * until the server restarts or sends its snapshot, and a later save may repair it, so such a save
 * is only remembered here as a suspect.
 */
import type { Cause, SnapshotLoss } from './blame.ts';
import type { RawSnapshot } from './raw-trace.ts';

type Save = Omit<Cause, 'action'>;

/** The saves of one server, across its restarts. */
export class SavedSnapshot {
  /** The save that has lost the snapshot. Undefined if the persisted snapshot is up to date. */
  loss: SnapshotLoss | undefined;
  private stored: RawSnapshot = { size: 0, checksum: 0 };
  /** The index up to which the log has been discarded together with a new snapshot. */
  private coveredIndex = 0;
  /** True if a new snapshot has been saved since the log was last shortened. */
  private isNew = false;
  /** The first save without a new snapshot since the log was last seen. */
  private plainSave: Save | undefined;

  /**
   * @param snapshot the saved snapshot. Undefined if only Raft's state was saved
   * @param save the statement that saved it. Undefined if it is the tester's
   */
  saved(snapshot: RawSnapshot | undefined, save: Save | undefined): void {
    const before = this.stored;
    const { size, checksum } = (this.stored = snapshot ?? before);
    if (size > 0 && checksum !== before.checksum) {
      this.isNew = true;
      this.loss = undefined;
    } else if (size === 0 && before.size > 0) {
      const action = 'had replaced its saved snapshot with an empty one';
      this.loss = save && { ...save, action, isErased: true };
    } else this.plainSave ??= save;
  }

  /** Reports the last index that the server has discarded from its log, while no lock is held. */
  logStartsAfter(index: number): void {
    const { plainSave } = this;
    this.plainSave = undefined;
    if (index === this.coveredIndex) return;
    if (this.isNew || index < this.coveredIndex) {
      this.coveredIndex = index;
      this.isNew = false;
    } else if (plainSave !== undefined) {
      const action = `had saved a log that starts after index ${index}, but no new snapshot,`;
      this.loss ??= { ...plainSave, action, isErased: false };
    }
  }
}
