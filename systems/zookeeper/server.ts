/**
 * The part of a ZooKeeper server that handles clients (§4.4). Writes go through the replicated log.
 * Reads use the local copy of the tree, which is fast but may be stale.
 */
import type { Env } from '../../sim/index.ts';
import type { ClientConnection, ZooKeeperConfig, ZooKeeperServer } from './contract.ts';
import {
  childrenOf,
  type Connect,
  isRead,
  type Read,
  type Reply,
  type Request,
  watchedBy,
} from './messages.ts';
import type { Entry, Origin, Outcome, Write } from './tree.ts';

/** The server's key decisions, one function each. Tests override a function to inject a bug. */
export const serverRules = {
  /** Returns true if the server has applied everything that a connecting client has seen (§4.4). */
  mayConnect: (seen: number, applied: number): boolean => applied >= seen,
  /** Sends the watch events for a change before the replies that could reveal the change (§2.3). */
  announce(sendEvents: () => void, sendReplies: () => void): void {
    sendEvents();
    sendReplies();
  },
};
export type ServerRules = typeof serverRules;

/** The state of one connection. It is local to this server, and a crash loses it. */
export interface Client {
  readonly connection: ClientConnection;
  /**
   * The ID of the client's session, or 0 while the client waits for a new session to be created.
   */
  session: number;
  /** The sequence number of this connection. A client increases it each time it reconnects. */
  number: number;
  /** The requests that have no reply yet, oldest first. */
  readonly pending: { readonly request: Request; readonly since: number }[];
  /** The number of writes that were submitted for this connection. */
  writes: number;
  readonly watches: Set<string>;
}

export class Server implements ZooKeeperServer {
  private readonly env: Env;
  private readonly config: ZooKeeperConfig;
  private readonly rules: ServerRules;
  private readonly clients = new Map<ClientConnection, Client>();

  constructor(env: Env, config: ZooKeeperConfig, rules: ServerRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
  }

  // --- requests ---------------------------------------------------------------------------------

  onRequest(connection: ClientConnection, request: Request): void {
    const client = this.clientOf(connection);
    if (request.op === 'ping') return;
    if (request.op === 'connect') return this.connect(client, request);
    this.enqueue(client, request);
    if (isRead(request)) this.executeReads(client);
    else this.submitWrite(client, request);
  }

  /**
   * Handles a `connect` request. A session that the local tree knows is accepted at once, so that
   * its client can read without waiting for the leader.
   */
  private connect(client: Client, request: Request & Connect): void {
    const { tree, submit } = this.config;
    const { id, session } = request;
    if (!this.rules.mayConnect(request.zxid, tree.zxid)) return this.disconnect(client);
    client.session = session;
    client.number = request.connection;
    if (tree.session(session) === undefined) this.enqueue(client, request);
    else this.reply(client, { id, zxid: tree.zxid, session });
    submit({ ...originOf(client), op: 'connect' });
  }

  private submitWrite(client: Client, write: Request & Write): void {
    this.config.submit({ ...originOf(client), op: 'write', number: client.writes++, write });
  }

  /**
   * Executes the reads at the head of a client's queue, and stops at the first write. A read thus
   * never overtakes an earlier write of its client (FIFO client order, §2.3).
   */
  private executeReads(client: Client): void {
    for (;;) {
      const next = client.pending[0]?.request;
      if (next === undefined || !isRead(next)) return;
      client.pending.shift();
      this.executeRead(client, next);
    }
  }

  protected executeRead(client: Client, request: Request & Read): void {
    const { tree } = this.config;
    const { id, op, path, watch } = request;
    const { zxid } = tree;
    const node = tree.node(path);
    // Only `exists` can set a watch on a znode that does not exist (§2.2).
    if (watch && (node !== undefined || op === 'exists')) client.watches.add(watchedBy(request));
    if (node === undefined) this.reply(client, { id, zxid, error: 'no node' });
    else if (op === 'getChildren') this.reply(client, { id, zxid, children: tree.children(path) });
    else this.reply(client, { id, zxid, data: node.data, version: node.version });
  }

  // --- applied entries --------------------------------------------------------------------------

  onApplied(entry: Entry, outcome: Outcome, zxid: number): void {
    this.rules.announce(
      () => this.triggerWatches(outcome, zxid),
      () => this.complete(entry, outcome, zxid),
    );
  }

