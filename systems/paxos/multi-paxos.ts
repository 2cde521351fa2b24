/**
 * Paxos with a stable leader (§3). This file has a server's acceptor and learner, and the timeouts
 * that elect the leader of `leader.ts`. Only progress depends on those timeouts (§2.4).
 */
import { ELECTION_TIMEOUT_MS } from '../../raft/ports.ts';
import type { Env, Timer } from '../../sim/index.ts';
import { INITIAL_STATE, isMajority } from './consensus.ts';
import {
  compareProposalNumbers as compare,
  type PaxosConfig,
  type Proposal,
  type ProposalNumber,
  type Status,
} from './contract.ts';
import { Leader, type LeaderMessages } from './leader.ts';
import { fileOf, MIN_FILE, type PaxosRules, seqOf } from './paxos.ts';

/** The interval of heartbeats and retransmissions, in ms. Like the timeouts, it equals Raft's. */
export const HEARTBEAT_MS = 100;

/** A server that has missed instances gets this many values per heartbeat. */
const CATCH_UP_BATCH = 256;

const PROMISE_FILE = 'promise';

/** The messages between servers, by type. {@link MultiPaxos} has a handler named after each. */
export interface MultiPaxosMessages extends LeaderMessages {
  /**
   * Promises `n`. For the requested instances, it has the chosen values that the acceptor knows,
   * and its last accepted proposals in the others. It has forgotten those below `min`.
   */
  promiseAll: LeaderMessages['chosen'] & {
    readonly n: ProposalNumber;
    readonly accepted: readonly (readonly [seq: number, proposal: Proposal])[];
    readonly min: number;
  };
  acceptedOne: { readonly seq: number; readonly n: ProposalNumber };
  preempted: { readonly promised: ProposalNumber };
  /** The leader knows all values below `known`. No server needs the instances below `min`. */
  heartbeat: { readonly n: ProposalNumber; readonly known: number; readonly min: number };
  /** Replies to a heartbeat, and repeats its `known`. */
  alive: MultiPaxosMessages['heartbeat'] & { readonly done: number };
  forward: { readonly command: unknown };
}
type Messages = MultiPaxosMessages;

const TYPES: readonly (keyof Messages)[] = [
  ...(['prepareAll', 'promiseAll', 'acceptOne', 'acceptedOne', 'preempted', 'chosen'] as const),
  ...(['heartbeat', 'alive', 'forward'] as const),
];

/** An acceptor has promised `n` for instance `seq` and all later ones. */
export interface PromisedAllEvent {
  readonly type: 'promised';
  readonly seq: number;
  readonly n: ProposalNumber;
  /** The instances with an accepted proposal have their own, earlier events. */
  readonly accepted?: undefined;
  readonly coversLater: true;
}

export interface MultiPaxosConfig extends Pick<PaxosConfig, 'servers' | 'onLearned'> {
  /** Called when there is a new leader, which may lack the commands that were submitted so far. */
  readonly onLeader: () => void;
  readonly report: PaxosConfig['report'] & ((event: PromisedAllEvent) => void);
}

/** One server's part of a sequence of instances in which only the leader proposes. */
export class MultiPaxos {
  /** The server that this one believes to be the leader, and the leader's proposal number. */
  leader: { readonly id: string; readonly n: ProposalNumber } | undefined;
  private readonly env: Env;
  private readonly config: MultiPaxosConfig;
  private readonly rules: PaxosRules;
  /** The acceptor's promise. One number covers all instances. */
  private promised: ProposalNumber;
  private readonly accepted = new Map<number, Proposal>();
  private readonly values = new Map<number, unknown>();
  /** The first instance that has not been forgotten. */
  private min: number;
  /** All instances below this one are forgotten, or their values are known. */
  private known = 0;
  private readonly doneBy = new Map<string, number>();
  /** The highest proposal number that this server has seen. */
  private highest: ProposalNumber;
  /** Defined while this server leads or tries to. */
  private proposer: Leader | undefined;
  /** The time of each acceptor's last reply to that proposer, in ms. */
  private readonly heardAt = new Map<string, number>();
  /** The proposer's next heartbeat, or else the election timeout. */
  private timer: Timer | undefined;

  constructor(env: Env, config: MultiPaxosConfig, rules: PaxosRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.min = env.disk.load(MIN_FILE, 0);
    this.promised = env.disk.load(PROMISE_FILE, INITIAL_STATE.promised);
    for (const file of env.disk.list().filter((name) => seqOf(name) >= 0)) {
      const proposal = env.disk.load<Proposal | undefined>(file, undefined)!;
      this.accepted.set(seqOf(file), proposal);
      if (compare(proposal.n, this.promised) > 0) this.promised = proposal.n;
    }
    this.highest = this.promised;
    this.removeForgotten();
    for (const type of TYPES)
      env.receive({ [type]: (message: never, from) => this[type](message, from) });
    // A new cluster need not wait for a timeout.
    if (env.incarnation === 1 && env.id === config.servers[0]) this.campaign();
    else this.follow(undefined);
  }

