/**
 * Single-decree Paxos, which chooses one value: Lamport, *Paxos Made Simple*, 2001, §2. Every
 * server plays all three roles: proposer, acceptor and learner.
 */
import type { Env, Timer } from '../../sim/index.ts';
import {
  compareProposalNumbers as compare,
  type PaxosConfig,
  type Proposal,
  type ProposalNumber,
} from './contract.ts';
import type { RoundTrip } from './round-trip.ts';

/** The state that an acceptor keeps on disk (§2.5). */
export interface AcceptorState {
  /** The highest proposal number that the acceptor has promised or accepted. */
  readonly promised: ProposalNumber;
  /** The highest-numbered proposal that the acceptor has accepted. */
  readonly accepted?: Proposal | undefined;
}

export const INITIAL_STATE: AcceptorState = { promised: [0, 0, 0] };

/** Returns true if `count` servers are a majority. Any two majorities have a server in common. */
export function isMajority(count: number, servers: number): boolean {
  return count > servers / 2;
}

/** The protocol's decisions, as separate functions so that a known bug can override one of them. */
export const consensusRules = {
  /** Phase 1(a): returns the request for a promise. */
  prepareRequest: (n: ProposalNumber, env: Env): Messages['prepare'] => ({
    n,
    sentAt: Math.floor(env.monotonic()),
  }),
  /**
   * Phase 1(b): returns true if the acceptor may promise to accept no proposal below `n`. It
   * repeats a promise if the proposer asks again, because the first one may have been lost.
   */
  promises: (n: ProposalNumber, { promised }: AcceptorState): boolean => compare(n, promised) >= 0,
  /**
   * True if an acceptor that knows the chosen value answers a prepare request with it (not in the
   * paper). A server that has been away then needs only one round trip per instance.
   */
  sharesDecision: true,
  /** Phase 2(b): returns true unless the acceptor has promised not to accept `n`. */
  accepts: (n: ProposalNumber, { promised }: AcceptorState): boolean => compare(n, promised) >= 0,
  /** Saves the acceptor's new state to disk, and only then sends its reply (§2.5). */
  respond(save: () => void, send: () => void): void {
    save();
    send();
  },
  /**
   * Returns true if a promise for proposal number `n` counts toward the proposer's current round.
   */
  countsPromise: (n: ProposalNumber, current: ProposalNumber): boolean => compare(n, current) === 0,
  /**
   * Phase 2(a): returns the value of the highest-numbered proposal in `accepted`. If there is none,
   * returns `own`, the proposer's own value.
   */
  choose(accepted: readonly Proposal[], own: unknown): unknown {
    const [highest] = accepted.toSorted((a, b) => compare(b.n, a.n));
    return highest === undefined ? own : highest.value;
  },
  /** Returns true if a proposal that this many acceptors have accepted is chosen (§2.3). */
  isChosen: (acceptors: number, servers: number): boolean => isMajority(acceptors, servers),
  /**
   * Returns true if a timeout starts a higher round. Unless a rival has preempted the round, that
   * would only discard the replies that are still in flight.
   */
  abandonsRound: (isPreempted: boolean): boolean => isPreempted,
};
export type ConsensusRules = typeof consensusRules;

/**
 * The messages of one Paxos instance, by type. {@link Instance} has a handler named after each
 * type.
 */
export interface Messages {
  /** A promise repeats `sentAt`, from which the proposer learns the time of a round trip. */
  prepare: { readonly n: ProposalNumber; readonly sentAt?: number };
  promise: Messages['prepare'] & { readonly accepted?: Proposal | undefined };
  accept: Proposal;
  accepted: Proposal;
  refused: { readonly promised: ProposalNumber };
  decided: { readonly value: unknown };
  /** Measures a round trip without disturbing a rival's round. The pong repeats the ping. */
  ping: Messages['prepare'];
  pong: Messages['prepare'];
}
export type MessageType = keyof Messages;

/** The settings and I/O functions that a Paxos instance gets from the server that runs it. */
export interface InstanceHost {
  readonly env: Env;
  readonly config: PaxosConfig;
  /** The position of this Paxos instance in the sequence of instances, from 0. */
  readonly seq: number;
  readonly roundTrip: RoundTrip;
  send<T extends MessageType>(to: string, type: T, content: Messages[T]): void;
  save(state: AcceptorState): void;
}

/** One attempt of a proposer to get a value chosen, with a single proposal number. */
export interface Round {
  readonly n: ProposalNumber;
  /** The value to propose if no acceptor reports an accepted one. */
  readonly own: unknown;
  /** The acceptors that have promised, each with the last proposal that it had accepted. */
  readonly promises: Map<string, Proposal | undefined>;
  /** The acceptors that have accepted this round's proposal. */
  readonly acceptors: Set<string>;
  /** The proposal of phase 2. Undefined during phase 1. */
  proposal?: Proposal;
  /** The sum of this round's retry delays. */
  waitedMs: number;
  /** The random percentage of the learned delay for which this round yields to a rival. */
  yieldPercent?: number;
}

