import type { Bug } from '../../harness/index.ts';
import type { RedoRecord } from './contract.ts';
import { Recovery } from './recovery.ts';
import type { AuroraLayers } from './reference.ts';
import { type LogStream, ReadReplica } from './replica.ts';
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
  protected override apply({ records }: LogStream): void {
    super.apply({ records, vdl: Infinity });
  }
}

class UnlimitedWriter extends Writer {
  protected override canAllocate(): boolean {
    return true;
  }
}

class GapIgnoringStorageNode extends StorageNode {
  protected override readPage(page: string, at: number): { value?: unknown } {
    let lsn = at;
    while (lsn > 0 && this.records.get(lsn)?.page !== page) lsn--;
    return lsn === 0 ? {} : { value: this.records.get(lsn)!.value };
  }
}

class ForgetfulReplica extends ReadReplica {
  protected override hasCaughtUp(): boolean {
    return true;
  }
}

class IncompleteRecovery extends Recovery {
  protected override complete(_records: readonly RedoRecord[], done: () => void): void {
    done();
  }
}

const DURABLE = 'an acknowledged commit survives every failure that leaves a read quorum';

export const bugs: readonly Bug<AuroraLayers>[] = [
  {
    id: 'AU1',
    title: 'Three acknowledgements are enough',
    guarantee: DURABLE,
    lesson:
      'Recovery reads three of six nodes. It is certain to find a record only if four have it.',
    scenarios: ['aurora/two-halves'],
    layers: {
      makeAuroraWriter: (env, config) =>
        new Writer(env, { ...config, writeQuorum: config.writeQuorum - 1 }),
    },
  },
  {
    id: 'AU2',
    title: 'The VCL is the highest record with four acknowledgements',
    guarantee: DURABLE,
    lesson:
      'Recovery stops at the first gap in the log, and annuls every record above it. The volume ' +
      'complete LSN (VCL) must therefore not pass a record that has fewer than four ' +
      'acknowledgements.',
    scenarios: ['aurora/gap'],
    layers: { makeAuroraWriter: (env, config) => new GapSkippingWriter(env, config) },
  },
  {
    id: 'AU3',
    title: 'The writer serves reads without checking its lease',
    guarantee: 'a read sees every transaction that committed before it started',
    lesson:
      'Epochs stop the writes of a replaced writer. Its reads come ' +
      'from its cache, so only the lease stops them.',
    scenarios: ['aurora/deposed-writer'],
    layers: {
      makeAuroraWriter: (env, config) => new Writer(env, { ...config, isLeaseHeld: () => true }),
    },
  },
  {
    id: 'AU4',
    title: 'A storage node acknowledges a record before it is flushed',
    guarantee: DURABLE,
    lesson: 'Six copies in memory do not survive a power failure in all zones.',
    scenarios: ['aurora/power-failure'],
    layers: { makeStorageNode: (env, config) => new UnflushedStorageNode(env, config) },
  },
  {
    id: 'AU5',
    title: 'The replica applies records above the VDL',
    guarantee: 'a replica shows only committed transactions',
    lesson:
      'Recovery may annul any record above the volume durable LSN (VDL). A replica that has ' +
      'applied such a record has then returned a value that was never committed.',
    scenarios: ['aurora/gap'],
    layers: { makeReadReplica: (env, config) => new EagerReplica(env, config) },
  },
  {
    id: 'AU6',
    title: 'Recovery does not copy the records that it adopts',
    guarantee: 'a transaction that one recovery has adopted survives the next',
    lesson:
      'Recovery may find a record on a single node. The record ' +
      'is not durable until four nodes have it.',
    scenarios: ['aurora/single-copy'],
    layers: {
      makeAuroraWriter: (env, config) =>
        new Writer(env, config, new IncompleteRecovery(env, config)),
    },
  },
  {
    id: 'AU7',
    title: 'The writer ignores the LSN allocation limit',
    guarantee: 'recovery annuls every record above the VDL',
    lesson:
      'Recovery annuls records only up to the allocation limit. A record above the limit ' +
      'survives, although the next writer reuses its LSN.',
    scenarios: ['aurora/backlog'],
    layers: { makeAuroraWriter: (env, config) => new UnlimitedWriter(env, config) },
  },
  {
    id: 'AU8',
    title: 'A storage node serves a page despite a gap in its log',
    guarantee: 'a read sees every transaction that committed before it started',
    lesson:
      'A page is read without a quorum, so the node must have every record that may change it.',
    scenarios: ['aurora/stale-segment'],
    layers: { makeStorageNode: (env, config) => new GapIgnoringStorageNode(env, config) },
  },
  {
    id: 'AU9',
    title: 'A restarted replica serves reads before it has caught up',
    guarantee: 'a replica never shows an older state than it has shown before',
    lesson:
      "A restart erases the replica's pages, so reads must wait until the replica has rebuilt " +
      'them.',
    scenarios: ['aurora/replica-restart'],
    layers: { makeReadReplica: (env, config) => new ForgetfulReplica(env, config) },
  },
];
