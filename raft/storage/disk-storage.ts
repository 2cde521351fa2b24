import type { Disk } from '../../sim/index.ts';
import type { Changes } from '../core/effects.ts';
import type { Durable } from '../core/state.ts';
import { readRecords, writeRecord } from './record.ts';
import {
  additionContent,
  BASE,
  baseContent,
  fileOf,
  readBack,
  readStateFiles,
  UNFINISHED,
} from './state-files.ts';
import { recordOf, replayRecords, type Storage, wholeRecord } from './storage.ts';

/**
 * The disk operations that the storage uses. A disk may lack `fsyncSync` only if everything that a
 * new process can read from it is durable.
 */
export type StateDisk = Pick<
  Disk,
  'list' | 'exists' | 'read' | 'write' | 'rename' | 'remove' | 'flush'
> &
  Partial<Pick<Disk, 'fsyncSync'>>;

/** A batch of changes that become durable together, as one file. */
interface Batch {
  /** The records, one per line. */
  text: string;
  /**
   * The snapshot to store if this batch rewrites the whole state, and so replaces all earlier
   * files. Undefined if the batch only adds changes.
   */
  snapshot: string | undefined;
  readonly done: (() => void)[];
}

/**
 * Creates storage on a node's own disk, with the same file layout as `diskPersister`. Each file is
 * written under a temporary name, synced, renamed and synced again, so it is either complete or
 * absent. Changes that arrive during a write are batched into the next file (group commit), so a
 * slow disk increases latency but does not limit throughput.
 *
 * A disk error is thrown and stops all further writes. The write is not retried, because after a
 * failed fsync a second fsync can succeed even though the data was lost.
 */
export function diskStorage(disk: StateDisk): Storage {
  return new DiskStorage(disk);
}

class DiskStorage implements Storage {
  private readonly disk: StateDisk;
  /** Number of the next incremental file. `oldest` is the oldest one still on disk. */
  private next = 0;
  private oldest = 0;
  private isWriting = false;
  private waiting: Batch | undefined = undefined;

  constructor(disk: StateDisk) {
    this.disk = disk;
  }

  recover(): Durable {
    const { disk } = this;
    const { base, additions, oldest } = readStateFiles(disk);
    if (disk.exists(UNFINISHED)) disk.remove(UNFINISHED);
    this.next = base.first + additions.length;
    this.oldest = oldest;
    // The previous process may have ended between a rename and its fsync. The server is about to
    // acknowledge what it has read, so a later power cut must not undo that rename.
    disk.fsyncSync?.(BASE);
    if (additions.length > 0) disk.fsyncSync?.(fileOf(this.next - 1));
    const records = [
      ...readRecords(BASE, base.state),
      ...additions.flatMap((text, place) => readRecords(fileOf(base.first + place), text)),
    ];
    return replayRecords(BASE, records, base.snapshot);
  }

  persist(changes: Changes, whole: () => Durable, done: () => void): void {
    const batch = (this.waiting ??= { text: '', snapshot: undefined, done: [] });
    const { snapshot } = changes;
    if (snapshot === undefined) {
      batch.text += writeRecord(recordOf(changes));
    } else {
      // The whole state already includes all earlier changes in this batch.
      batch.text = writeRecord(wholeRecord(whole()));
      batch.snapshot = snapshot;
    }
    batch.done.push(done);
    this.writeWaiting();
  }

  private writeWaiting(): void {
    const { disk, next, waiting } = this;
    if (this.isWriting || waiting === undefined) return;
    this.isWriting = true;
    this.waiting = undefined;
    const { text, snapshot, done } = waiting;
    const isAddition = snapshot === undefined;
    const file = isAddition ? fileOf(next) : BASE;
    const content = isAddition
      ? additionContent(file, text)
      : baseContent({ state: text, snapshot, first: next });
    disk.write(UNFINISHED, content);
    this.sync(UNFINISHED, () => {
      disk.rename(UNFINISHED, file);
      this.sync(file, () => {
        if (isAddition) {
          this.next++;
        } else {
          readBack(disk, BASE, content);
          this.removeObsoleteFiles();
        }
        this.isWriting = false;
        for (const callback of done) callback();
        this.writeWaiting();
      });
    });
  }

  private sync(file: string, then: () => void): void {
    this.disk.flush(file, (error) => {
      if (error !== undefined) throw error;
      then();
    });
  }

  /**
   * Removes obsolete incremental files without waiting. It is harmless if a crash restores them.
   */
  private removeObsoleteFiles(): void {
    const { disk, next } = this;
    for (; this.oldest < next; this.oldest++) {
      const file = fileOf(this.oldest);
      if (!disk.exists(file)) continue;
      disk.remove(file);
      this.sync(file, nothing);
    }
  }
}

function nothing(): void {}
