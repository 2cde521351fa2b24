/**
 * A solution to lab 3 (Raft) in the style of a production library. It uses callbacks and timers
 * instead of tasks, appends changes to a journal, and sends several small batches to a follower
 * without waiting for the replies. After a rejection, it backs up by a distance that doubles each
 * time. It exposes no internal state, so only the checks from outside apply to it. It shares no
 * code with the other implementations. Run it with:
 *
 *     faultlab grade --impl examples/raft-pipelined.ts
 */
import type { Env, Peer, Timer } from 'faultlab/sim';
import type {
  Apply,
  Command,
  MakeRaft,
  Persister,
  Raft,
  Role,
  ServerState,
  StartResult,
} from 'faultlab/raft';

const HEARTBEAT_MS = 100;
const ELECTION_MS = [400, 800] as const;
/** The maximum number of entries in one AppendEntries request. */
const MAX_BATCH = 32;
/** Once this many entries are unacknowledged, only heartbeats carry further ones. */
const WINDOW = 8 * MAX_BATCH;

type Entry = readonly [term: number, command: Command];

interface Message {
  readonly term: number;
}

interface VoteRequest extends Message {
  readonly candidateId: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

interface VoteReply extends Message {
  readonly voteGranted: boolean;
}

interface AppendRequest extends Message {
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly Entry[];
  readonly leaderCommit: number;
}

interface AppendReply extends Message {
  readonly success: boolean;
  /** The follower's last index. The leader never needs to probe beyond it. */
  readonly lastIndex: number;
}

interface SnapshotRequest extends Message {
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  readonly data: string;
}

/** One line of the journal. Replaying all lines in order rebuilds the persistent state. */
interface Change {
  readonly vote?: readonly [term: number, votedFor: number | null];
  readonly base?: readonly [index: number, term: number];
  /** Entries that replace the log from the given index onwards. */
  readonly tail?: readonly [from: number, entries: readonly Entry[]];
}

/** The leader's knowledge of one follower. */
interface Progress {
  match: number;
  next: number;
  /** True while the leader looks for the last matching entry, with one request at a time. */
  isProbing: boolean;
  /** The distance by which the next rejection moves `next` back. */
  stride: number;
}

/** The persistent state: the term, the vote, and the entries after the snapshot. */
class Journal {
  term = 0;
  votedFor: number | null = null;
  baseIndex = 0;
  baseTerm = 0;
  private entries: Entry[] = [];
  private readonly persister: Persister;

  constructor(persister: Persister) {
    this.persister = persister;
    const lines = persister.readState().split('\n').slice(0, -1);
    for (const line of lines) this.replay(JSON.parse(line) as Change);
  }

  get lastIndex(): number {
    return this.baseIndex + this.entries.length;
  }

  /** Returns the term of an entry, or undefined if it is before the snapshot or after the end. */
  termAt(index: number): number | undefined {
    return index === this.baseIndex ? this.baseTerm : this.entryAt(index)?.[0];
  }

  entryAt(index: number): Entry | undefined {
    return this.entries[index - this.baseIndex - 1];
  }

  batchAfter(index: number): Entry[] {
    const start = index - this.baseIndex;
    return this.entries.slice(start, start + MAX_BATCH);
  }

  record(change: Change): void {
    this.replay(change);
    this.persister.append(`${JSON.stringify(change)}\n`);
  }

  /** Replaces the log up to `index` with a snapshot. Later entries stay if that entry matches. */
  compact(index: number, term: number, snapshot: string): void {
    const rest = this.termAt(index) === term ? this.entries.slice(index - this.baseIndex) : [];
    const change: Change = {
      vote: [this.term, this.votedFor],
      base: [index, term],
      tail: [index + 1, rest],
    };
    this.replay(change);
    this.persister.save(`${JSON.stringify(change)}\n`, snapshot);
  }

  snapshot(): string {
    return this.persister.readSnapshot()!;
  }

  private replay({ vote, base, tail }: Change): void {
    if (vote !== undefined) [this.term, this.votedFor] = vote;
    if (base !== undefined) [this.baseIndex, this.baseTerm] = base;
    if (tail === undefined) return;
    this.entries.length = tail[0] - this.baseIndex - 1;
    for (const entry of tail[1]) this.entries.push(entry);
  }
}

class PipelinedRaft implements Raft {
  readonly handlers = {
    RequestVote: (request: VoteRequest): VoteReply => this.onVoteRequest(request),
    AppendEntries: (request: AppendRequest): AppendReply => this.onAppendRequest(request),
    InstallSnapshot: (request: SnapshotRequest): Message => this.onSnapshotRequest(request),
  };
  private readonly env: Env;
  private readonly peers: readonly Peer[];
  private readonly me: number;
  private readonly apply: Apply;
  private readonly journal: Journal;
  private role: Role = 'follower';
  /** Entries are handed to the service as soon as they commit, so this is also `lastApplied`. */
  private commitIndex: number;
  private followers = new Map<Peer, Progress>();
  /** The election timer, or the heartbeat timer on a leader. */
  private timer: Timer | undefined;

