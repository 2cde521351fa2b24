import type { Env, Peer } from '../sim/index.ts';

/** The interfaces of lab 3. The reference Raft and any replacement must provide them. */

/** A command to replicate. It must be plain data, and Raft never inspects it. */
export type Command = unknown;

/** The immediate result of {@link Raft.start}. */
export interface StartResult {
  /**
   * The one-based index that the command will have if it is ever committed. Meaningless if the
   * server is not the leader.
   */
  readonly index: number;
  /** The server's current term. */
  readonly term: number;
  /** True if the server believes that it is the leader. If false, the command was dropped. */
  readonly isLeader: boolean;
}

/**
 * A message from Raft to its service. Each committed entry is delivered once and in order, starting
 * at index 1 or right after a snapshot. A snapshot from the leader replaces the service's state.
 */
export type ApplyMessage =
  | { readonly kind: 'command'; readonly index: number; readonly command: Command }
  | {
      readonly kind: 'snapshot';
      /** Index of the last entry that the snapshot covers. `term` is that entry's term. */
      readonly index: number;
      readonly term: number;
      readonly snapshot: string;
    };

/**
 * Delivers a message from Raft to the service. Messages are queued in order, and the service
 * handles each in a separate event, never inside a Raft call. The returned promise resolves once
 * the service has handled the message. A Raft that sets `isSynchronous` gets no promise. It can
 * instead pass the callback `taken`, which is called once the service has handled the message.
 */
export type Apply = (message: ApplyMessage, taken?: () => void) => Promise<void> | undefined;

/**
 * Stores Raft's state and the service's snapshot across crashes. Every call is synchronous and
 * atomic, and is durable when it returns.
 */
export interface Persister {
  /** Replaces both the state and the snapshot. Pass undefined if there is no snapshot. */
  save(state: string, snapshot: string | undefined): void;
  /** Appends to the state, so that persisting new entries does not rewrite the whole log. */
  append(text: string): void;
  /** Returns the saved state followed by everything appended since. Initially empty. */
  readState(): string;
  readSnapshot(): string | undefined;
  /** Returns the size of the persisted Raft state in bytes. The course's tests limit this size. */
  stateSize(): number;
}

/**
 * A Raft server. `start`, `getState` and `snapshot` must be called from code that runs on the
 * server's own simulated node.
 */
export interface Raft {
  /**
   * Starts agreement on a command if this server is the leader, and returns immediately. There is
   * no guarantee that the command will ever be committed.
   * @throws CommandTooLarge in the reference Raft, if the encoded command exceeds 1 MiB
   */
  start(command: Command): StartResult;
  /**
   * Callback version of `start`, for a server that may have to wait first, for example for a lock.
   */
  startInTime?(command: Command, done: (result: StartResult) => void): void;
  getState(): ServerState;
  /**
   * Tells Raft that the service has a snapshot up to and including `index`. It is ignored if Raft
   * already has a newer snapshot, such as one from the leader.
   */
  snapshot(index: number, snapshot: string): void;
  /** The server's RPC handlers by method name. Only other servers in the cluster call them. */
  readonly handlers: Readonly<Record<string, (args: never) => unknown>>;
  /**
   * Optionally exposes the server's state to invariants and displays. It may return a new plain
   * object on each call, or one object that always has the current values.
   */
  view?(): RaftView;
}

/** A server's view of the current term and its leader. */
export interface ServerState {
  readonly term: number;
  /** True if the server believes that it is the leader. */
  readonly isLeader: boolean;
  /** Index of the current term's leader among the peers, if known. Used to redirect clients. */
  readonly leader?: number | undefined;
}

/**
 * Read-only access to a server's state, with the field names from Figure 2 of the paper. The values
 * change as the server runs, so copy any value that you need later.
 */
