import type { Bug } from '../../harness/index.ts';
import type { ClientConnection } from './contract.ts';
import { isRead, type Reply, type Request } from './messages.ts';
import type { ZooKeeperLayers } from './reference.ts';
import { type Client, Server } from './server.ts';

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
 * A server that inserts a sync before each read. The sync gets a fractional request ID, which keeps
 * the requests in order and shows that the client must not see its reply.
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

export const bugs: readonly Bug<ZooKeeperLayers>[] = [
  {
    id: 'ZK1',
    title: 'A server accepts a client that has seen more than it has',
    guarantee: 'a session never sees an older state after a newer one',
    lesson:
      'Servers lag by different amounts. A client that moves sends the last zxid it saw, and ' +
      'a server that has not reached that zxid must reject it.',
    scenarios: ['zookeeper/cut-off'],
    layers: { rules: { mayConnect: () => true } },
  },
  {
    id: 'ZK2',
    title: 'A reply overtakes the watch event for the same change',
    guarantee: 'a client is notified of a change before it sees the changed state',
    lesson:
      'A client relies on what it has read until its watch triggers. If new state arrives first, ' +
      'the client mixes it with the old state.',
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
      "Some of a client's writes can be lost with a leader, while later ones reach the next " +
      'leader. A configuration is then marked as ready although a part of it is missing.',
    scenarios: ['zookeeper/configuration'],
    layers: { rules: { isNext: (write, session) => write.connection === session.connection } },
  },
  {
    id: 'ZK5',
    title: 'A follower replies to sync by itself',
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
      'The count falls when a child is deleted. A number is then reused, and a new client jumps ' +
      'ahead in the queue for a lock.',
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
];
