/**
 * One replica of the tree, with the atomic broadcast that orders all changes (§4.2). Raft takes the
 * place of Zab. A follower forwards its clients' writes to the leader.
 */
import type { RaftRules, StateMachine } from '../../raft/index.ts';
import type { Env } from '../../sim/index.ts';
import { type Connection, Connections, type Receiver } from '../parts/connection.ts';
import {
  announcingRaftRules,
  serveWithCheckQuorum,
  type ServiceReplica,
} from '../parts/service.ts';
import type { ClientConnection, ZooKeeperConfig, ZooKeeperServer } from './contract.ts';
import { MajorityContact } from './majority-contact.ts';
import type { Request } from './messages.ts';
import { SessionTracker } from './session-tracker.ts';
import type { ClientEntry, Entry, Outcome, Tree, TreeState } from './tree.ts';

/** A message to the leader: an entry for the log, or the sessions whose clients are alive. */
export type ToLeader = { readonly entry: ClientEntry } | { readonly heard: readonly number[] };

/**
 * The event that a replica reports to the checks after it applies a log entry. `state` is the
 * replica's own mutable state, so copy it before storing it.
 */
export interface AppliedEvent {
  readonly type: 'applied';
  readonly entry: Entry;
  readonly outcome: Outcome;
  readonly state: TreeState;
}

export interface ReplicaConfig {
  readonly servers: readonly string[];
  readonly sessionMs: number;
  /** True to disconnect all clients while no majority can be reached. Default: false. */
  readonly dropsIsolated?: boolean;
  /** Default: the leader announces each commit at once, as in Zab. */
  readonly raftRules?: RaftRules;
  readonly tree: Tree;
  readonly createServer: (config: ZooKeeperConfig) => ZooKeeperServer;
  readonly report: (event: AppliedEvent) => void;
}

export class Replica implements StateMachine {
  private readonly env: Env;
  private readonly config: ReplicaConfig;
  private readonly server: ZooKeeperServer;
  private readonly sessions: SessionTracker;
  private readonly connections: Connections;
  private readonly log: ServiceReplica;
  private readonly contact: MajorityContact;
  private readonly clients = new Set<ClientConnection>();
  private toLeader: Connection | undefined;
  private toLeaderSince = 0;
  private wasLeader = false;

  constructor(env: Env, config: ReplicaConfig) {
    const { tree, sessionMs, raftRules = announcingRaftRules } = config;
    this.env = env;
    this.config = config;
    this.server = config.createServer({ tree, sessionMs, submit: (entry) => this.send({ entry }) });
    this.sessions = new SessionTracker(env, sessionMs);
    this.contact = new MajorityContact(env, config.servers.length, sessionMs / 3);
    this.connections = new Connections(env, sessionMs / 20, (link) => this.accept(link));
    this.log = serveWithCheckQuorum(env, config.servers, this, { rules: raftRules });
    this.tick();
  }

  get isLeader(): boolean {
    return this.log.isLeader();
  }

  /**
   * Accepts a connection from a client, or from a server that believes this one to be the leader.
   */
  private accept(link: () => Connection): Receiver {
    let client: ClientConnection | undefined;
    return {
      receive: (message) => {
        if (!('op' in (message as object))) return this.onFollower(link(), message as ToLeader);
        client ??= this.clientConnectionOf(link());
        const request = message as Request;
        if (request.op !== 'connect' && this.isIsolated()) this.drop(client);
        else this.server.onRequest(client, request);
      },
      closed: () => {
        if (client !== undefined && this.clients.delete(client)) this.server.onClosed(client);
      },
    };
  }

  /** Returns true if this server must not serve clients, because it cannot reach a majority. */
  private isIsolated(): boolean {
    // The leader's acknowledgements prove its majority, because it closes the connection otherwise.
    const { heardAt = 0 } = this.toLeader ?? {};
    if (heardAt > this.toLeaderSince) this.contact.confirm(heardAt);
    return this.config.dropsIsolated === true && this.contact.isLost;
  }