export interface RaftView {
  readonly role: Role;
  readonly currentTerm: number;
  /**
   * The candidate that this server voted for in the current term, or undefined if it has not voted.
   */
  readonly votedFor: number | undefined;
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly log: LogView;
  /** On a leader, the highest index known to be replicated on each server. Optional. */
  readonly matchIndex?: readonly number[];
  /** When the election timer expires, in ms of `env.monotonic()`. Optional, for the viewer. */
  readonly electionDeadline?: number;
  /**
   * Registers a callback that runs just before the log is compacted. Without the callback, an entry
   * that is appended and compacted within one simulator event could never be checked. Only needed
   * if the tester cannot observe the snapshots that the service takes.
   */
  readonly beforeCuts?: (look: () => void) => void;
  /**
   * Set if this view is built by reading the memory of a Raft written in Go. The fields describe
   * how reliable the values in the view are.
   */
  readonly inspection?: {
    /** True if the server is in the middle of an update, so that the view shows an older state. */
    readonly isStale: boolean;
    /**
     * True if the log and its indexes may have been read incorrectly from the Go program's memory.
     * The invariants that check the log are then skipped.
     */
    readonly isLogUncertain: boolean;
    /**
     * True if the service on top of Raft is Faultlab's own, so that the tester can observe the
     * snapshots that the service takes.
     */
    readonly isServiceObserved: boolean;
    /**
     * The server's latest replies about votes and entries, decoded, because its messages are opaque
     * bytes. The checker removes them.
     */
    readonly promises?: { method: string; args: unknown; reply: unknown }[];
    /**
     * Returns the fields of a message, under the paper's names if they are recognized.
     * @param type the RPC's method, followed by `.reply` for a reply
     */
    readonly decode?: (type: string, message: unknown) => unknown;
    /**
     * The values of the fields, for reports. The view adjusts them for the invariants.
     * `lastApplied` is missing if no such field is known.
     */
    readonly actual?: { readonly commitIndex: number; readonly lastApplied?: number };
    /**
     * Registers a callback for a state that reports must show, but that the invariants cannot
     * check, for example because the server holds its lock or the run has just failed.
     */
    readonly onUncheckedState?: (show: (view: RaftView) => void) => void;
  };
}

/** The role of a Raft server (§5.1). */
export type Role = 'follower' | 'candidate' | 'leader';

/** A view of the log. Entries up to `snapshotIndex` have been replaced by a snapshot (§7). */
export interface LogView {
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  /** True if `snapshotTerm` could not be determined and must be ignored. Default: false. */
  readonly isSnapshotTermUnknown?: boolean;
  /** Index of the last entry. Equals `snapshotIndex` if no entries follow the snapshot. */
  readonly lastIndex: number;
  /**
   * Number of times that the log was truncated. As long as this number is unchanged, existing
   * entries are unchanged too, so a caller only needs to read the new ones.
   */
  readonly truncations: number;
  /**
   * The array that was passed to `logView`. If it is set, the checks ignore `truncations`, and find
   * the truncations by comparing the entries after each event.
   */
  readonly array?: readonly { readonly term: number; readonly command: Command }[];
  /**
   * Returns the term of an entry, or undefined if the log lacks it. Works for `snapshotIndex` too.
   */
  term(index: number): number | undefined;
  command(index: number): Command;
}

/**
 * Creates a Raft server, restoring any state that the persister holds.
 *
 * @param peers all servers of the cluster including this one, in the same order on every server
 * @param me this server's index in `peers`
 * @throws DamagedState in the reference Raft, if the persisted state is corrupt
 */
export interface MakeRaft {
  /**
   * True if the snapshot that Raft persists may contain Raft's own data in addition to the
   * service's snapshot, as the 2021 version of the course allowed. Default: false.
   */
  readonly mayWrapSnapshot?: boolean;
  (env: Env, peers: readonly Peer[], me: number, persister: Persister, apply: Apply): Raft;
  /** True if the server creates no promises. The simulator can then run it many times faster. */
  readonly isSynchronous?: boolean;
  /**
   * An optional variant of this Raft that writes its state directly to `env.disk`, using fsync, and
   * never writes through the persister that it is given. The variant must store snapshots in the
   * files that {@link Persister} reads, because the service loads its snapshot from the persister
   * at startup.
   */
  readonly onDisk?: MakeRaft;
}

/** The export that a user's file must provide to replace the reference Raft (lab 3). */
export interface RaftLayers {
  readonly makeRaft: MakeRaft;
}

/** Thrown when a command exceeds the server's maximum size. */
export class CommandTooLarge extends RangeError {
  override readonly name = 'CommandTooLarge';
  readonly bytes: number;
  readonly most: number;

  constructor(bytes: number, most: number) {
    super(`the command has ${bytes} bytes; at most ${most} are accepted`);
    this.bytes = bytes;
    this.most = most;
  }
}