  /** Passes a command to the leader. It may get lost, or be chosen more than once. */
  submit(command: unknown): void {
    if (this.leader !== undefined) this.send(this.leader.id, 'forward', { command });
  }

  status(seq: number): Status {
    if (seq < this.min) return { is: 'forgotten' };
    const { values } = this;
    return values.has(seq) ? { is: 'decided', value: values.get(seq) } : { is: 'pending' };
  }

  /** Declares that this server will never again need the instances up to and including `seq`. */
  done(seq: number): void {
    this.env.show({ done: seq });
    this.doneBy.set(this.env.id, seq);
  }

  private send<T extends keyof Messages>(to: string, type: T, message: Messages[T]): void {
    if (to === this.env.id) this[type](message as never, to);
    else this.env.send(to, type, message);
  }

  // --- the election (§2.4) ----------------------------------------------------------------------

  /** Stops proposing, and waits for a random time to hear from a leader. */
  private follow(leader: MultiPaxos['leader']): void {
    const { env } = this;
    this.proposer = undefined;
    env.show({ proposer: 'idle' });
    this.setTimer(env.random.between(...ELECTION_TIMEOUT_MS), () => this.campaign());
    this.setLeader(leader);
  }

  private setLeader(leader: MultiPaxos['leader']): void {
    const before = this.leader?.n ?? INITIAL_STATE.promised;
    this.leader = leader;
    if (leader !== undefined && compare(leader.n, before) !== 0) this.config.onLeader();
  }

  private setTimer(ms: number, callback: () => void): void {
    this.timer?.cancel();
    this.timer = this.env.setTimer(ms, callback);
  }

  /**
   * Starts phase 1. The proposer keeps its number until it is preempted, so a server that hears no
   * other one disturbs them only once.
   */
  private campaign(): void {
    const { env, config, rules } = this;
    this.highest = [this.highest[0]! + 1, config.servers.indexOf(env.id), env.incarnation];
    const host = {
      env,
      config,
      firstUnknown: (seq: number) => this.firstUnknown(seq),
      send: this.send.bind(this) as never,
    };
    this.proposer = new Leader(host, rules, this.highest);
    this.leader = undefined;
    this.heardAt.clear();
    env.show({ proposer: 'phase 1' });
    this.tick(this.proposer);
  }

  /** Repeats phase 1 until the proposer is elected, and then sends heartbeats. */
  private tick(proposer: Leader): void {
    const { env, config, doneBy } = this;
    this.setTimer(HEARTBEAT_MS, () => this.tick(proposer));
    if (!proposer.isElected) return proposer.sendPrepares();
    const now = env.monotonic();
    this.heardAt.set(env.id, now);
    const recent = [...this.heardAt.values()].filter((at) => now - at <= ELECTION_TIMEOUT_MS[1]);
    // The heartbeats of a leader that hears no majority would only prevent its replacement.
    if (!isMajority(recent.length, config.servers.length)) return this.follow(undefined);
    const heartbeat = { n: proposer.n, known: this.firstUnknown(0), min: this.min };
    for (const id of config.servers) if (id !== env.id) this.send(id, 'heartbeat', heartbeat);
    proposer.retransmit();
    this.forgetBelow(this.rules.min(config.servers.map((id) => doneBy.get(id))));
  }

  private heartbeat({ n, known, min }: Messages['heartbeat'], from: string): void {
    if (compare(n, this.highest) < 0)
      return this.send(from, 'preempted', { promised: this.highest });
    this.hearFromLeader(n, from);
    this.forgetBelow(min);
    const done = this.doneBy.get(this.env.id) ?? -1;
    this.send(from, 'alive', { n, known, min: this.min, done });
  }

  private hearFromLeader(n: ProposalNumber, id: string): void {
    if (id === this.env.id || compare(n, this.highest) < 0) return;
    this.highest = n;
    this.follow({ id, n });
  }

  /** Gives way to the proposer of a number, unless this server has seen it or a higher one. */
  private preempted({ promised }: Messages['preempted']): void {
    if (compare(promised, this.highest) <= 0) return;
    this.highest = promised;
    this.follow(undefined);
  }

  // --- the proposer -----------------------------------------------------------------------------

  private forward({ command }: Messages['forward']): void {
    this.proposer?.submit(command);
  }

  private promiseAll({ n, accepted, values, min }: Messages['promiseAll'], from: string): void {
    // The leader must not mistake a forgotten or chosen instance for one without proposals.
    this.forgetBelow(min);
    this.chosen({ values });
    const { proposer, env } = this;
    if (proposer === undefined || !this.rules.countsPromise(n, proposer.n)) return;
    this.heardAt.set(from, env.monotonic());
    if (proposer.isElected) return;
    const highestChosen = values.reduce((highest, [seq]) => Math.max(highest, seq), -1);
    proposer.onPromise(new Map(accepted), highestChosen, from);
    if (!proposer.isElected) return;
    env.show({ proposer: 'leader' });
    this.tick(proposer);
    proposer.advance();
    this.setLeader({ id: env.id, n: proposer.n });
  }

