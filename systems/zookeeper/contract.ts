/**
 * @module The contract of ZooKeeper. An implementation exports `makeZooKeeperServer`, which handles
 *   the clients of one server. Faultlab provides the replicated tree, the expiry of sessions and
 *   the clients. `faultlab init zookeeper FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';
import type { Reply, Request, WatchEvent } from './messages.ts';
import type { ClientEntry, Entry, Outcome, Tree } from './tree.ts';

export * from './messages.ts';
export type { ClientEntry, Entry, Outcome, Session, Write, Znode } from './tree.ts';

/** The server's end of an ordered connection to a client. */
export interface ClientConnection {
  /** A unique ID for this connection. */
  readonly id: string;
  /** The time of the last message from the client, on the clock of `env.monotonic`. */
  readonly heardAt: number;
  send(message: Reply | WatchEvent): void;
  /** Closes the connection. The client then considers its pending requests lost, and reconnects. */
  close(): void;
}

/** The part of a server that handles its clients. */
export interface ZooKeeperServer {
  /** Called for each request, in the order in which the client sent them. */
  onRequest(connection: ClientConnection, request: Request): void;
  /** Called when a client has closed its connection. */
  onClosed(connection: ClientConnection): void;
  /** Called on every server just after its tree of znodes has applied log entry number `zxid`. */
  onApplied(entry: Entry, outcome: Outcome, zxid: number): void;
  /**
   * Called when the server has caught up by installing a snapshot of the tree. `onApplied` is not
   * called for the log entries that the snapshot covers.
   */
  onRestored(): void;
  /**
   * Closes the connections whose client has gone silent, or whose oldest request has waited too
   * long. Faultlab calls it every `sessionMs / 6` ms.
   * @returns the IDs of the sessions whose clients sent a message since the last call. The leader
   *   renews these sessions
   */
  checkConnections(): readonly number[];
}

/** The settings of a server. */
export interface ZooKeeperConfig {
  /** This server's copy of the tree of znodes. It may lag arbitrarily far behind the leader's. */
  readonly tree: Pick<Tree, 'zxid' | 'node' | 'children' | 'session'>;
  /** Asks the leader to append an entry to the replicated log. The entry may be silently lost. */
  readonly submit: (entry: ClientEntry) => void;
  /** The time after which the leader ends the session of a silent client, in ms. */
  readonly sessionMs: number;
}

/** Creates a server with no open connections. Called when a node starts, and after each crash. */
export type MakeZooKeeperServer = (env: Env, config: ZooKeeperConfig) => ZooKeeperServer;

/**
 * The names of the steps at which scenarios can crash a server. Faultlab marks the first step
 * itself, just before it calls `onApplied`. A server marks the second by calling `env.point`.
 */
export const crashPoints: readonly string[] = [
  'server:applied-before-reply',
  'server:event-before-reply',
];