/** The limit of a proposer's exponential backoff: how many times its retry delay can double. */
const MAX_DOUBLINGS = 6;

/** The least mean retry delay, in round trips. Half of it still covers the two of a round. */
const MIN_ROUND_TRIPS = 5;

/** One server's proposer, acceptor and learner for a single Paxos instance. */
export class Instance {
  /** The chosen value, once this server has learned it. */
  chosen: { readonly value: unknown } | undefined;
  private readonly host: InstanceHost;
  private readonly rules: ConsensusRules;
  private state: AcceptorState;
  private round: Round | undefined;
  private retry: Timer | undefined;
  /** The highest proposal number in any rejection so far. */
  private highestRefusal = INITIAL_STATE.promised;

  /** @param state the acceptor's state from disk, or {@link INITIAL_STATE} for a new instance */
  constructor(host: InstanceHost, rules: ConsensusRules, state: AcceptorState) {
    this.host = host;
    this.rules = rules;
    this.state = state;
  }

  // --- the proposer -----------------------------------------------------------------------------

  /** Runs rounds until some value is chosen, which need not be `value`. */
  propose(value: unknown): void {
    if (this.round === undefined && this.chosen === undefined) this.startRound(value, 0);
  }

  private startRound(own: unknown, timeouts: number): void {
    const { env, config } = this.host;
    const highest = Math.max(this.highestRefusal[0]!, this.state.promised[0]!);
    // A proposal number includes the server's index and its incarnation (start count), so that it
    // is unique even across restarts (§2.5).
    const n = [highest + 1, config.servers.indexOf(env.id), env.incarnation];
    this.round = { n, own, promises: new Map(), acceptors: new Set(), waitedMs: 0 };
    this.retryLater(this.round, timeouts);
    this.sendPrepares(this.round);
  }

  /** Two proposers can preempt each other forever (§2.4). A random wait lets one of them finish. */
  private retryLater(round: Round, timeouts: number): void {
    const { env, config, roundTrip } = this.host;
    const backoffMs = config.waitMs * 2 ** Math.min(timeouts, MAX_DOUBLINGS);
    // Without a cap, one lost message after a spike of latency would cost several slow round trips.
    const learnedMs = Math.min(MIN_ROUND_TRIPS * roundTrip.ms, config.waitMs * 2 ** MAX_DOUBLINGS);
    const meanMs = Math.max(backoffMs, learnedMs);
    const ms = env.random.between(Math.ceil(meanMs / 2), Math.floor(1.5 * meanMs));
    round.waitedMs += ms;
    this.retry = env.setTimer(ms, () => this.onTimeout(round, timeouts + 1));
  }

  /** Starts a higher round, keeps waiting for a rival, or repeats the requests of this round. */
  private onTimeout(round: Round, timeouts: number): void {
    const { host } = this;
    const { n, own, proposal, acceptors } = round;
    const isPreempted = compare(this.highestRefusal, n) > 0 || compare(this.state.promised, n) > 0;
    const isAbandoned = this.rules.abandonsRound(isPreempted);
    if (isAbandoned && !this.yieldsToRival(round)) return this.startRound(own, timeouts);
    this.retryLater(round, timeouts);
    if (isAbandoned) return this.sendPings(round);
    if (proposal === undefined) return this.sendPrepares(round);
    for (const server of host.config.servers) {
      if (!acceptors.has(server)) host.send(server, 'accept', proposal);
    }
  }

  /**
   * Returns true if the network is so slow that a rival needs several capped delays for its round.
   * The proposer measures again while it yields, so that it stops once the network is fast.
   */
  private yieldsToRival(round: Round): boolean {
    const { env, config, roundTrip } = this.host;
    const learnedMs = MIN_ROUND_TRIPS * roundTrip.ms;
    if (learnedMs <= config.waitMs * 2 ** MAX_DOUBLINGS) return false;
    round.yieldPercent ??= env.random.between(50, 150);
    return 100 * round.waitedMs < round.yieldPercent * learnedMs;
  }

  private sendPings({ n }: Round): void {
    const { env, config } = this.host;
    const request = this.rules.prepareRequest(n, env);
    for (const server of config.servers) this.host.send(server, 'ping', request);
  }

  /** Records the round trip of a ping or of a prepare request. */
  pong({ n, sentAt }: Messages['pong'], from: string): void {
    const { env, roundTrip } = this.host;
    const isOwnClock = sentAt !== undefined && n[2] === env.incarnation;
    if (isOwnClock && from !== env.id) roundTrip.record(env.monotonic() - sentAt);
  }

