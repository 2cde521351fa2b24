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
  /** A name that no other connection has. */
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
  /** Called just after the tree has applied the log entry number `zxid`, on every server. */
  onApplied(entry: Entry, outcome: Outcome, zxid: number): void;
  /** Called when a snapshot has replaced the tree, which skips some calls of `onApplied`. */
  onRestored(): void;
  /**
   * Called every `sessionMs / 6`. Closes the connections that are stuck or silent.
   * @returns the sessions whose clients were heard from since the last call, which keeps them alive
   */
  checkConnections(): readonly number[];
}

/** The settings of a server. */
export interface ZooKeeperConfig {
  /** This server's copy of the tree. It may be arbitrarily far behind. */
  readonly tree: Pick<Tree, 'zxid' | 'node' | 'children' | 'session'>;
  /** Sends an entry to the leader, for the log. It may be lost without notice. */
  readonly submit: (entry: ClientEntry) => void;
  /** The time after which the leader ends the session of a silent client, in ms. */
  readonly sessionMs: number;
}

/** Creates a server with no open connections. Called when a node starts, and after each crash. */
export type MakeZooKeeperServer = (env: Env, config: ZooKeeperConfig) => ZooKeeperServer;

/** The crash points of a server. Faultlab itself triggers the first one, before `onApplied`. */
export const crashPoints: readonly string[] = [
  'server:applied-before-reply',
  'server:event-before-reply',
];