  private drop(client: ClientConnection): void {
    client.close();
    this.server.onClosed(client);
  }

  private onFollower(link: Connection, message: ToLeader): void {
    if (this.isLeader) this.contact.onFollower(link.peer);
    this.onForwarded(message);
    if (this.isIsolated()) this.connections.close(link);
  }

  private clientConnectionOf(link: Connection): ClientConnection {
    const client: ClientConnection = {
      id: link.id,
      get heardAt() {
        return link.heardAt;
      },
      send: (message) => link.send(message),
      close: () => {
        this.clients.delete(client);
        this.connections.close(link);
      },
    };
    this.clients.add(client);
    return client;
  }

  // --- the atomic broadcast ---------------------------------------------------------------------

  /**
   * Sends a message to the leader over an ordered connection, which keeps each client's writes in
   * order.
   */
  private send(message: ToLeader): void {
    const leader = this.log.leader();
    if (leader === this.env.id) return this.onForwarded(message);
    const { heardAt = 0, peer } = this.toLeader ?? {};
    const isSilent = this.env.monotonic() - heardAt > this.config.sessionMs / 3;
    if (leader !== peer || isSilent) this.reconnect(leader);
    this.toLeader?.send(message);
  }

  private reconnect(leader: string | undefined): void {
    if (this.toLeader !== undefined) this.connections.close(this.toLeader);
    this.toLeaderSince = this.env.monotonic();
    const receiver = { receive: () => {}, closed: () => void (this.toLeader = undefined) };
    this.toLeader = leader === undefined ? undefined : this.connections.connect(leader, receiver);
  }

  /**
   * Handles a message addressed to the leader, or drops it if this server is no longer the leader.
   * Dropping a write is safe: the tree detects the gap in the connection's write numbers, and
   * rejects the writes that follow.
   */
  private onForwarded(message: ToLeader): void {
    if (!this.isLeader) return;
    const heard = 'entry' in message ? [message.entry.session] : message.heard;
    for (const session of heard) this.sessions.touch(session);
    if ('entry' in message) this.append(message.entry);
  }

  private append(entry: Entry): void {
    this.log.submit(entry, () => {});
  }

  /**
   * Periodically reports the live sessions to the leader. On the leader, also expires the sessions
   * that have been silent for too long.
   */
  private tick(): void {
    const { env, config, sessions } = this;
    env.show({ role: this.isLeader ? 'leader' : 'follower' });
    if (this.isIsolated()) for (const client of this.clients) this.drop(client);
    const heard = this.server.checkConnections();
    if (!Array.isArray(heard)) {
      throw new TypeError(`checkConnections() must return an array, not ${JSON.stringify(heard)}`);
    }
    this.send({ heard });
    // A new leader appends a no-op entry. Until an entry of its own term commits, it cannot know
    // which earlier entries are committed (Raft paper, §8).
    if (this.isLeader && !this.wasLeader) this.append({ op: 'lead' });
    this.wasLeader = this.isLeader;
    if (this.isLeader) for (const entry of sessions.expiries(config.tree)) this.append(entry);
    else sessions.reset();
    env.setTimer(config.sessionMs / 6, () => this.tick());
  }

  // --- the state machine ------------------------------------------------------------------------

  doOp(entry: Entry): true {
    const { tree, report } = this.config;
    const outcome = tree.doOp(entry);
    this.contact.confirm(this.env.monotonic());
    this.env.show({ zxid: tree.zxid });
    report({ type: 'applied', entry, outcome, state: tree.state });
    this.env.point('server:applied-before-reply');
    this.server.onApplied(entry, outcome, tree.zxid);
    return true;
  }

  snapshot(): string {
    return this.config.tree.snapshot();
  }

  restore(snapshot: string): void {
    this.config.tree.restore(snapshot);
    this.server.onRestored();
  }
}
