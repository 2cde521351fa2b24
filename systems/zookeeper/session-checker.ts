/** Checks everything that one client receives against the guarantees of a session (§2.3). */
import { fleet, type Tester } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { type ClientListener, ZooKeeper } from './client.ts';
import type { ZooKeeperObserver } from './invariants.ts';
import {
  isRead,
  type Read,
  type Reply,
  type Request,
  watchedBy,
  type WatchEvent,
} from './messages.ts';
import { childrenIn, parentOf } from './tree.ts';
import { valueText } from '../../framework/common/value-text.ts';

/** The ZooKeeper-specific parameters of a scenario. */
export interface EnsembleParams {
  readonly servers: number;
  readonly sessionMs: number;
  readonly dropsIsolated: boolean;
  /** True if the clients of an experiment use a lock. Only `zookeeper/chaos` has this parameter. */
  readonly locks?: boolean;
}

/** The objects that a client's checks need: the running test, and the recorded tree states. */
export interface ClientContext {
  readonly t: Tester<EnsembleParams, unknown>;
  readonly observer: ZooKeeperObserver;
}

/**
 * Creates a ZooKeeper client, with a `SessionChecker` that verifies each reply and watch event.
 * @param servers the servers that the client may use. Default: all
 */
export function connect(
  env: Env,
  context: ClientContext,
  servers: readonly string[] = fleet('s', context.t.params.servers),
): ZooKeeper {
  return new ZooKeeper(
    env,
    servers,
    context.t.params.sessionMs,
    new SessionChecker(env.id, context),
  );
}

export const EXPIRY_CHECK = 'every request fails once its session has expired';

const WRITES: readonly string[] = ['create', 'delete', 'setData', 'sync'];

class SessionChecker implements ClientListener {
  private readonly client: string;
  private readonly t: ClientContext['t'];
  private readonly observer: ZooKeeperObserver;
  private seen = 0;
  /** The session that the client's last `connect` continued or started. */
  private session = 0;
  private pending: { readonly id: number; readonly sentMs: number }[] = [];
  /** The time at which the client sent its last completed write. */
  private wroteMs = -Infinity;
  /** Maps each of the client's active watches to the zxid of the read that set it. */
  private readonly watches = new Map<string, number>();

  constructor(client: string, { t, observer }: ClientContext) {
    this.client = client;
    this.t = t;
    this.observer = observer;
  }

  onSend({ id }: Request): void {
    this.pending.push({ id, sentMs: this.t.world.now() });
  }

  onConnectionLost(): void {
    this.pending = [];
    this.watches.clear();
  }

  onEvent({ event, zxid }: WatchEvent): void {
    const { t, client } = this;
    this.checkZxid(zxid);
    t.expect(
      'a client receives events only for the znodes that it watches',
      this.watches.delete(event),
      () => ({
        message: `${client} received an event for ${event}, on which it has no watch`,
        kind: `${client} is told that ${event} has changed, and does not watch that`,
      }),
    );
  }

  onReply(reply: Reply, request: Request | undefined): void {
    const { t, client } = this;
    this.checkZxid(reply.zxid);
    for (const [watch, since] of this.watches) {
      const hasChanged = this.observer.hasChanged(watch, since, reply.zxid);
      t.expect(
        'a client receives a watch event before it can read the change',
        !hasChanged,
        () => ({
          message:
            `${client} set a watch on ${watch} at zxid ${since}, and got a reply that reflects a ` +
            `change to it (zxid ${reply.zxid}) before it got the watch event`,
          kind: `${client} watches ${watch} since ${since}, and is answered from ${reply.zxid}`,
        }),
      );
    }
    const next = this.pending.shift();
    t.expect('results come in the order of requests', next?.id === reply.id, () => ({
      message:
        `${client} got the reply to request ${reply.id}, ` +
        (next === undefined ? 'but had no pending request' : `but request ${next.id} was next`),
      kind: `${client} is answered request ${reply.id} before ${next?.id}`,
    }));
    if (request === undefined || next === undefined) return;
    this.checkExpiry(request, reply, next.sentMs);
    this.checkSessionIsLive(request, reply);
    if (request.op === 'create' && request.isSequential) this.checkSequence(reply);
    if (isRead(request)) this.checkRead(request, reply);
  }

