import type { Bug } from '../../framework/authoring/index.ts';
import type { RedoRecord } from './contract.ts';
import { Recovery } from './recovery.ts';
import type { AuroraLayers } from './reference.ts';
import { type LogStream, ReadReplica } from './replica.ts';
import { applyRecords, isAnnulled } from './segment-log.ts';
import { type Change, StorageNode } from './storage.ts';
import { Writer } from './writer.ts';

class GapSkippingWriter extends Writer {
  protected override completeCount(): number {
    return this.inFlight.findLastIndex(({ acks }) => acks.size >= this.config.writeQuorum) + 1;
  }
}

class UnflushedStorageNode extends StorageNode {
  protected override persist(change: Change, done: () => void): void {
    this.log.write(change, done);
  }
}

class EagerReplica extends ReadReplica {
  protected override apply(stream: LogStream): void {
    super.apply({ ...stream, vdl: Infinity });
  }
}

class UnlimitedWriter extends Writer {
  protected override canAllocate(): boolean {
    return true;
  }
}

class GapIgnoringStorageNode extends StorageNode {
  protected override readPage(page: string, at: number): { value?: unknown } {
    const records = this.segment.above(0).filter((one) => one.page === page && one.lsn <= at);
    return { value: applyRecords(records.toSorted((a, b) => a.lsn - b.lsn)) };
  }
}

class SclIgnoringWriter extends Writer {
  protected override knownScls(): ReadonlyMap<string, number> {
    return new Map();
  }
}

class UnbatchedWriter extends Writer {
  protected override takeSendable(added: Writer['inFlight']): Writer['inFlight'] {
    return added;
  }
}

class PageShippingWriter extends Writer {
  protected override forStorage({ row, ...record }: RedoRecord): RedoRecord {
    const changed = [...this.changed].filter(([, { page }]) => page === record.page);
    const rows = [...this.pages!.pageWith(row!), ...changed.map(([key, one]) => [key, one.value])];
    return { ...record, value: Object.fromEntries(rows) };
  }
}

class WholeLogRecovery extends Recovery {
  protected override readonly isBrief: boolean = false;
}

class UnrepairedStorageNode extends StorageNode {
  protected override repair(): void {
    this.finishRepair();
  }
}

class SinglePeerStorageNode extends StorageNode {
  protected override repair(): void {
    super.repair(1);
  }
}

class ForgetfulReplica extends ReadReplica {
  protected override hasCaughtUp(): boolean {
    return true;
  }
}

/**
 * It reads the whole log, so that a lost record shows as a lower VDL, not as an unreadable page.
 */
class IncompleteRecovery extends WholeLogRecovery {
  protected override complete(_records: readonly RedoRecord[], done: () => void): void {
    done();
  }
}

class RecordHidingStorageNode extends StorageNode {
  protected override recordsForRecovery(above: number): RedoRecord[] {
    return this.segment.above(above).filter(({ lsn }) => !isAnnulled(this.segment.truncation, lsn));
  }
}

const wholeLog: Partial<AuroraLayers> = {
  makeAuroraWriter: (env, config) => new Writer(env, config, new WholeLogRecovery(env, config)),
};

const DURABLE = 'an acknowledged commit survives every failure that leaves a read quorum';