  constructor(env: Env, peers: readonly Peer[], me: number, persister: Persister, apply: Apply) {
    this.env = env;
    this.peers = peers;
    this.me = me;
    this.apply = apply;
    this.journal = new Journal(persister);
    this.commitIndex = this.journal.baseIndex;
    this.resetElectionTimer();
  }

  getState(): ServerState {
    return { term: this.journal.term, isLeader: this.role === 'leader' };
  }

  start(command: Command): StartResult {
    const { term, lastIndex } = this.journal;
    if (this.role !== 'leader') return { index: -1, term, isLeader: false };
    this.journal.record({ tail: [lastIndex + 1, [[term, command]]] });
    for (const [peer, progress] of this.followers) this.fillPipeline(peer, progress);
    this.commitReplicated();
    return { index: lastIndex + 1, term, isLeader: true };
  }

  snapshot(index: number, snapshot: string): void {
    const { journal } = this;
    if (index > journal.baseIndex) journal.compact(index, journal.termAt(index)!, snapshot);
  }

  private setTimer(ms: number, action: () => void): void {
    this.timer?.cancel();
    this.timer = this.env.setTimer(ms, action);
  }

  private resetElectionTimer(): void {
    this.setTimer(this.env.random.between(...ELECTION_MS), () => this.campaign());
  }

  private observeTerm(term: number): void {
    if (term <= this.journal.term) return;
    this.journal.record({ vote: [term, null] });
    if (this.role === 'leader') this.resetElectionTimer();
    this.role = 'follower';
  }

  /** Sends a request. Calls `done` with the reply unless the term or the role has changed. */
  private request<R extends Message>(
    peer: Peer,
    method: string,
    args: Message,
    done: (reply: R) => void,
  ): void {
    const { role } = this;
    peer.request(method, args, (value) => {
      const reply = value as R | undefined;
      if (reply === undefined) return;
      this.observeTerm(reply.term);
      if (this.role === role && this.journal.term === args.term) done(reply);
    });
  }

  // --- Elections

  private campaign(): void {
    const { journal, me, peers } = this;
    this.role = 'candidate';
    journal.record({ vote: [journal.term + 1, me] });
    this.resetElectionTimer();
    const { term, lastIndex: lastLogIndex } = journal;
    const lastLogTerm = journal.termAt(lastLogIndex)!;
    const request: VoteRequest = { term, candidateId: me, lastLogIndex, lastLogTerm };
    let votes = 0;
    const countVote = (): void => {
      if (2 * ++votes > peers.length) this.lead();
    };
    for (const peer of peers.toSpliced(me, 1)) {
      this.request<VoteReply>(peer, 'RequestVote', request, (reply) => {
        if (reply.voteGranted) countVote();
      });
    }
    countVote();
  }

  private onVoteRequest({ term, candidateId, lastLogIndex, lastLogTerm }: VoteRequest): VoteReply {
    const { journal } = this;
    this.observeTerm(term);
    const ownTerm = journal.termAt(journal.lastIndex)!;
    const isBehind =
      lastLogTerm === ownTerm ? lastLogIndex < journal.lastIndex : lastLogTerm < ownTerm;
    const isTaken = journal.votedFor !== null && journal.votedFor !== candidateId;
    if (term < journal.term || isTaken || isBehind) {
      return { term: journal.term, voteGranted: false };
    }
    journal.record({ vote: [term, candidateId] });
    this.resetElectionTimer();
    return { term, voteGranted: true };
  }

  // --- The leader

  private lead(): void {
    this.role = 'leader';
    const next = this.journal.lastIndex + 1;
    const others = this.peers.toSpliced(this.me, 1);
    const start: Progress = { match: 0, next, isProbing: true, stride: 1 };
    this.followers = new Map(others.map((peer) => [peer, { ...start }]));
    this.sendHeartbeats();
  }

  /** A heartbeat also repairs a pipeline with a lost batch, because the follower rejects it. */
  private sendHeartbeats(): void {
    for (const [peer, progress] of this.followers) this.sendNext(peer, progress);
    this.setTimer(HEARTBEAT_MS, () => this.sendHeartbeats());
  }

  private fillPipeline(peer: Peer, progress: Progress): void {
    const limit = Math.min(this.journal.lastIndex, progress.match + WINDOW);
    while (!progress.isProbing && progress.next <= limit) this.sendNext(peer, progress);
  }