  private acceptedOne({ seq, n }: Messages['acceptedOne'], from: string): void {
    this.replyTo(n, from)?.onAccepted(seq, from);
  }

  /** Sends a server the values that it should have learned before the heartbeat. */
  private alive({ n, known, min, done }: Messages['alive'], from: string): void {
    this.doneBy.set(from, Math.max(done, this.doneBy.get(from) ?? -1));
    this.forgetBelow(min);
    if (this.replyTo(n, from) === undefined) return;
    const first = Math.max(done + 1, this.min);
    const length = Math.min(known - first, CATCH_UP_BATCH);
    const values = Array.from(
      { length },
      (_, i) => [first + i, this.values.get(first + i)] as const,
    );
    if (length > 0) this.send(from, 'chosen', { values });
  }

  /** Notes a reply about the number `n`. Returns the proposer if that is its number. */
  private replyTo(n: ProposalNumber, from: string): Leader | undefined {
    if (this.proposer === undefined || compare(n, this.proposer.n) !== 0) return undefined;
    this.heardAt.set(from, this.env.monotonic());
    return this.proposer;
  }

  // --- the acceptor -----------------------------------------------------------------------------

  /** Phase 1(b): promises to accept no proposal below `n`, in any instance. */
  private prepareAll({ seq: first, n }: Messages['prepareAll'], from: string): void {
    const { config, promised, min } = this;
    if (!this.rules.promises(n, { promised })) return this.send(from, 'preempted', { promised });
    this.promised = n;
    this.preempted({ promised: n });
    const values = [...this.values].filter(([seq]) => seq >= first);
    const accepted = [...this.accepted].filter(([seq]) => seq >= first && !this.values.has(seq));
    this.respond(PROMISE_FILE, n, () => {
      for (const [seq, last] of accepted)
        config.report({ type: 'promised', seq, n, accepted: last });
      config.report({ type: 'promised', seq: Math.max(first, min), n, coversLater: true });
      this.send(from, 'promiseAll', { n, accepted, values, min });
    });
  }

  /** Phase 2(b): accepts a proposal. */
  private acceptOne({ seq, n, value }: Messages['acceptOne'], from: string): void {
    const { promised } = this;
    if (!this.rules.accepts(n, { promised })) return this.send(from, 'preempted', { promised });
    if (seq < this.min) return;
    this.promised = n;
    this.accepted.set(seq, { n, value });
    this.respond(fileOf(seq), { n, value }, () => {
      this.config.report({ type: 'accepted', seq, n, value });
      this.send(from, 'acceptedOne', { seq, n });
    });
    this.hearFromLeader(n, from);
  }

  /** Saves the acceptor's new state, and replies (§2.5). */
  private respond(file: string, state: unknown, sendReply: () => void): void {
    const { env } = this;
    const save = (): void => {
      env.point('acceptor:before-save');
      env.disk.save(file, JSON.stringify(state));
    };
    this.rules.respond(save, () => {
      env.point('acceptor:before-reply');
      sendReply();
    });
  }

  // --- the learner ------------------------------------------------------------------------------

  private chosen({ values }: Messages['chosen']): void {
    const learned = values.filter(([seq]) => this.status(seq).is === 'pending');
    for (const [seq, value] of learned) {
      this.values.set(seq, value);
      this.env.show({ learned: seq });
      this.config.report({ type: 'learned', seq, value });
    }
    if (learned.length === 0) return;
    this.config.onLearned();
    this.proposer?.advance();
  }

  private firstUnknown(from: number): number {
    this.known = Math.max(this.known, this.min);
    while (this.values.has(this.known)) this.known++;
    let seq = Math.max(from, this.known);
    while (this.values.has(seq)) seq++;
    return seq;
  }

  /** @param min an instance such that all servers are done with the earlier ones */
  private forgetBelow(min: number): void {
    if (min <= this.min) return;
    // Otherwise a restarted acceptor would treat a deleted instance as new.
    this.env.disk.save(MIN_FILE, JSON.stringify(min));
    this.min = min;
    this.removeForgotten();
    this.proposer?.advance();
  }

  private removeForgotten(): void {
    const { env, min } = this;
    env.show({ min });
    this.config.report({ type: 'forgot', min });
    for (const seq of this.values.keys()) if (seq < min) this.values.delete(seq);
    for (const seq of this.accepted.keys()) {
      if (seq >= min) continue;
      this.accepted.delete(seq);
      env.disk.remove(fileOf(seq));
    }
  }
}