  /** Sends an event for each watch on something that changed. A watch triggers once (§2.1). */
  private triggerWatches({ changed, childrenChanged }: Outcome, zxid: number): void {
    const events = [...changed, ...childrenChanged.map(childrenOf)];
    for (const { connection, watches } of this.clients.values()) {
      for (const event of events) if (watches.delete(event)) connection.send({ event, zxid });
    }
    if (changed.length > 0) this.env.point('server:event-before-reply');
  }

  /**
   * Replies to the request that produced a log entry, if its client is connected to this server.
   * Also closes the connections whose session the entry has ended or moved.
   */
  private complete(entry: Entry, outcome: Outcome, zxid: number): void {
    if (entry.op === 'lead') return;
    for (const client of this.clients.values()) {
      const isSender = entry.op !== 'expire' && entry.link === client.connection.id;
      if (isSender && entry.op === 'connect') this.completeConnect(client, outcome, zxid);
      else if (isSender) this.completeWrite(client, outcome, zxid);
      else if (outcome.isValid && supersedes(entry, client)) this.disconnect(client);
    }
  }

  private completeConnect(client: Client, { isValid, session }: Outcome, zxid: number): void {
    if (isConnecting(client)) {
      client.session = session ?? 0;
      this.replyToOldest(client, { zxid, session, error: isValid ? undefined : 'session expired' });
    } else if (!isValid) {
      // The client's session has expired or moved to another connection. This server had already
      // accepted the session, based on a stale copy of the tree, so close the connection.
      this.disconnect(client);
    }
  }

  private completeWrite(client: Client, { isValid, path, error }: Outcome, zxid: number): void {
    if (!isValid) return this.disconnect(client);
    // Skip the reply if no request is waiting for it. That happens when this server submitted the
    // write before it crashed.
    if (client.pending.length === 0 || isConnecting(client)) return;
    this.replyToOldest(client, { zxid, path, error });
  }

  private replyToOldest(client: Client, result: Omit<Reply, 'id'>): void {
    this.reply(client, { id: client.pending.shift()!.request.id, ...result });
    this.executeReads(client);
  }

  /**
   * Disconnects all clients after a snapshot has replaced the tree. The snapshot does not show
   * which changes happened, so watches and pending requests cannot be completed.
   */
  onRestored(): void {
    for (const client of this.clients.values()) this.disconnect(client);
  }

  // --- connections ------------------------------------------------------------------------------

  checkConnections(): number[] {
    const { sessionMs } = this.config;
    const now = this.env.monotonic();
    const alive: number[] = [];
    for (const client of this.clients.values()) {
      const silentMs = now - client.connection.heardAt;
      // Close a connection whose oldest request has waited too long. A log entry that is lost in a
      // leader change produces no error, so its request would otherwise wait forever.
      const waitedMs = now - (client.pending[0]?.since ?? now);
      if (waitedMs > sessionMs / 3 || silentMs > sessionMs) this.disconnect(client);
      else if (silentMs <= sessionMs / 6) alive.push(client.session);
    }
    return alive;
  }

  onClosed(connection: ClientConnection): void {
    this.clients.delete(connection);
  }

  protected clientOf(connection: ClientConnection): Client {
    let client = this.clients.get(connection);
    if (client === undefined) {
      client = { connection, session: 0, number: 0, pending: [], writes: 0, watches: new Set() };
      this.clients.set(connection, client);
    }
    return client;
  }

  private enqueue(client: Client, request: Request): void {
    client.pending.push({ request, since: this.env.monotonic() });
  }

  protected reply({ connection }: Client, reply: Reply): void {
    connection.send(reply);
  }

  private disconnect({ connection }: Client): void {
    this.clients.delete(connection);
    connection.close();
  }
}

function originOf({ session, number, connection }: Client): Origin {
  return { session, connection: number, link: connection.id };
}

function isConnecting({ pending }: Client): boolean {
  return pending[0]?.request.op === 'connect';
}

/** Returns true if an entry ends the client's session, or moves it to a newer connection. */
function supersedes(entry: Exclude<Entry, { op: 'lead' }>, { session, number }: Client): boolean {
  if (entry.op === 'write' || session === 0 || entry.session !== session) return false;
  // The client may have given up on a `connect`, and have opened a newer connection since.
  return entry.op === 'expire' || entry.connection >= number;
}
