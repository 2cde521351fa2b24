/** Clients that update an external store under a ZooKeeper lock (§2.4). */
import type { Intent, TextClerk } from '../../framework/authoring/index.ts';
import { targetsOf } from '../../sim/faults/target.ts';
import type { Env, FaultAction } from '../../sim/index.ts';
import { MarkedAppend, withoutMarks } from './marked-text.ts';
import type { ZooKeeper } from './client.ts';
import { ensureNode, leaderOf, type Lock, lock, unlock } from './recipes.ts';
import type { ZooKeeperLayers } from './reference.ts';
import { type ClientContext, connect } from './session-checker.ts';

/**
 * The lock's parent znode. Each client that holds the lock or waits for it has a child znode here.
 */
export const LOCK = '/lock';

/** The name of a node that takes the lock and never releases it. The scenario crashes this node. */
export const LOSER = 'loser';

/** The time between a client's read and its write, in ms. */
const WORK_MS = 5;

/** The name of the counter of the requests that the store rejects for their fencing tokens. */
export const FENCED = 'requests with an old token';

/** An append that starts this many ms before a fault has usually acquired the lock by then. */
const ACQUIRE_MS = 20;

const NO_LOCKS =
  'no client takes a lock here; use zookeeper --set locks=true, or zookeeper/paused-holder';

interface Access {
  readonly token: number;
  readonly key: string;
  /** The new value. Undefined for a read. */
  readonly text?: string;
}

interface StoreService {
  /**
   * Reads or replaces a key's value. Returns the previous value, or false if the store rejects the
   * request because it has seen a newer fencing token.
   */
  access(request: Access): string | false;
}

function serveStore(env: Env, isFenced: boolean): void {
  const { disk } = env;
  const texts = new Map(disk.load<[string, string][]>('texts', []));
  let highestToken = disk.load('token', 0);
  env.serve({
    access({ token, key, text }: Access): string | false {
      if (isFenced && token < highestToken) return false;
      if (token > highestToken) disk.save('token', JSON.stringify((highestToken = token)));
      const before = texts.get(key) ?? '';
      if (text !== undefined) disk.save('texts', JSON.stringify([...texts.set(key, text)]));
      return before;
    },
  });
}

/** Adds the external store, and a node that holds the lock until its session expires. */
export function addLockNodes(
  context: ClientContext,
  { lockedStore, hasLostHolder }: ZooKeeperLayers,
): void {
  const { t, observer } = context;
  if (lockedStore === 'none' && t.params.locks !== true) {
    if (t.plan.faults.some(isOnHolder)) t.warn?.(NO_LOCKS);
    return;
  }
  if (t.params.locks === true)
    t.skipCheck('watches on data', 'with locks, a client watches only whether a znode exists');
  t.addNode('store', (env) => serveStore(env, lockedStore !== 'unfenced'));
  if (lockedStore === 'none' || !hasLostHolder) return;
  t.addNode(LOSER, async (env) => {
    if (env.incarnation > 1) return;
    await env.sleep(1400);
    const zk = connect(env, context);
    await ensureNode(zk, LOCK);
    const { path } = await lock(zk, LOCK, env.id);
    const leader = (await leaderOf(zk, LOCK)) ?? env.id;
    const hasLost = !observer.newestChildren(LOCK).includes(path);
    t.expect(
      'only the holder of the lock acts as the leader',
      hasLost || leader === env.id,
      () => ({
        message: `${env.id} holds the lock (${path}), but leaderOf() returned ${leader}`,
        kind: `${env.id} holds ${path}, and ${leader} is said to lead`,
      }),
    );
  });
}

/**
 * A client that appends to a value in the external store by reading it and writing it back. It
 * holds the ZooKeeper lock meanwhile, because the store itself has no atomic append.
 */
export class LockingClient implements TextClerk {
  private readonly env: Env;
  private readonly context: ClientContext;
  private readonly zk: ZooKeeper;
  private readonly lockCreated: Promise<void>;
  private appends = 0;

