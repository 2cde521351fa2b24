/**
 * The client library (§2.2). It keeps one session, which moves between servers as they fail. Once
 * the session has expired, every request fails until the application asks for a new session.
 */
import type { Env } from '../../sim/index.ts';
import { type Connection, Connections } from '../parts/connection.ts';
import {
  type Connect,
  type Read,
  type Reply,
  type Request,
  watchedBy,
  type WatchEvent,
} from './messages.ts';
import type { Write } from './tree.ts';

/** The result of a request. After `connection lost`, a write may or may not have taken effect. */
export type Result = Omit<Reply, 'error'> & {
  readonly error?: Reply['error'] | 'connection lost' | 'bad path';
};

/** Returns true if a request failed because its connection or its session has ended. */
export function isInterrupted({ error }: Result): boolean {
  return error === 'connection lost' || error === 'session expired';
}

/** Returns false if a request has a relative path, or one with an empty component. */
function hasValidPath(request: Read | Write): boolean {
  if (!('path' in request)) return true;
  const suffix = request.op === 'create' && request.isSequential === true ? '0' : '';
  return /^(\/|(\/[^/]+)+)$/.test(request.path + suffix);
}

interface Call {
  readonly request: Request;
  readonly done: (result: Result) => void;
}

/** Receives a client's traffic in order, so that a test can check it. */
export interface ClientListener {
  onSend(request: Request): void;
  /**
   * Called for each reply that the client receives.
   * @param request the request that the reply belongs to, or undefined if none has the reply's ID
   */
  onReply(reply: Reply, request: Request | undefined): void;
  onEvent(event: WatchEvent): void;
  onConnectionLost(): void;
}

export class ZooKeeper {
  /** The session's ID, or 0 while the client has none. */
  session = 0;
  /** The last zxid (position in the replicated log) that the client has seen. */
  zxid = 0;
  private readonly env: Env;
  private readonly servers: readonly string[];
  private readonly sessionMs: number;
  private readonly listener: ClientListener | undefined;
  private readonly connections: Connections;
  private link: Connection | undefined;
  private connection = 0;
  private isConnected = false;
  private isExpired = false;
  private sentAt = 0;
  private lastId = 0;
  private readonly waiting: Call[] = [];
  /** The requests that are queued until the client is connected to a server. */
  private readonly unsent: Call[] = [];
  private readonly watches = new Map<string, (() => void)[]>();

  constructor(env: Env, servers: readonly string[], sessionMs: number, listener?: ClientListener) {
    this.env = env;
    this.servers = env.random.shuffle([...servers]);
    this.sessionMs = sessionMs;
    this.listener = listener;
    this.connections = new Connections(env, sessionMs / 20);
    this.connect();
    this.checkConnection();
  }

  /**
   * Sends a request. Requests may be pipelined, and their results arrive in order.
   * @param onChange called once if the result of a read with `watch` may have changed
   */
  request(request: Read | Write, onChange?: () => void): Promise<Result> {
    return new Promise((done) => {
      const call = { request: { ...request, id: this.nextId() }, done };
      if (!hasValidPath(request)) return this.fail(call, 'bad path');
      if (this.isExpired) return this.fail(call, 'session expired');
      if (onChange !== undefined && 'watch' in request) {
        const event = watchedBy(request);
        this.watches.set(event, [...(this.watches.get(event) ?? []), onChange]);
      }
      if (this.isConnected) this.send(call);
      else this.unsent.push(call);
    });
  }

  /**
   * Starts a new session if the current one has expired. The library never does this on its own,
   * because the application may still rely on a znode of the old session, such as a lock.
   */
  replaceExpiredSession(): void {
    if (!this.isExpired) return;
    this.isExpired = false;
    this.session = 0;
    this.connectSoon();
  }

  /** Returns a number that this client has not used before. */
  nextId(): number {
    return ++this.lastId;
  }

  private fail({ request, done }: Call, error: Result['error']): void {
    done({ id: request.id, zxid: this.zxid, error });
  }

  private send(call: Call): void {
    this.waiting.push(call);
    this.sentAt = this.env.monotonic();
    this.listener?.onSend(call.request);
    this.link?.send(call.request);
  }

  /** Connects to the next server, which accepts only if it has applied the client's last zxid. */
  private connect(): void {
    const server = this.servers[this.connection++ % this.servers.length]!;
    const receiver = {
      receive: (message: unknown) => this.onMessage(message as Reply | WatchEvent),
      closed: () => this.reconnect(),
    };
    this.link = this.connections.connect(server, receiver);
    const { session, connection, zxid } = this;
    const request: Connect = { op: 'connect', session, connection, zxid };
    this.send({
      request: { ...request, id: 0 },
      done: (result) => {
        if (result.error === 'connection lost') return;
        if (result.session === undefined) return session === 0 ? this.reconnect() : this.expire();
        this.session = result.session;
        this.isConnected = true;
        for (const call of this.unsent.splice(0)) this.send(call);
      },
    });
  }

  private onMessage(message: Reply | WatchEvent): void {
    this.zxid = message.zxid;
    if ('event' in message) {
      this.listener?.onEvent(message);
      return this.triggerWatches([message.event]);
    }
    const index = this.waiting.findIndex(({ request }) => request.id === message.id);
    const [call] = index < 0 ? [] : this.waiting.splice(index, 1);
    this.listener?.onReply(message, call?.request);
    call?.done(message);
  }

  private triggerWatches(events: Iterable<string>): void {
    for (const event of [...events]) {
      const watching = this.watches.get(event) ?? [];
      this.watches.delete(event);
      for (const onChange of watching) onChange();
    }
  }

  private expire(): void {
    this.isExpired = true;
    this.disconnect();
    for (const call of this.unsent.splice(0)) this.fail(call, 'session expired');
  }

  private reconnect(): void {
    this.disconnect();
    this.connectSoon();
  }

  private connectSoon(): void {
    this.env.setTimer(this.sessionMs / 50, () => this.connect());
  }

  /**
   * Closes the connection. Fails the pending requests, and triggers all watches so that the
   * application reads again.
   */
  private disconnect(): void {
    if (this.link !== undefined) this.connections.close(this.link);
    this.link = undefined;
    this.isConnected = false;
    this.listener?.onConnectionLost();
    for (const call of this.waiting.splice(0)) this.fail(call, 'connection lost');
    this.triggerWatches(this.watches.keys());
  }

  /**
   * Sends a ping after a third of the session timeout without a request, and switches to another
   * server after two thirds without a message from the server (§4.4).
   */
  private checkConnection(): void {
    const { env, sessionMs, link } = this;
    const now = env.monotonic();
    if (link !== undefined && now - link.heardAt > (2 * sessionMs) / 3) this.reconnect();
    else if (now - this.sentAt > sessionMs / 3) {
      this.sentAt = now;
      link?.send({ id: 0, op: 'ping' } satisfies Request);
    }
    env.setTimer(sessionMs / 12, () => this.checkConnection());
  }
}