  /** Phase 1(a): asks for a promise from all acceptors that have not given one. */
  protected sendPrepares({ n, promises }: Round): void {
    const { env, config } = this.host;
    env.show({ proposer: 'phase 1' });
    const request = this.rules.prepareRequest(n, env);
    for (const server of config.servers) {
      if (!promises.has(server)) this.host.send(server, 'prepare', request);
    }
  }

  /** Counts a promise, and starts phase 2 once a majority has promised. */
  promise(reply: Messages['promise'], from: string): void {
    const { round } = this;
    const { n, accepted } = reply;
    this.pong(reply, from);
    if (round === undefined || round.proposal !== undefined) return;
    if (!this.rules.countsPromise(n, round.n)) return;
    round.promises.set(from, accepted);
    if (isMajority(round.promises.size, this.host.config.servers.length)) this.sendAccepts(round);
  }

  /** Phase 2(a): asks all acceptors to accept a value that the promises show to be safe. */
  protected sendAccepts(round: Round): void {
    const { env, config, seq } = this.host;
    env.show({ proposer: 'phase 2' });
    const earlier = [...round.promises.values()].filter((proposal) => proposal !== undefined);
    const proposal = { n: round.n, value: this.rules.choose(earlier, round.own) };
    round.proposal = proposal;
    env.point('proposer:before-accept');
    config.report({ type: 'proposed', seq, ...proposal });
    for (const [i, server] of config.servers.entries()) {
      this.host.send(server, 'accept', proposal);
      if (i === 0) env.point('proposer:after-first-accept');
    }
  }

  /**
   * Counts an acceptance. Once a majority has accepted, the proposer acts as the distinguished
   * learner (§2.3), and sends the chosen value to the other servers.
   */
  accepted({ n, value }: Proposal, from: string): void {
    const { round, host } = this;
    const { servers } = host.config;
    if (round === undefined || this.chosen !== undefined || compare(n, round.n) !== 0) return;
    round.acceptors.add(from);
    if (!this.rules.isChosen(round.acceptors.size, servers.length)) return;
    host.env.point('proposer:before-decided');
    for (const server of servers) host.send(server, 'decided', { value });
  }

  /**
   * Handles a rejection. Records the proposal number that the acceptor has promised, so that the
   * next round uses a higher one.
   */
  refused({ promised }: Messages['refused']): void {
    if (compare(promised, this.highestRefusal) > 0) this.highestRefusal = promised;
  }

  /** Cancels the timer that would start the proposer's next round. */
  stopProposing(): void {
    this.retry?.cancel();
  }

  // --- the acceptor -----------------------------------------------------------------------------

  /** Phase 1(b): promises to accept no proposal below `n`. */
  prepare(request: Messages['prepare'], from: string): void {
    const { host, chosen } = this;
    const { n } = request;
    if (chosen !== undefined && this.rules.sharesDecision)
      return host.send(from, 'decided', chosen);
    if (!this.rules.promises(n, this.state)) return this.reject(from);
    const { accepted } = this.state;
    this.respond({ promised: n, accepted }, () => {
      host.config.report({ type: 'promised', seq: host.seq, n, accepted });
      host.send(from, 'promise', { ...request, accepted });
    });
  }

  /** Phase 2(b): accepts a proposal. */
  accept({ n, value }: Proposal, from: string): void {
    if (!this.rules.accepts(n, this.state)) return this.reject(from);
    const { host } = this;
    this.respond({ promised: n, accepted: { n, value } }, () => {
      host.config.report({ type: 'accepted', seq: host.seq, n, value });
      host.send(from, 'accepted', { n, value });
    });
  }

  ping(request: Messages['ping'], from: string): void {
    this.host.send(from, 'pong', request);
  }

  private respond(state: AcceptorState, sendReply: () => void): void {
    const { host } = this;
    this.state = state;
    const save = (): void => {
      host.env.point('acceptor:before-save');
      host.save(state);
    };
    this.rules.respond(save, () => {
      host.env.point('acceptor:before-reply');
      sendReply();
    });
  }

  private reject(proposer: string): void {
    this.host.send(proposer, 'refused', { promised: this.state.promised });
  }

  // --- the learner ------------------------------------------------------------------------------

  /** Learns the chosen value (§2.3). */
  decided({ value }: Messages['decided']): void {
    if (this.chosen !== undefined) return;
    const { env, config, seq } = this.host;
    this.chosen = { value };
    this.stopProposing();
    env.show({ proposer: 'idle', learned: seq });
    config.report({ type: 'learned', seq, value });
    config.onLearned();
  }
}