  /** Sends the batch that starts at `progress.next`, or the snapshot if the batch is compacted. */
  private sendNext(peer: Peer, progress: Progress): void {
    const { journal } = this;
    const prevLogIndex = progress.next - 1;
    if (prevLogIndex < journal.baseIndex) return this.sendSnapshot(peer, progress);
    const entries = journal.batchAfter(prevLogIndex);
    if (!progress.isProbing) progress.next += entries.length;
    const request: AppendRequest = {
      term: journal.term,
      prevLogIndex,
      prevLogTerm: journal.termAt(prevLogIndex)!,
      entries,
      leaderCommit: this.commitIndex,
    };
    this.request<AppendReply>(peer, 'AppendEntries', request, ({ success, lastIndex }) => {
      if (success) this.onAccepted(peer, progress, prevLogIndex + entries.length);
      else this.onRejected(peer, progress, prevLogIndex, lastIndex);
    });
  }

  private sendSnapshot(peer: Peer, progress: Progress): void {
    const { term, baseIndex: lastIncludedIndex, baseTerm: lastIncludedTerm } = this.journal;
    const data = this.journal.snapshot();
    const request: SnapshotRequest = { term, lastIncludedIndex, lastIncludedTerm, data };
    progress.isProbing = true;
    this.request(peer, 'InstallSnapshot', request, () => {
      this.onAccepted(peer, progress, lastIncludedIndex);
    });
  }

  private onAccepted(peer: Peer, progress: Progress, index: number): void {
    if (index < progress.match) return;
    progress.match = index;
    if (progress.isProbing) progress.next = index + 1;
    else progress.next = Math.max(progress.next, index + 1);
    progress.isProbing = false;
    progress.stride = 1;
    this.commitReplicated();
    this.fillPipeline(peer, progress);
  }

  private onRejected(peer: Peer, progress: Progress, index: number, lastIndex: number): void {
    const isStale = progress.isProbing ? index !== progress.next - 1 : index <= progress.match;
    if (isStale) return;
    const guess = Math.min(index - progress.stride, lastIndex);
    progress.next = Math.max(guess, progress.match) + 1;
    progress.stride *= 2;
    progress.isProbing = true;
    this.sendNext(peer, progress);
  }

  /** Commits the highest index that a majority has stored, if its entry is from this term. */
  private commitReplicated(): void {
    const { journal } = this;
    const stored = [journal.lastIndex, ...[...this.followers.values()].map(({ match }) => match)];
    const index = stored.toSorted((a, b) => b - a)[stored.length >> 1]!;
    if (journal.termAt(index) === journal.term) this.commit(index);
  }

  private commit(upTo: number): void {
    while (this.commitIndex < upTo) {
      const index = ++this.commitIndex;
      void this.apply({ kind: 'command', index, command: this.journal.entryAt(index)![1] });
    }
  }

  // --- Followers

  /**
   * Returns false if the `term` of a leader is older than this server's term. Otherwise becomes a
   * follower in that term, resets the election timer and returns true.
   */
  private follow(term: number): boolean {
    if (term < this.journal.term) return false;
    this.observeTerm(term);
    this.role = 'follower';
    this.resetElectionTimer();
    return true;
  }

  private onAppendRequest(request: AppendRequest): AppendReply {
    const success = this.follow(request.term) && this.store(request);
    return { term: this.journal.term, success, lastIndex: this.journal.lastIndex };
  }

  /** Stores the entries of a request. Returns false if the entry before them does not match. */
  private store({ prevLogIndex, prevLogTerm, entries, leaderCommit }: AppendRequest): boolean {
    if (!this.holds(prevLogIndex, prevLogTerm)) return false;
    const firstNew = entries.findIndex(([term], i) => !this.holds(prevLogIndex + i + 1, term));
    if (firstNew >= 0)
      this.journal.record({ tail: [prevLogIndex + firstNew + 1, entries.slice(firstNew)] });
    this.commit(Math.min(leaderCommit, prevLogIndex + entries.length));
    return true;
  }

  /** Committed entries are the same on every server, so they match without a comparison. */
  private holds(index: number, term: number): boolean {
    return index <= this.commitIndex || this.journal.termAt(index) === term;
  }

  private onSnapshotRequest(request: SnapshotRequest): Message {
    const { lastIncludedIndex: index, lastIncludedTerm: term, data: snapshot } = request;
    if (this.follow(request.term) && index > this.commitIndex) {
      this.journal.compact(index, term, snapshot);
      this.commitIndex = index;
      void this.apply({ kind: 'snapshot', index, term, snapshot });
    }
    return { term: this.journal.term };
  }
}

export const makeRaft: MakeRaft = Object.assign(
  (...args: Parameters<MakeRaft>) => new PipelinedRaft(...args),
  { isSynchronous: true },
);