export const bugs: readonly Bug<AuroraLayers>[] = [
  {
    id: 'AU1',
    title: 'The writer commits after three acknowledgements instead of four',
    guarantee: DURABLE,
    lesson:
      'Recovery reads from only three of the six storage nodes. If a committed record is on ' +
      'only three nodes, recovery may read from the other three and miss the record.',
    scenarios: ['aurora/two-halves'],
    layers: {
      makeAuroraWriter: (env, config) =>
        new Writer(env, { ...config, writeQuorum: config.writeQuorum - 1 }),
    },
  },
  {
    id: 'AU2',
    title: 'The writer treats its log as complete despite a gap in the acknowledged records',
    guarantee: DURABLE,
    lesson:
      'Recovery stops at the first gap in the log, and annuls every record above the gap. The ' +
      'writer may therefore commit a record only when that record and all earlier records have ' +
      'four acknowledgements each.',
    scenarios: ['aurora/gap'],
    layers: { makeAuroraWriter: (env, config) => new GapSkippingWriter(env, config) },
  },
  {
    id: 'AU3',
    title: 'The writer serves reads without checking its lease',
    guarantee: 'a read sees every transaction that committed before it started',
    lesson:
      'Storage nodes reject the writes of a replaced writer, because its epoch is old. But the ' +
      'writer serves reads from its own cache, so only a lease check prevents stale reads.',
    scenarios: ['aurora/deposed-writer', 'aurora/deposed-server'],
    layers: {
      makeAuroraWriter: (env, config) => new Writer(env, { ...config, isLeaseHeld: () => true }),
    },
  },
  {
    id: 'AU4',
    title: 'A storage node acknowledges a record before it is flushed',
    guarantee: DURABLE,
    lesson:
      'If all zones lose power at once, a record that was only in memory is lost on all six ' +
      'storage nodes. A node must flush a record to disk before acknowledging it.',
    scenarios: ['aurora/power-failure'],
    layers: { makeStorageNode: (env, config) => new UnflushedStorageNode(env, config) },
  },
  {
    id: 'AU5',
    title: 'The read replica applies log records that are not yet durable',
    guarantee: 'a read replica returns only the results of committed transactions',
    lesson:
      'Recovery may annul any record above the volume durable LSN (VDL). A replica that has ' +
      'applied such a record has then returned a value that was never committed.',
    scenarios: ['aurora/gap'],
    layers: { makeReadReplica: (env, config) => new EagerReplica(env, config) },
  },
  {
    id: 'AU6',
    title: 'Recovery does not copy the recovered records to a write quorum',
    guarantee: 'a transaction that one recovery has found is also found by every later recovery',
    lesson:
      'Recovery may find a record that only one storage node has. It must copy the record to ' +
      'four nodes, or else the failure of that one node loses the record.',
    scenarios: ['aurora/single-copy'],
    layers: {
      makeAuroraWriter: (env, config) =>
        new Writer(env, config, new IncompleteRecovery(env, config)),
    },
  },
  {
    id: 'AU7',
    title: 'The writer ignores the LSN allocation limit',
    guarantee: 'recovery annuls every record above the volume durable LSN (VDL)',
    lesson:
      'Recovery annuls a fixed number of LSNs above the last durable record. That number is ' +
      'the allocation limit. If the old writer used a higher LSN, its record survives ' +
      'recovery, and the new writer assigns the same LSN to a different record.',
    scenarios: ['aurora/backlog'],
    layers: { makeAuroraWriter: (env, config) => new UnlimitedWriter(env, config) },
  },
  {
    id: 'AU8',
    title: 'A page is read from a storage node that has a gap in its log',
    guarantee: 'a read sees every transaction that committed before it started',
    lesson:
      'The writer reads a page from a single storage node, without a quorum. That node must ' +
      'have every log record that could have changed the page. Here neither side checks that.',
    scenarios: ['aurora/stale-segment'],
    layers: {
      makeStorageNode: (env, config) => new GapIgnoringStorageNode(env, config),
      makeAuroraWriter: (env, config) => new SclIgnoringWriter(env, config),
    },
  },
  {
    id: 'AU9',
    title: 'A restarted replica serves reads before it has caught up',
    guarantee: 'a read replica never returns older data than it has returned before',
    lesson:
      "A restart erases the replica's pages, so reads must wait until the replica has rebuilt " +
      'them.',
    scenarios: ['aurora/replica-restart'],
    layers: { makeReadReplica: (env, config) => new ForgetfulReplica(env, config) },
  },
  {
    id: 'AU10',
    title: 'Recovery ignores the records that a storage node considers annulled',
    guarantee: DURABLE,
    lesson:
      "A node's truncation may come from a recovery that was interrupted, and the next recovery " +
      'may have adopted the same records. Only the truncation with the highest epoch counts. ' +
      'The loss shows at once if recovery reads the whole log, as it does here.',
    scenarios: ['aurora/failovers'],
    layers: {
      makeStorageNode: (env, config) => new RecordHidingStorageNode(env, config),
      ...wholeLog,
    },
  },
  {
    id: 'AU11',
    title: 'Recovery reads two nodes of each protection group instead of three',
    guarantee: DURABLE,
    lesson: 'A commit needs four of six nodes, so two nodes may both have missed it.',
    scenarios: ['aurora/failovers'],
    layers: {
      makeAuroraWriter: (env, config) =>
        new Writer(env, { ...config, readQuorum: config.readQuorum - 1 }),
    },
  },
  {
    id: 'AU12',
    title: 'A storage node with a new disk serves requests without being repaired',
    guarantee: DURABLE,
    lesson:
      'An empty segment counts towards a read quorum, but has forgotten the records that it ' +
      'acknowledged. Recovery can then miss a commit.',
    scenarios: ['aurora/repair'],
    layers: { makeStorageNode: (env, config) => new UnrepairedStorageNode(env, config) },
  },
  {
    id: 'AU13',
    title: 'A lost segment is repaired from one peer instead of a read quorum',
    guarantee: DURABLE,
    lesson:
      'Any one segment may lack recent commits. Only three segments together are sure to have ' +
      'them all.',
    scenarios: ['aurora/repair'],
    layers: { makeStorageNode: (env, config) => new SinglePeerStorageNode(env, config) },
  },
  {
    id: 'AU14',
    title: 'The writer sends whole pages instead of redo records',
    guarantee:
      'the traffic of a commit depends on the size of its changes, not on that of the pages',
    lesson:
      'Every change then costs a page for each of the six copies. Six copies are affordable ' +
      'only because the storage nodes apply small records themselves.',
    class: 'performance',
    scenarios: ['aurora/traffic'],
    layers: { makeAuroraWriter: (env, config) => new PageShippingWriter(env, config) },
  },
  {
    id: 'AU15',
    title: 'Recovery downloads the whole log',
    guarantee: 'the work of a recovery does not grow with the length of the log',
    lesson:
      'The storage nodes already apply the log. A new writer only has to find where the ' +
      'durable log ends.',
    class: 'performance',
    scenarios: ['aurora/traffic'],
    layers: wholeLog,
  },
  {
    id: 'AU16',
    title: 'The writer does not track how complete each segment is',
    guarantee: 'a page read needs one request to one storage node',
    lesson:
      'Without the segment complete LSN (SCL) of each node, the writer has to try nodes until ' +
      'one has all records up to the read point.',
    class: 'performance',
    scenarios: ['aurora/traffic'],
    layers: { makeAuroraWriter: (env, config) => new SclIgnoringWriter(env, config) },
  },
  {
    id: 'AU17',
    title: 'A busy writer sends the records of each transaction separately',
    guarantee: 'under load, a transaction costs at most one request per copy',
    lesson:
      'Each transaction then costs six requests per protection group that it changes. Aurora ' +
      'needs less than one, because many transactions share each batch.',
    class: 'performance',
    scenarios: ['aurora/write-only'],
    layers: { makeAuroraWriter: (env, config) => new UnbatchedWriter(env, config) },
  },
];
