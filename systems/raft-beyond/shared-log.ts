/** One log file for all groups of a node, so that one fsync serves all of their writes. */
import type { StateRecord } from '../../raft/storage/record.ts';
import { recordOf, replayRecords, type Storage, wholeRecord } from '../../raft/storage/storage.ts';
import type { Env } from '../../sim/index.ts';
import { WriteAheadLog } from '../parts/write-ahead-log.ts';

/**
 * A change to one group's state. A record with a snapshot replaces that group's earlier records.
 */
interface GroupRecord {
  readonly group: number;
  readonly record: StateRecord;
  readonly snapshot?: string | undefined;
}

export class SharedLog {
  private readonly env: Env;
  private readonly log: WriteAheadLog<readonly GroupRecord[]>;
  /**
   * The records that were read from disk on startup, by group, from each group's last snapshot on.
   */
  private readonly recovered = new Map<number, GroupRecord[]>();
  /** The writes that wait for the next fsync. */
  private batch: { readonly change: GroupRecord; readonly done: () => void }[] = [];
  private isSyncing = false;

  constructor(env: Env) {
    this.env = env;
    this.log = new WriteAheadLog(env);
    for (const change of this.log.found.flat()) {
      const earlier = change.snapshot === undefined ? this.recovered.get(change.group) : undefined;
      if (earlier === undefined) this.recovered.set(change.group, [change]);
      else earlier.push(change);
    }
  }

  /** Returns the storage interface through which one Raft group reads and writes this log. */
  storageOf(group: number): Storage {
    return {
      recover: () => {
        const changes = this.recovered.get(group) ?? [];
        const records = changes.map(({ record }) => record);
        return replayRecords('log', records, changes[0]?.snapshot);
      },
      persist: (changes, whole, done) => {
        const { snapshot } = changes;
        const record = snapshot === undefined ? recordOf(changes) : wholeRecord(whole());
        this.batch.push({ change: { group, record, snapshot }, done });
        this.syncSoon();
      },
    };
  }

  /** Schedules an fsync of all batched writes after the current event, unless one is running. */
  private syncSoon(): void {
    if (this.isSyncing || this.batch.length === 0) return;
    this.isSyncing = true;
    this.env.setTimer(0, () => {
      const { batch } = this;
      this.batch = [];
      this.env.point('node:before-shared-sync');
      const changes = batch.map(({ change }) => change);
      this.log.force(changes, () => {
        this.isSyncing = false;
        for (const { done } of batch) done();
        this.syncSoon();
      });
    });
  }
}
