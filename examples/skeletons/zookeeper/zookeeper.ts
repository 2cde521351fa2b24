/** Your implementation of a ZooKeeper server. README.md describes the task. */
import type { Env } from 'faultlab/sim';
import type {
  ClientConnection,
  Entry,
  MakeZooKeeperServer,
  Outcome,
  Request,
  ZooKeeperConfig,
  ZooKeeperServer,
} from 'faultlab/systems/zookeeper';

class Server implements ZooKeeperServer {
  readonly env: Env;
  readonly config: ZooKeeperConfig;

  constructor(env: Env, config: ZooKeeperConfig) {
    this.env = env;
    this.config = config;
  }

  /** Called for each request, in the order in which the client sent them. */
  onRequest(_connection: ClientConnection, _request: Request): void {
    // Your code here: read from config.tree, and pass connects and writes to config.submit.
  }

  /** Called when a client has closed its connection. */
  onClosed(_connection: ClientConnection): void {
    // Your code here: discard the state that you keep for this connection.
  }

  /** Called just after the tree has applied a log entry. */
  onApplied(_entry: Entry, _outcome: Outcome, _zxid: number): void {
    // Your code here: trigger watches, and reply if the entry came from one of your connections.
  }

  /** Called when a snapshot has replaced the tree. */
  onRestored(): void {
    // Your code here: `onApplied` is not called for the log entries that the snapshot covers, so
    // deal with the watches and requests that were waiting for them.
  }

  /** Called periodically. Returns the sessions whose clients were heard from recently. */
  checkConnections(): readonly number[] {
    // Your code here: also close each connection whose client has gone silent, or whose oldest
    // request has waited too long.
    return [];
  }
}

export const makeZooKeeperServer: MakeZooKeeperServer = (env, config) => new Server(env, config);
