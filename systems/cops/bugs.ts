import type { Bug } from '../../framework/authoring/index.ts';
import { ClientLibrary } from './client.ts';
import { type Dependency, type ReplicatedWrite, SERVER_NUMBERS, type Write } from './messages.ts';
import type { CopsLayers } from './reference.ts';
import { CopsServer } from './server.ts';

class UncheckedServer extends CopsServer {
  protected override checkDependencies(_: ReplicatedWrite, done: () => void): void {
    done();
  }
}

class LogOrderServer extends CopsServer {
  /** The last write that has arrived from each origin. */
  private readonly lastFrom = new Map<number, Dependency>();

  protected override checkDependencies(write: ReplicatedWrite, done: () => void): void {
    const origin = write.version % SERVER_NUMBERS;
    const last = this.lastFrom.get(origin);
    const earlier = last !== undefined && last.version < write.version ? [last] : [];
    this.lastFrom.set(origin, write);
    super.checkDependencies({ ...write, nearest: [...write.nearest, ...earlier] }, done);
  }
}

class LastDependencyServer extends CopsServer {
  protected override checkDependencies(write: ReplicatedWrite, done: () => void): void {
    super.checkDependencies({ ...write, nearest: write.nearest.slice(-1) }, done);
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

/** A buggy client that implements a get transaction as parallel gets, with no second round. */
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
const SNAPSHOT =
  'a get transaction returns a causally consistent snapshot of the keys that it reads';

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
    title: 'A client does not record the versions that it reads as dependencies',
    guarantee: VISIBILITY,
    lesson:
      'A put depends on every version that its client has read. Only the client knows which ' +
      'versions those are, so it must send them with the put.',
    scenarios: ['cops/album'],
    seam: 'contract',
    layers: { makeCopsClient: (...args) => new ForgetfulClient(...args) },
  },
  {
    id: 'CO4',
    title: 'Version numbers come from the wall clock instead of a Lamport clock',
    guarantee: 'a put wins over every version that its client has seen',
    lesson:
      'The highest version of a key wins. If a server with a fast clock wrote the current ' +
      'value, a later put at another server gets a lower version, and is lost.',
    scenarios: ['cops/clock-skew'],
    seam: 'contract',
    layers: { makeCopsServer: (...args) => new WallClockServer(...args) },
  },
  {
    id: 'CO5',
    title: 'A get transaction has only one round',
    guarantee: SNAPSHOT,
    lesson:
      'The servers execute the gets of a transaction at different times. The value of key A ' +
      'may therefore depend on a newer version of key B than the transaction has read. A ' +
      'second round must fetch that version of B.',
    scenarios: ['cops/access-list', 'cops/chaos'],
    seam: 'contract',
    layers: { makeCopsClient: (...args) => new OneRoundClient(...args) },
  },
  {
    id: 'CO6',
    title: 'The second round of a get transaction reads the newest version',
    guarantee: SNAPSHOT,
    lesson:
      'The second round must read exactly the version that the results of the first round ' +
      'depend on. A newer version can have further dependencies, which would need a third ' +
      'round.',
    scenarios: ['cops/access-list'],
    seam: 'contract',
    layers: { makeCopsClient: (...args) => new NewestVersionClient(...args) },
  },
  {
    id: 'CO7',
    title: 'A dependency is forgotten as soon as it is committed everywhere',
    guarantee: SNAPSHOT,
    lesson:
      'Suppose that a write to key A depends on a write to key B. A slow get transaction may ' +
      'have read B before both writes, and A after them. It needs the dependency to notice ' +
      'that its value of B is too old.',
    scenarios: ['cops/access-list'],
    seam: 'contract',
    layers: { makeCopsServer: (...args) => new EarlyForgettingServer(...args) },
  },
  {
    id: 'CO8',
    title: 'A restarted server forgets the Lamport time that it announced for the checkpoint',
    guarantee: SNAPSHOT,
    lesson:
      'Clients drop dependencies on versions below the global checkpoint. If a restart sets a ' +
      "server's Lamport clock back, a new put can get such a low version, and dependencies on " +
      'that put are dropped too early.',
    scenarios: ['cops/restarted-clock'],
    seam: 'contract',
    layers: { makeCopsServer: (...args) => new TimeForgettingServer(...args) },
  },
  {
    id: 'CO9',
    title: 'A server commits the writes of another datacenter in the order of their arrival',
    guarantee: 'a replicated write waits only for its own dependencies',
    lesson:
      'This is a log in disguise. It is causally consistent, but one write whose dependency ' +
      'is late hides every later write from the same server.',
    class: 'liveness',
    scenarios: ['cops/independent-writes'],
    seam: 'contract',
    layers: { makeCopsServer: (...args) => new LogOrderServer(...args) },
  },
  {
    id: 'CO10',
    title: 'A replicated write waits for only one of its nearest dependencies',
    guarantee: VISIBILITY,
    lesson:
      'A client can read several unrelated versions before a put. None of them implies the ' +
      'others, so each needs its own dep_check.',
    scenarios: ['cops/slow-links'],
    seam: 'contract',
    layers: { makeCopsServer: (...args) => new LastDependencyServer(...args) },
  },
];
