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
 * Delivers a message to the service. Messages are queued in order, and the service handles each in
 * a separate event, never inside a Raft call. The promise resolves once the service has handled the
 * message. A synchronous Raft gets no promise, but can pass `taken`, which is called at that point.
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
  /** Returns the length of the state in ASCII bytes, which the official tests limit. */
  stateSize(): number;
}

/** A Raft server. `start`, `getState` and `snapshot` are called in events of its node. */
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
  /** Optionally exposes the server's state to invariants and displays. */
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

/** A live view of a server's state, with the names from Figure 2 of the paper. Do not retain it. */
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
   * For a Raft whose service takes snapshots that the tester cannot observe. Registers a function
   * to call in the middle of an event, before entries that were added in that event are compacted.
   */
  readonly beforeCuts?: (look: () => void) => void;
  /** Set if the view is read from the memory of a Go program, and says how far it is reliable. */
  readonly inspection?: {
    /** True if the server is in the middle of an update, so that the view shows an older state. */
    readonly isStale: boolean;
    /** True if the log and its indexes may be misread. The invariants on logs are then off. */
    readonly isLogUncertain: boolean;
    /** True if the service above Raft is one of Faultlab's, which counts snapshots by itself. */
    readonly isServiceObserved: boolean;
  };
}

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
   * Number of times that the log was truncated. While this is unchanged, an observer does not need
   * to reread entries that it has already seen.
   */
  readonly truncations: number;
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
   * True if Raft may persist data of its own around the service's snapshot, as the course allowed
   * in 2021. Default: false.
   */
  readonly mayWrapSnapshot?: boolean;
  (env: Env, peers: readonly Peer[], me: number, persister: Persister, apply: Apply): Raft;
  /** True if the server creates no promises. The simulator can then run it many times faster. */
  readonly isSynchronous?: boolean;
  /**
   * An optional variant that stores its state directly on `env.disk`, using fsync, and never writes
   * through the persister that it is given. It must store the snapshot where a {@link Persister}
   * finds it when the service starts.
   */
  readonly onDisk?: MakeRaft;
}

/** The replaceable layer of lab 3. A user's file exports it under this name. */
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
