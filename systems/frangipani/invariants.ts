import type { Check, Cluster, EventInvariant, Tester } from '../../framework/authoring/index.ts';
import { fsck, walk } from './fsck.ts';
import type { LockService } from './lock-service.ts';
import type { FrangipaniEvent, Petal } from './petal.ts';

/** A copy of the directory tree and of each lease's state, which the viewer displays. */
export interface Snapshot {
  readonly paths: readonly { readonly path: string; readonly version: number }[];
  readonly leases: readonly {
    readonly server: string;
    readonly state: string;
    readonly locks: string;
    readonly records: number;
  }[];
}

/**
 * Gives the checks and the viewer access to the state of Petal and the lock service. A user's
 * implementation never replaces these two services, so their state can be read directly.
 */
export class FrangipaniObserver {
  petal: Petal | undefined;
  locks: LockService | undefined;
  private readonly t: Tester<unknown, unknown>;

  constructor(t: Tester<unknown, unknown>) {
    this.t = t;
  }

  onEvent(event: FrangipaniEvent): void {
    if (event.type === 'expired') {
      this.t.count('expired leases');
      this.t.count(`expired leases of ${event.server}`);
    }
    if (event.type === 'recovered') this.t.count('recoveries');
    const { petal, locks } = this;
    if (petal !== undefined && locks !== undefined)
      this.t.reveal('services', '', () => snapshotOf(petal, locks));
  }
}

function snapshotOf({ blocks, logs }: Petal, { leases, holders }: LockService): Snapshot {
  const paths = walk(blocks);
  const nameOf = (inode: number): string => paths.find(([, one]) => one === inode)?.[0] ?? 'a file';
  return {
    paths: paths.map(([path, inode]) => ({ path, version: blocks.get(`i${inode}`)?.version ?? 0 })),
    leases: leases.map(({ server, state }, id) => ({
      server,
      state,
      locks: holders
        .filter(({ lease }) => lease === id)
        .map(({ inode, mode }) => `${nameOf(inode)} (${mode === 'shared' ? 'R' : 'W'})`)
        .join(', '),
      records: logs.get(id)?.length ?? 0,
    })),
  };
}

export const oneUncompletedChange: EventInvariant<FrangipaniEvent, FrangipaniObserver> = {
  name: 'at most one log has changes to a block that are not on disk yet',
  needs: [],
  isObserved: true,
  start: (observer) => (event) => {
    if (event.type !== 'logged') return undefined;
    const { blocks, logs } = observer.petal!;
    const serverOf = (lease: number): string => observer.locks!.leases[lease]!.server;
    for (const name of Object.keys(event.record.changes)) {
      const stored = blocks.get(name)?.version ?? 0;
      for (const [lease, records] of logs) {
        if (
          lease === event.lease ||
          !records.some(({ changes }) => (changes[name]?.version ?? 0) > stored)
        )
          continue;
        return {
          kind: 'two logs have unwritten changes to one block',
          message:
            `${serverOf(event.lease)} logged a change to block ${name}, but an earlier change ` +
            `to that block by ${serverOf(lease)} had not reached Petal yet`,
        };
      }
    }
    return undefined;
  },
};

export const logsKeepUncompletedChanges: EventInvariant<FrangipaniEvent, FrangipaniObserver> = {
  name: 'a log record is kept until its blocks are written',
  needs: [],
  isObserved: true,
  start(observer) {
    /** The highest version of each block that has reached Petal, even if it was overwritten. */
    const written = new Map<string, number>();
    return (event) => {
      // The lock service may report events before Petal has started.
      if (observer.petal === undefined) return undefined;
      const { blocks, logs } = observer.petal;
      if (event.type === 'written' && event.name !== undefined) {
        const { name } = event;
        written.set(name, Math.max(written.get(name) ?? 0, blocks.get(name)?.version ?? 0));
      }
      if (event.type !== 'discarded') return undefined;
      const remaining = [...logs.values()].flat();
      const discarded = event.records.flatMap(({ changes }) => Object.entries(changes));
      for (const [name, { version }] of discarded) {
        const stored = written.get(name) ?? 0;
        // Discarding a change is safe if Petal has received this version of the block, or if a log
        // still holds the same or a later version. Skip data blocks, which have no versions.
        if (!name.startsWith('i') || stored >= version) continue;
        if (remaining.some(({ changes }) => (changes[name]?.version ?? 0) >= version)) continue;
        const { server } = observer.locks!.leases[event.lease]!;
        return {
          kind: 'a logged change was discarded before it was on disk',
          message:
            `version ${version} of block ${name} was removed from the log of ${server}, but ` +
            `Petal has received only version ${stored}`,
        };
      }
      return undefined;
    };
  },
};

export const logComesFirst: EventInvariant<FrangipaniEvent, FrangipaniObserver> = {
  name: 'a block reaches Petal only after its log record',
  needs: [],
  isObserved: true,
  start(observer) {
    /** The highest version of each block that has been logged. */
    const logged = new Map<string, number>();
    return (event) => {
      if (event.type === 'logged') {
        for (const [name, { version }] of Object.entries(event.record.changes))
          logged.set(name, Math.max(version, logged.get(name) ?? 0));
      }
      if (event.type !== 'written' || event.name?.startsWith('i') !== true) return undefined;
      const { version } = observer.petal!.blocks.get(event.name)!;
      if (version <= (logged.get(event.name) ?? 0)) return undefined;
      return {
        kind: 'a block was written before its log record',
        message: `version ${version} of block ${event.name} reached Petal before any log had it`,
      };
    };
  },
};

export const fsckIsClean: Check<Cluster<FrangipaniObserver>> = {
  name: 'the file system is consistent after all logs have been replayed',
  description: 'after replaying all logs, every allocated inode has exactly one name',
  judge(_, { observer: { petal } }) {
    const problems = petal === undefined ? [] : fsck(petal.blocks, [...petal.logs.values()].flat());
    if (problems.length === 0) return undefined;
    return {
      verdict: 'violation',
      class: 'safety',
      kind: 'inconsistent tree',
      message: problems.join('; '),
    };
  },
};
