import type { Bug } from '../../harness/index.ts';
import { ClientLibrary } from './client.ts';
import type { Dependency, Write } from './messages.ts';
import type { CopsLayers } from './reference.ts';
import { CopsServer } from './server.ts';

class UncheckedServer extends CopsServer {
  protected override checkDependencies(_: readonly Dependency[], done: () => void): void {
    done();
  }
}

class HigherVersionServer extends CopsServer {
  protected override isCommitted({ key, version }: Dependency): boolean {
    return version <= (this.store.get(key)?.version ?? 0);
  }
}

class WallClockServer extends CopsServer {
  protected override nextTime(): number {
    return Math.max(1, Math.floor(this.env.now()));
  }
}

class EarlyForgettingServer extends CopsServer {
  protected override checkpointDelayMs(): number {
    return 0;
  }
}

class TimeForgettingServer extends CopsServer {
  protected override loadAnnouncedTime(): number {
    return 0;
  }
}

class ForgetfulClient extends ClientLibrary {
  protected override observe(write: Write | null): string | null {
    return write?.value ?? null;
  }
}

/** A client whose get transaction is only a set of parallel gets. */
export class OneRoundClient extends ClientLibrary {
  override getTransaction(keys: readonly string[]): Promise<(string | null)[]> {
    return Promise.all(keys.map((key) => this.get(key)));
  }
}

class NewestVersionClient extends ClientLibrary {
  protected override getMissing(key: string): Promise<Write | null> {
    return this.getByVersion(key);
  }
}

const VISIBILITY = 'a write becomes visible only after the writes that it depends on';
const SNAPSHOT = 'no value of a get transaction depends on a newer version of another of its keys';

export const bugs: readonly Bug<CopsLayers>[] = [
  {
    id: 'CO1',
    title: 'A replicated write is committed without dep_check',
    guarantee: VISIBILITY,
    lesson:
      'Different keys are replicated by different servers, so a write can arrive before a write ' +
      'that it depends on.',
    scenarios: ['cops/album', 'cops/chaos'],
    seam: 'contract',
    layers: { makeCopsServer: (...args) => new UncheckedServer(...args) },
  },
  {
    id: 'CO2',
    title: 'dep_check accepts any higher version of the key',
    guarantee: VISIBILITY,
    lesson:
      'A higher version may be a concurrent write from another datacenter. It does not prove ' +
      'that the dependencies of the requested version have arrived.',
    scenarios: ['cops/concurrent-puts'],
    seam: 'contract',
    layers: { makeCopsServer: (...args) => new HigherVersionServer(...args) },
  },
  {
    id: 'CO3',
    title: 'Gets do not add to the context',
    guarantee: VISIBILITY,
    lesson: 'A put also depends on what its client has read, and only the client knows that.',
    scenarios: ['cops/album'],
    seam: 'contract',
    layers: { makeCopsClient: (...args) => new ForgetfulClient(...args) },
  },
  {
    id: 'CO4',
    title: 'Versions come from the wall clock',
    guarantee: 'a put wins over every version that its client has seen',
    lesson: "If another server's clock is ahead, a later put gets a lower version and is lost.",
    scenarios: ['cops/clock-skew'],
    seam: 'contract',
    layers: { makeCopsServer: (...args) => new WallClockServer(...args) },
  },
  {
    id: 'CO5',
    title: 'A get transaction has only one round',
    guarantee: SNAPSHOT,
    lesson:
      'Each get is correct, but the servers execute the gets at different times. One result can ' +
      'therefore depend on a newer version of another key than the transaction has read.',
    scenarios: ['cops/access-list', 'cops/chaos'],
    seam: 'contract',
    layers: { makeCopsClient: (...args) => new OneRoundClient(...args) },
  },
  {
    id: 'CO6',
    title: 'The second round of a get transaction reads the newest version',
    guarantee: SNAPSHOT,
    lesson: 'The newest version can have new dependencies, which would need a third round.',
    scenarios: ['cops/access-list'],
    seam: 'contract',
    layers: { makeCopsClient: (...args) => new NewestVersionClient(...args) },
  },
  {
    id: 'CO7',
    title: 'A dependency is forgotten as soon as it is committed everywhere',
    guarantee: SNAPSHOT,
    lesson:
      'A get transaction that is still running may have read an older version of the key that a ' +
      'write depends on. It needs the dependency to detect that, and to read the key again.',
    scenarios: ['cops/access-list'],
    seam: 'contract',
    layers: { makeCopsServer: (...args) => new EarlyForgettingServer(...args) },
  },
  {
    id: 'CO8',
    title: 'The announced Lamport time is not restored after a restart',
    guarantee: SNAPSHOT,
    lesson: 'A new put can get a version below the checkpoint, so dependencies on it are dropped.',
    scenarios: ['cops/restarted-clock'],
    seam: 'contract',
    layers: { makeCopsServer: (...args) => new TimeForgettingServer(...args) },
  },
];
