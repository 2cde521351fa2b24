import type { RaftView, Role } from '../contract.ts';
import { Log } from './log.ts';
import type { LogEntry } from './messages.ts';

/** The state that must survive a crash (Figure 2, persistent state, and §7). */
export interface Durable {
  readonly currentTerm: number;
  readonly votedFor: number | undefined;
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  readonly entries: readonly LogEntry[];
  /** The service's snapshot up to `snapshotIndex`. Empty if `snapshotIndex` is 0. */
  readonly snapshot: string;
}

/** The persistent state of a server that has never run. */
export const NOTHING: Durable = {
  currentTerm: 0,
  votedFor: undefined,
  snapshotIndex: 0,
  snapshotTerm: 0,
  entries: [],
  snapshot: '',
};

/** The state of a follower in the leader's flow control (flow.ts). */
export type Flow =
  /** Nothing is in flight, so a new entry is sent at once. */
  | 'idle'
  /** A batch is in flight. New entries wait for its reply, and then form the next batch. */
  | 'sending'
  /** A snapshot is in flight. The follower rejects heartbeats until it arrives. */
  | 'snapshot'
  /**
   * A large transfer is overdue, or the follower is unreachable. It gets only empty heartbeats,
   * until a reply shows what it has.
   */
  | 'probing';

/** A leader's replication state for one follower. */
export interface Progress {
  /** Index of the next entry to send (Figure 2). */
  nextIndex: number;
  /** Index of the highest entry known to be replicated on the follower (Figure 2). */
  matchIndex: number;
  flow: Flow;
  /** The last index of the batch or snapshot in flight. Undefined if there is none. */
  sendingTo: number | undefined;
  /** In the state `snapshot`, the number of heartbeats since the snapshot was sent. */
  snapshotBeats: number | undefined;
  /** The size of the batch in flight, or 0. */
  batchBytes: number;
  /** The size at which a batch is full. */
  maxBatchBytes: number;
  /** The number of heartbeats and failed calls since the follower's last reply. */
  misses: number;
}

/** The state of a server: Figure 2, box "State". */
export class State implements RaftView {
  readonly me: number;
  /** Number of servers. */
  readonly size: number;
  role: Role = 'follower';

  // Persistent state, written to stable storage before any reply or request is sent.
  currentTerm: number;
  votedFor: number | undefined;
  readonly log: Log;
  /** The snapshot that replaces the start of the log. */
  snapshot: string;

  // Volatile state on all servers.
  commitIndex: number;
  lastApplied: number;

  /** The leader of the current term, if known. */
  leaderId: number | undefined = undefined;
  /**
   * When the election timer expires, in ms on the node's monotonic clock. Set by `Server`, because
   * the Raft core has no clock.
   */
  electionDeadline = 0;

  /** On a candidate, the servers that have granted their vote in the current term. */
  votes: Set<number> = new Set();
  /** On a candidate, the number of failed vote requests to each server in the current term. */
  readonly failedVoteRequests: Map<number, number> = new Map();
  /** On a leader, the replication state of each server, including itself. */
  progress: Progress[] = [];

  constructor(me: number, size: number, durable: Durable) {
    this.me = me;
    this.size = size;
    this.currentTerm = durable.currentTerm;
    this.votedFor = durable.votedFor;
    this.log = new Log(durable.snapshotIndex, durable.snapshotTerm, durable.entries);
    this.snapshot = durable.snapshot;
    // The service loads the persisted snapshot itself, so Raft only applies the entries after it.
    this.commitIndex = durable.snapshotIndex;
    this.lastApplied = durable.snapshotIndex;
  }

  get matchIndex(): readonly number[] {
    return this.progress.map(({ matchIndex }) => matchIndex);
  }

  get nextIndex(): readonly number[] {
    return this.progress.map(({ nextIndex }) => nextIndex);
  }

  /** Returns the part of the state that must survive a crash. */
  durable(): Durable {
    const { currentTerm, votedFor, snapshot } = this;
    const { snapshotIndex, snapshotTerm } = this.log;
    const entries = this.log.from(snapshotIndex + 1);
    return { currentTerm, votedFor, snapshotIndex, snapshotTerm, entries, snapshot };
  }
}

/** The read-only view of a server's state that the functions in `Rules` receive. */
export type ReadonlyState = Readonly<
  Omit<State, 'log' | 'votes' | 'failedVoteRequests' | 'progress' | 'durable'>
> & {
  readonly log: Pick<
    Log,
    | 'snapshotIndex'
    | 'snapshotTerm'
    | 'lastIndex'
    | 'lastTerm'
    | 'term'
    | 'firstOfTerm'
    | 'lastOfTerm'
  >;
  readonly votes: ReadonlySet<number>;
  readonly progress: readonly Readonly<Progress>[];
};
