/**
 * Runs many Raft groups on one node. The node has one replica per group, and the replicas share a
 * timer and heartbeat messages.
 */
import type { Input } from '../../raft/core/input.ts';
import type { Method } from '../../raft/core/messages.ts';
import type { RequestVoteArgs } from '../../raft/index.ts';
import type { Storage } from '../../raft/storage/storage.ts';
import { type Env, LaterReply } from '../../sim/index.ts';
import type { NodeContext } from './context.ts';
import type { RaftNodeConfig, ReadMode } from './contract.ts';
import { type Beat, onBeat, sendHeartbeats } from './heartbeats.ts';
import type { OnReadIndex } from './leadership.ts';
import { Replica, type Service } from './replica.ts';
import type { ExtensionRules } from './rules.ts';

/** A message to one group's replica. */
interface ForGroup {
  readonly group: number;
  readonly term: number;
}

/** Returns the storage and the state machine of one group's replica. */
export type OpenGroup = (group: number) => { readonly storage: Storage; readonly service: Service };

/**
 * The RPC timeout, as a multiple of the election timeout. A request may be retransmitted before its
 * earlier RPC has timed out.
 */
const CALL_TIMEOUTS = 4;

export class MultiRaft implements NodeContext {
  readonly env: Env;
  readonly config: RaftNodeConfig;
  readonly rules: ExtensionRules;
  readonly replicas: readonly Replica[];
  /** The leader replicas that have requested a round of heartbeats before the next tick. */
  private readonly urgent = new Set<Replica>();

  constructor(env: Env, config: RaftNodeConfig, rules: ExtensionRules, open: OpenGroup) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.replicas = config.groups.map((_, group) => {
      const { storage, service } = open(group);
      return new Replica(this, group, storage, service);
    });
    // Start the periodic timer at a random offset, so that the nodes do not all check their
    // election timeouts at the same instants.
    env.setTimer(env.random.between(1, 1000 * config.heartbeatMs) / 1000, () => this.tick());
    if (env.incarnation === 1) env.setTimer(1, () => this.campaignInNewGroups());
  }

  /** The RPC handlers for other nodes. */
  get handlers(): Readonly<Record<string, (args: never) => unknown>> {
    const { replicas, config } = this;
    return {
      PreVote: (args: ForGroup & RequestVoteArgs) =>
        replicas[args.group]!.elections.onPreVote(args),
      RequestVote: (args: ForGroup & { readonly isTransfer?: true }) => {
        const { elections, state } = replicas[args.group]!;
        const isIgnored = elections.ignoresCandidates && args.isTransfer !== true;
        if (isIgnored) return { term: state.currentTerm, voteGranted: false };
        return this.passToCore('RequestVote', args);
      },
      AppendEntries: (args: ForGroup) => this.passToCore('AppendEntries', args),
      InstallSnapshot: (args: ForGroup) => this.passToCore('InstallSnapshot', args),
      Heartbeat: ({ leader, beats }: { leader: string; beats: readonly Beat[] }) => {
        const leaderId = config.nodes.indexOf(leader);
        return beats.map((beat) => onBeat(replicas[beat[0]]!, leaderId, beat));
      },
      TimeoutNow: ({ group, term }: ForGroup) => {
        replicas[group]!.elections.onTimeoutNow(term);
        return {};
      },
      ReadIndex: ({ group, mode }: { group: number; mode: ReadMode }) => {
        const reply = new LaterReply();
        const { leadership } = replicas[group]!;
        if (leadership === undefined) return {};
        leadership.readIndex(mode === 'lease', (index) => reply.answer({ index }));
        return reply;
      },
    };
  }

  /** Finds the log index that must be applied before a read. A follower asks its leader (§6.4). */
  readIndex(group: number, mode: ReadMode, done: OnReadIndex): void {
    const { leadership, leader } = this.replicas[group]!;
    if (leadership !== undefined) return leadership.readIndex(mode === 'lease', done);
    if (leader === undefined) return done(undefined);
    this.call(leader, 'ReadIndex', { group, mode }, ({ index }: { index?: number }) => done(index));
  }

  call<Reply>(to: string, method: string, args: object, done: (reply: Reply) => void): void {
    const onReply = (reply: unknown): void => {
      if (reply !== undefined) done(reply as Reply);
    };
    const timeoutMs = CALL_TIMEOUTS * this.config.electionMs;
    this.env.request(to, method, args, onReply, { timeoutMs });
  }

  requestRound(group: number): void {
    if (this.urgent.size === 0) {
      this.env.setTimer(0, () => {
        const replicas = [...this.urgent];
        this.urgent.clear();
        sendHeartbeats(this, replicas);
      });
    }
    this.urgent.add(this.replicas[group]!);
  }

  /**
   * Passes a RequestVote, AppendEntries or InstallSnapshot RPC to the group's Raft core, and
   * replies once the resulting state changes are on disk.
   */
  private passToCore(type: Method, args: ForGroup): LaterReply {
    const replica = this.replicas[args.group]!;
    const reply = new LaterReply();
    replica.step({ type, args } as unknown as Input, (effects) => reply.answer(effects.reply));
    const isFromLeader = type !== 'RequestVote' && args.term === replica.state.currentTerm;
    if (isFromLeader) replica.elections.onLeaderMessage();
    return reply;
  }

  private tick(): void {
    const { env, config, replicas } = this;
    env.setTimer(config.heartbeatMs, () => this.tick());
    const nowMs = env.monotonic();
    for (const { leadership, elections } of replicas) {
      if (leadership === undefined) elections.tick(nowMs);
      else leadership.tick(nowMs);
    }
    sendHeartbeats(this, replicas);
  }

  /**
   * Starts a pre-vote in each new group whose first voter is this node. This spreads the initial
   * leaders over the nodes.
   */
  private campaignInNewGroups(): void {
    for (const { configuration, state, elections } of this.replicas) {
      if (state.currentTerm === 0 && configuration.voters[0] === this.env.id) {
        elections.startPreVote();
      }
    }
  }
}
