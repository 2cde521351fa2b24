/**
 * The replicated state of ZooKeeper: Hunt, Konar, Junqueira and Reed, USENIX ATC 2010, §2.1 and
 * §2.2. It consists of the tree of znodes and the sessions, and changes only by log entries.
 */
import { JsonMachine } from '../parts/json-machine.ts';

/** A znode. Its path, such as `/app/config`, is its key in the tree. */
export interface Znode {
  readonly data: string;
  readonly version: number;
  /** The ID of the session that owns this ephemeral znode, or 0 if the znode is not ephemeral. */
  readonly owner: number;
  /** The number of sequential children that have ever been created. */
  readonly sequence: number;
}

/** The replicated state of a session. */
export interface Session {
  /** The number of the session's current connection. A later connection has a higher one. */
  readonly connection: number;
  /** The number of writes from the session's current connection that have been applied. */
  readonly writes: number;
}

/**
 * A request that goes through the replicated log. A `delete` or `setData` succeeds only if its
 * `version` equals the znode's version, or is -1.
 */
export type Write =
  | {
      readonly op: 'create';
      readonly path: string;
      readonly data: string;
      readonly isEphemeral?: boolean;
      readonly isSequential?: boolean;
    }
  | { readonly op: 'delete'; readonly path: string; readonly version: number }
  | {
      readonly op: 'setData';
      readonly path: string;
      readonly data: string;
      readonly version: number;
    }
  /** A no-op write. A server that has applied it has applied all earlier writes. */
  | { readonly op: 'sync' };

/** The client connection from which a log entry came. */
export interface Origin {
  readonly session: number;
  /** The sequence number of the connection. A client increases it each time it reconnects. */
  readonly connection: number;
  /**
   * The `id` of the `ClientConnection`. The server uses it to send the reply to the right client.
   */
  readonly link: string;
}

/** A log entry that a server submits for a client. */
export type ClientEntry =
  | (Origin & { readonly op: 'connect' })
  | (Origin & {
      readonly op: 'write';
      /** The write's position among the writes of its connection, starting at 0. */
      readonly number: number;
      readonly write: Write & { readonly id: number };
    });

/**
 * A log entry. Besides the clients' entries, the leader appends `expire` to end a session, and the
 * no-op `lead` when it has been elected.
 */
export type Entry =
  | ClientEntry
  | (Omit<Origin, 'link'> & { readonly op: 'expire' })
  | { readonly op: 'lead' };

export type WriteError = 'no node' | 'node exists' | 'bad version' | 'not empty' | 'ephemeral';

/** The result of applying an entry. */
export interface Outcome {
  /**
   * False if the entry changed nothing, because its session has ended or moved, or because an
   * earlier write on its connection was lost.
   */
  readonly isValid: boolean;
  /** The session's ID. Set only for a valid `connect`. */
  readonly session?: number;
  readonly error?: WriteError;
  /** The path of the node that was created. */
  readonly path?: string;
  /** The znodes that were created, deleted or modified. */
  readonly changed: readonly string[];
  /**
   * The paths of the znodes whose list of children changed. A deleted znode is included as well.
   */
  readonly childrenChanged: readonly string[];
}

/** The tree's key decisions, one function each. Tests override a function to inject a bug. */
export const treeRules = {
  /**
   * Returns true if all earlier writes on the connection were applied: FIFO client order (§2.3).
   */
  isNext: (entry: Entry & { op: 'write' }, { connection, writes }: Session): boolean =>
    entry.connection === connection && entry.number === writes,
  /** Returns the sequence number for the next sequential child. Deletions never lower it (§2.1). */
  nextSequence: ({ sequence }: Znode, _children: readonly string[]): number => sequence,
};
export type TreeRules = typeof treeRules;

const ROOT: Znode = { data: '', version: 0, owner: 0, sequence: 0 };
const NOTHING: Outcome = { isValid: true, changed: [], childrenChanged: [] };
const INVALID: Outcome = { ...NOTHING, isValid: false };

export const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';

/** The znodes, by path. */
export type Nodes = Readonly<Record<string, Znode>>;

/** Returns the full paths of a znode's children. */
export function childrenIn(nodes: Nodes, path: string): string[] {
  return Object.keys(nodes).filter((other) => other !== '/' && parentOf(other) === path);
}

export interface TreeState {
  zxid: number;
  readonly nodes: Record<string, Znode>;
  readonly sessions: Record<number, Session>;
}