  private checkZxid(zxid: number): void {
    const { t, client, seen } = this;
    t.expect('the zxids that a client sees never decrease', zxid >= seen, () => ({
      message: `${client} saw zxid ${seen}, and then zxid ${zxid}`,
      kind: `${client} has seen the state after ${seen} entries, then that after ${zxid}`,
    }));
    this.seen = zxid;
    t.reveal('seen', client, () => zxid);
  }

  /**
   * Checks that a session did not expire too early. Each write passes through the leader, which
   * renews the session, so a session cannot expire soon after a write.
   */
  private checkExpiry({ op }: Request, { error }: Reply, sentMs: number): void {
    const { t, client } = this;
    if (error === 'session expired') {
      const silentMs = t.world.now() - this.wroteMs;
      // Require only 75% of the session timeout, because the leader's clock may run up to 30% fast.
      t.expect(
        'the session of an active client does not expire',
        silentMs > 0.75 * t.params.sessionMs,
        () => ({
          message:
            `the session of ${client} expired only ${silentMs} ms after its last write, but the ` +
            `session timeout is ${t.params.sessionMs} ms`,
          kind: `${client} has lost its session ${silentMs} ms after a write`,
        }),
      );
    } else if (WRITES.includes(op)) this.wroteMs = sentMs;
  }

  private checkSessionIsLive(request: Request, { zxid, error, session = 0 }: Reply): void {
    const { t, client } = this;
    if (request.op === 'connect') this.session = request.session || session;
    const expiredAt = this.observer.expiries.get(this.session) ?? Infinity;
    if (error === 'session expired') return t.count('expired sessions');
    t.expect(EXPIRY_CHECK, zxid < expiredAt, () => ({
      message:
        `the session of ${client} expired at zxid ${expiredAt}, but its ${request.op} request ` +
        `was served at zxid ${zxid}`,
      kind: 'a request of an expired session was served',
    }));
  }

  private checkSequence({ zxid, path }: Reply): void {
    if (path === undefined) return;
    const { sequentialNodes } = this.observer;
    const other = sequentialNodes.find((node) => {
      const hasLowerNumber = node.path.slice(-10) < path.slice(-10);
      return parentOf(node.path) === parentOf(path) && node.zxid < zxid !== hasLowerNumber;
    });
    sequentialNodes.push({ zxid, path });
    this.t.expect('sequential nodes are numbered in order', other === undefined, () => ({
      message:
        `${this.client} created ${path} at zxid ${zxid}, and ${other!.path} was created at ` +
        `zxid ${other!.zxid}, but the later znode must have the higher sequence number`,
      kind: `${this.client} has created ${path} in entry ${zxid}, out of order with ${other!.path}`,
    }));
  }

  private checkRead(read: Read, reply: Reply): void {
    const { t, client } = this;
    const { zxid, error } = reply;
    t.expect(
      'a read returns the state at the zxid in its reply',
      this.matchesTree(read, reply),
      () => ({
        message:
          `${client} called ${read.op}(${read.path}), and the reply ` +
          `does not match the tree at zxid ${zxid}: ${valueText(reply)}`,
        kind: `after entry ${zxid}, ${client} is told of ${read.path}: ${JSON.stringify(reply)}`,
      }),
    );
    const setsWatch = read.watch === true && (error === undefined || read.op === 'exists');
    if (setsWatch) this.watches.set(watchedBy(read), zxid);
  }

  private matchesTree(
    { op, path }: Read,
    { zxid, data, version, children, error }: Reply,
  ): boolean {
    const nodes = this.observer.nodesAt(zxid);
    const node = nodes[path];
    if (node === undefined) return error === 'no node';
    if (op !== 'getChildren') return node.data === data && node.version === version;
    return String(childrenIn(nodes, path).toSorted()) === String(children?.toSorted());
  }
}