  constructor(env: Env, context: ClientContext) {
    this.env = env;
    this.context = context;
    this.zk = connect(env, context);
    this.lockCreated = ensureNode(this.zk, LOCK);
  }

  get(key: string): Promise<string> {
    return this.withLock(key);
  }

  append(key: string, text: string): Promise<string> {
    return this.withLock(key, new MarkedAppend(this.env, this.appends++, text));
  }

  private async withLock(key: string, append?: MarkedAppend): Promise<string> {
    await this.lockCreated;
    for (;;) {
      const held = await lock(this.zk, LOCK, this.env.id);
      this.checkQueue(held);
      const before = await this.appendUnderLock(held.token, key, append);
      await unlock(this.zk, held);
      if (before !== false) return before;
    }
  }

  private checkQueue(held: Lock): void {
    const { t, observer } = this.context;
    const queue = observer.newestChildren(LOCK);
    const own = queue.filter((path) => path.slice(0, -10) === held.path.slice(0, -10));
    t.expect("a client has at most one znode in a lock's queue", own.length <= 1, () => ({
      message: `${this.env.id} has several znodes in the lock's queue: ${own.join(', ')}`,
      kind: own.join(' and '),
    }));
    // Check that no client with a lower sequence number is still in the lock's queue. Do not check
    // that this client still holds the lock, because its session may have expired already.
    const ahead = queue.filter((path) => path.slice(-10) < held.path.slice(-10));
    const isFirst = ahead.length === 0 || !queue.includes(held.path);
    t.expect('a lock is granted to the first client in its queue', isFirst, () => ({
      message: `${held.path} got the lock although ${ahead.join(', ')} came earlier in the queue`,
      kind: `${held.path} gets the lock before ${ahead.join(', ')}`,
    }));
  }

  /**
   * Reads or appends to a key in the store, and returns the previous value. Returns false if
   * the store rejects `token` because another client has acquired the lock since.
   */
  private async appendUnderLock(
    token: number,
    key: string,
    append?: MarkedAppend,
  ): Promise<string | false> {
    const { observer } = this.context;
    const stored = await this.access({ token, key });
    if (stored === false) return false;
    if (append === undefined) return withoutMarks(stored);
    // An earlier attempt may have succeeded although its reply was lost.
    const before = append.valueBefore(stored);
    if (before !== undefined) return before;
    observer.holder = this.env.id;
    await this.env.sleep(WORK_MS + this.msUntilFault());
    observer.holder = undefined;
    const reply = await this.access({ token, key, text: stored + append.suffix });
    return reply === false ? false : withoutMarks(stored);
  }

  /**
   * Returns how much longer this holder must work to meet a fault on the role `holder`, in ms. The
   * lock is often free, so the last append that is planned before such a fault keeps it until then.
   */
  private msUntilFault(): number {
    const { params, plan, world } = this.context.t;
    if (params.locks !== true) return 0;
    const nowMs = world.now();
    const faults = plan.faults.filter((fault) => fault.atMs > nowMs && isOnHolder(fault));
    if (faults.length === 0) return 0;
    const faultMs = Math.min(...faults.map(({ atMs }) => atMs));
    const isLater = ({ op, atMs }: Intent): boolean =>
      op === 'append' &&
      (typeof atMs !== 'number' || (nowMs < atMs && atMs <= faultMs - ACQUIRE_MS));
    return plan.clients.some(({ intents }) => intents.some(isLater)) ? 0 : faultMs - nowMs;
  }

  private async access(request: Access): Promise<string | false> {
    const { t } = this.context;
    for (;;) {
      const reply = await this.env.peer<StoreService>('store').call('access', request);
      if (reply === false && t.params.locks === true) t.count(FENCED);
      if (reply !== undefined) return reply;
    }
  }
}

function isOnHolder(fault: FaultAction): boolean {
  return targetsOf(fault).some(
    ({ target }) =>
      typeof target === 'object' &&
      'select' in target &&
      target.select.split(',').includes('holder'),
  );
}