export class Tree extends JsonMachine<TreeState> {
  private readonly rules: TreeRules;

  constructor(rules: TreeRules) {
    super({ zxid: 0, nodes: { '/': ROOT }, sessions: {} });
    this.rules = rules;
  }

  /** The number of entries that have been applied. */
  get zxid(): number {
    return this.state.zxid;
  }

  /** Returns a znode, or undefined if it does not exist. */
  node(path: string): Znode | undefined {
    return this.state.nodes[path];
  }

  /** Returns the full paths of a znode's children. */
  children(path: string): string[] {
    return childrenIn(this.state.nodes, path);
  }

  /** Returns a session, or undefined if it has not started or has ended. */
  session(id: number): Session | undefined {
    return this.state.sessions[id];
  }

  doOp(entry: Entry): Outcome {
    this.state.zxid++;
    if (entry.op === 'write') return this.write(entry);
    if (entry.op === 'connect') return this.connect(entry);
    return entry.op === 'expire' ? this.expire(entry) : NOTHING;
  }

  // --- sessions ---------------------------------------------------------------------------------

  /** Starts a session, or moves it to a new connection. A new session's ID is its entry's zxid. */
  private connect({ session, connection }: Entry & { op: 'connect' }): Outcome {
    const id = session === 0 ? this.zxid : session;
    const before = session === 0 ? { connection: 0 } : this.session(session);
    if (before === undefined || connection <= before.connection) return INVALID;
    this.state.sessions[id] = { connection, writes: 0 };
    return { ...NOTHING, session: id };
  }

  /** Ends a session, and deletes its ephemeral znodes. */
  private expire({ session, connection }: Entry & { op: 'expire' }): Outcome {
    if (this.session(session)?.connection !== connection) return INVALID;
    delete this.state.sessions[session];
    const changed = Object.entries(this.state.nodes)
      .filter(([, { owner }]) => owner === session)
      .map(([path]) => path);
    for (const path of changed) delete this.state.nodes[path];
    return { isValid: true, changed, childrenChanged: [...changed.map(parentOf), ...changed] };
  }

  // --- writes -----------------------------------------------------------------------------------

  private write(entry: Entry & { op: 'write' }): Outcome {
    const { write, session: id } = entry;
    const session = this.session(id);
    if (session === undefined || !this.rules.isNext(entry, session)) return INVALID;
    this.state.sessions[id] = { ...session, writes: session.writes + 1 };
    if (write.op === 'sync') return NOTHING;
    return write.op === 'create' ? this.create(write, id) : this.change(write);
  }

  private create(write: Write & { op: 'create' }, session: number): Outcome {
    const { data, isEphemeral = false, isSequential = false } = write;
    const parent = parentOf(write.path);
    const parentNode = this.node(parent);
    if (parentNode === undefined) return { ...NOTHING, error: 'no node' };
    if (parentNode.owner !== 0) return { ...NOTHING, error: 'ephemeral' };
    const number = this.rules.nextSequence(parentNode, this.children(parent));
    const path = isSequential ? `${write.path}${String(number).padStart(10, '0')}` : write.path;
    if (this.node(path) !== undefined) return { ...NOTHING, error: 'node exists' };
    if (isSequential) this.state.nodes[parent] = { ...parentNode, sequence: number + 1 };
    this.state.nodes[path] = { data, version: 0, owner: isEphemeral ? session : 0, sequence: 0 };
    return { isValid: true, path, changed: [path], childrenChanged: [parent] };
  }

  private change(write: Write & { op: 'delete' | 'setData' }): Outcome {
    const { path, version } = write;
    const node = this.node(path);
    if (node === undefined) return { ...NOTHING, error: 'no node' };
    if (version !== -1 && version !== node.version) return { ...NOTHING, error: 'bad version' };
    if (write.op === 'setData') {
      this.state.nodes[path] = { ...node, data: write.data, version: node.version + 1 };
      return { isValid: true, changed: [path], childrenChanged: [] };
    }
    // The root cannot be deleted, because no znode could be created afterwards.
    if (path === '/') return { ...NOTHING, error: 'not empty' };
    if (this.children(path).length > 0) return { ...NOTHING, error: 'not empty' };
    delete this.state.nodes[path];
    return { isValid: true, changed: [path], childrenChanged: [parentOf(path), path] };
  }
}
