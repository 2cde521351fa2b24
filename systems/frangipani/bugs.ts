import type { Bug } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { Cache, type Lock } from './cache.ts';
import type { Block, Mount } from './contract.ts';
import { LockService } from './lock-service.ts';
import type { FrangipaniLayers } from './reference.ts';
import { FileServer } from './server.ts';

class EarlyReleaseCache extends Cache {
  protected override async release(lock: Lock, keepsShared: boolean): Promise<void> {
    const dirty = [...lock.dirty].map((name) => [name, lock.blocks.get(name)!] as const);
    lock.dirty.clear();
    await this.surrender(lock, keepsShared);
    this.env.spawn('write back', async () => {
      for (const [name, block] of dirty) await this.mount.writeBlock(name, block);
    });
  }
}

class LateLogCache extends Cache {
  protected override async log(changes: Readonly<Record<string, Block>>): Promise<void> {
    for (const [name, block] of Object.entries(changes)) {
      await this.mount.writeBlock(name, block);
      this.env.point('server:between-blocks');
    }
    await super.log(changes);
  }
}

class UnforcedLogCache extends Cache {
  protected override writeAhead(): Promise<void> {
    return Promise.resolve();
  }
}

class StaleCache extends Cache {
  protected override async surrender(lock: Lock, keepsShared: boolean): Promise<void> {
    const kept = lock.held?.mode === 'shared' ? [...lock.blocks] : [];
    await super.surrender(lock, keepsShared);
    for (const [name, block] of kept) lock.blocks.set(name, block);
  }
}

class BlindReplayServer extends FileServer {
  protected override needsReplay(): boolean {
    return true;
  }
}

class HastyReplayServer extends FileServer {
  protected override replay(name: string, block: Block): Promise<void> {
    void super.replay(name, block);
    return Promise.resolve();
  }
}

class NoRecheckServer extends FileServer {
  protected override areUnchanged(): Promise<boolean> {
    return Promise.resolve(true);
  }
}

class NoReplayLockService extends LockService {
  protected override onFenced(id: number): void {
    this.endLease(id);
  }
}

function withCache(Kind: typeof Cache): Partial<FrangipaniLayers> {
  return {
    makeFrangipaniServer: (env: Env, mount: Mount) =>
      new FileServer(env, mount, new Kind(env, mount)),
  };
}

const COHERENT = 'a server sees every change that another server has completed';

export const bugs: readonly Bug<FrangipaniLayers>[] = [
  {
    id: 'FR1',
    title: 'A server releases a lock before it has written back its dirty blocks',
    guarantee: COHERENT,
    lesson:
      'The next holder of the lock immediately reads the blocks from Petal, the shared virtual ' +
      'disk. It gets stale data unless the previous holder has written them.',
    scenarios: ['frangipani/chaos'],
    layers: withCache(EarlyReleaseCache),
  },
  {
    id: 'FR2',
    title: 'A server writes blocks before their log record',
    guarantee: 'a metadata operation takes effect completely or not at all',
    lesson:
      'An operation can change several blocks. If the server crashes after writing only some ' +
      'of them, recovery has no log record from which to finish the operation.',
    scenarios: ['frangipani/crash-at-point'],
    layers: withCache(LateLogCache),
  },
  {
    id: 'FR3',
    title: 'Recovery ignores version numbers',
    guarantee: "recovery never undoes another server's later change",
    lesson:
      'A log can still contain a change that was written to the shared disk long ago. ' +
      'Replaying it without comparing versions overwrites any later change that another server ' +
      'made to the block.',
    scenarios: ['frangipani/server-dies'],
    layers: { makeFrangipaniServer: (env, mount) => new BlindReplayServer(env, mount) },
  },
  {
    id: 'FR4',
    title: 'The locks of an expired lease are freed without recovery',
    guarantee: 'an acknowledged metadata operation survives the crash of its server',
    lesson:
      "A crashed server's latest changes may exist only in its log. If its locks are freed " +
      'before the log is replayed, other servers read stale blocks.',
    scenarios: ['frangipani/server-dies'],
    layers: { makeLockService: (env, config) => new NoReplayLockService(env, config) },
  },
  {
    id: 'FR5',
    title: 'An operation does not repeat its path lookups after taking its locks',
    guarantee: 'only one of two concurrent creations of a name succeeds',
    lesson:
      'Another server can change a directory after an operation has looked up a path, but ' +
      'before the operation has taken its locks.',
    scenarios: ['frangipani/contention'],
    layers: { makeFrangipaniServer: (env, mount) => new NoRecheckServer(env, mount) },
  },
  {
    id: 'FR6',
    title: 'A server keeps its cached blocks when it releases a shared lock',
    guarantee: COHERENT,
    lesson:
      'A shared lock is revoked because another server is about to change the blocks that it ' +
      'covers. Cached copies of those blocks become stale, and must be dropped.',
    scenarios: ['frangipani/contention'],
    layers: withCache(StaleCache),
  },
  {
    id: 'FR7',
    title: 'Recovery returns before the replayed blocks have been written',
    guarantee: 'an acknowledged metadata operation survives the crash of its server',
    lesson:
      "When recovery returns, the crashed server's log is emptied and its locks are freed. If " +
      'the replayed writes are still in flight, the next lock holder reads stale blocks from ' +
      'the shared disk.',
    scenarios: ['frangipani/slow-recovery'],
    layers: { makeFrangipaniServer: (env, mount) => new HastyReplayServer(env, mount) },
  },
  {
    id: 'FR8',
    title: 'A revocation writes the dirty blocks while their log records are still in memory',
    guarantee: 'a metadata operation takes effect completely or not at all',
    lesson:
      'The revoked lock covers only some blocks of an operation. If the server then crashes, ' +
      'the others are lost, and recovery has no record of them. The order is: the log, the ' +
      'blocks, the release.',
    scenarios: ['frangipani/lost-calls'],
    layers: withCache(UnforcedLogCache),
  },
];
