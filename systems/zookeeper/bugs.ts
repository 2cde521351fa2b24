import type { Bug } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import type { ClientConnection, ZooKeeperConfig } from './contract.ts';
import { isRead, type Reply, type Request } from './messages.ts';
import type { ZooKeeperLayers } from './reference.ts';
import { type Client, Server, type ServerRules } from './server.ts';

class EagerReadServer extends Server {
  override onRequest(connection: ClientConnection, request: Request): void {
    if (isRead(request)) this.executeRead(this.clientOf(connection), request);
    else super.onRequest(connection, request);
  }
}

class LocalSyncServer extends Server {
  override onRequest(connection: ClientConnection, request: Request): void {
    const { id, op } = request;
    super.onRequest(connection, op === 'sync' ? { id, op: 'exists', path: '/' } : request);
  }
}

/**
 * A server that inserts a `sync` before each read. The `sync` gets the read's request ID minus 0.5,
 * so that IDs still increase. The server drops replies with a fractional ID, which hides the `sync`
 * from the client.
 */
class SyncingServer extends Server {
  override onRequest(connection: ClientConnection, request: Request): void {
    if (isRead(request)) super.onRequest(connection, { id: request.id - 0.5, op: 'sync' });
    super.onRequest(connection, request);
  }

  protected override reply(client: Client, reply: Reply): void {
    if (Number.isInteger(reply.id)) super.reply(client, reply);
  }
}

/** A server that starts a new session for a client whose session it cannot find. */
class ForgivingServer extends Server {
  private readonly tree: ZooKeeperConfig['tree'];

  constructor(env: Env, config: ZooKeeperConfig, rules: ServerRules) {
    super(env, config, rules);
    this.tree = config.tree;
  }

  override onRequest(connection: ClientConnection, request: Request): void {
    const isUnknown = request.op === 'connect' && this.tree.session(request.session) === undefined;
    super.onRequest(connection, isUnknown ? { ...request, session: 0 } : request);
  }
}

export const bugs: readonly Bug<ZooKeeperLayers>[] = [
  {
    id: 'ZK1',
    title: "A server accepts a client that has seen a newer state than the server's own",
    guarantee: 'a session never sees an older state after a newer one',
    lesson:
      'Servers lag by different amounts. A client that switches servers sends the last zxid that ' +
      'it saw. A server that has not reached that zxid must reject the client.',
    scenarios: ['zookeeper/cut-off', 'zookeeper/deposed-server'],
    layers: { rules: { mayConnect: () => true } },
  },
  {
    id: 'ZK2',
    title: 'A reply overtakes the watch event for the same change',
    guarantee: 'a client is notified of a change before it sees the changed state',
    lesson:
      'A client assumes that a value it has read is current until its watch triggers. If a reply ' +
      'shows newer state before the watch event arrives, the client mixes old and new data.',
    scenarios: ['zookeeper/chaos'],
    layers: {
      rules: {
        announce(sendEvents, sendReplies) {
          sendReplies();
          sendEvents();
        },
      },
    },
  },
  {
    id: 'ZK3',
    title: 'A read does not wait for earlier writes of its session',
    guarantee: "a client's requests execute in the order in which it sent them",
    lesson:
      'A write goes through the log, but a read does not. Unless the server holds the read back, ' +
      'a client that pipelines its requests misses its own write.',
    scenarios: ['zookeeper/chaos'],
    seam: 'contract',
    layers: { makeZooKeeperServer: (...args) => new EagerReadServer(...args) },
  },
  {
    id: 'ZK4',
    title: 'A write is applied even if an earlier one was lost',
    guarantee: 'if a write takes effect, so have all earlier writes on its connection',
    lesson:
      "A leader crash can lose some of a client's pipelined writes, while later ones reach the " +
      'next leader. A client that writes a configuration and then creates a "ready" znode can ' +
      'thus mark an incomplete configuration as ready.',
    scenarios: ['zookeeper/configuration'],
    layers: { rules: { isNext: (write, session) => write.connection === session.connection } },
  },
  {
    id: 'ZK5',
    title: 'A server replies to sync without going through the leader',
    guarantee: 'a read after sync sees all writes that completed earlier',
    lesson:
      'A follower cannot tell how far behind it is. Only when its sync returns through the log ' +
      'does it know that it has applied all earlier writes.',
    scenarios: ['zookeeper/chaos'],
    seam: 'contract',
    layers: { makeZooKeeperServer: (...args) => new LocalSyncServer(...args) },
  },
  {
    id: 'ZK6',
    title: 'A sequential znode is numbered by the count of its siblings',
    guarantee: 'a later sequential znode has a higher number',
    lesson:
      'The number of siblings falls when one is deleted. A new znode can then get a lower ' +
      'sequence number than an existing one, so its client jumps the queue for a lock.',
    scenarios: ['zookeeper/locks'],
    layers: { rules: { nextSequence: (_parent, children) => children.length } },
  },
  {
    id: 'ZK7',
    title: 'Every read goes through the log',
    guarantee: 'a server replies to reads without contacting other servers',
    class: 'liveness',
    lesson:
      'The results are correct, but a read now costs as much as a write and needs a majority. ' +
      'Adding servers then lowers the read throughput instead of raising it.',
    scenarios: ['zookeeper/local-reads'],
    seam: 'contract',
    layers: { makeZooKeeperServer: (...args) => new SyncingServer(...args) },
  },
  {
    id: 'ZK8',
    title: 'An expired session is silently replaced with a new one',
    guarantee: 'every request fails once its session has expired',
    lesson:
      'A client that has paused does not know that its lock is gone. If its requests still ' +
      "succeed, it overwrites its successor's data, and its release deletes its successor's lock.",
    scenarios: ['zookeeper/expired-session'],
    seam: 'contract',
    layers: { makeZooKeeperServer: (...args) => new ForgivingServer(...args) },
  },
];
