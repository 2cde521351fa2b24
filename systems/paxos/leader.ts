/**
 * The distinguished proposer of *Paxos Made Simple* §3. It runs phase 1 once for all instances
 * whose values it does not know, so that each command then needs only phase 2.
 */
import type { Env } from '../../sim/index.ts';
import { type ConsensusRules, isMajority } from './consensus.ts';
import type { PaxosConfig, Proposal, ProposalNumber } from './contract.ts';

/** The command that fills a gap. It leaves the state unchanged. */
export const NO_OP = 'no-op';

/** The name of the probe that fires when a leader proposes a no-op. */
export const FILLED_GAP = 'a new leader filled a gap with a no-op';

/** The paper's α: the leader proposes at most this many instances ahead of the chosen ones. */
const ALPHA = 64;

/** The leader's decisions, as separate functions so that a known bug can override one of them. */
export const leaderRules = {
  /**
   * Returns the value for an instance that an earlier leader may have used.
   * @param reported the value that the promises require, or undefined if they allow any
   */
  inherit: (reported: unknown): unknown => reported ?? NO_OP,
};
export type LeaderRules = typeof leaderRules;

/** The messages that a leader sends, by type. */
export interface LeaderMessages {
  /** Asks for one promise for instance `seq` and all later ones. */
  prepareAll: { readonly seq: number; readonly n: ProposalNumber };
  acceptOne: { readonly seq: number } & Proposal;
  /** The chosen values of some instances. */
  chosen: { readonly values: readonly (readonly [seq: number, value: unknown])[] };
}

/** The settings and I/O functions that a leader gets from its server. */
export interface LeaderHost {
  readonly env: Env;
  readonly config: Pick<PaxosConfig, 'servers' | 'report'>;
  /** Returns the first instance from `seq` on that the server neither knows nor has forgotten. */
  firstUnknown(seq: number): number;
  send<T extends keyof LeaderMessages>(to: string, type: T, message: LeaderMessages[T]): void;
}

/** A proposal whose value is not known to be chosen yet. */
interface OpenProposal {
  readonly value: unknown;
  readonly acceptors: Set<string>;
  /** True once the proposal has been open at a call of {@link Leader.retransmit}. */
  isOverdue: boolean;
}

/**
 * One attempt to lead, with a single proposal number. Several servers may believe that they lead.
 * That is safe, because the acceptors reject the lower numbers.
 */
export class Leader {
  readonly n: ProposalNumber;
  private readonly host: LeaderHost;
  private readonly rules: LeaderRules & ConsensusRules;
  /** The acceptors that have promised, each with its last accepted proposals by instance. */
  private readonly promises = new Map<string, ReadonlyMap<number, Proposal>>();
  private readonly open = new Map<number, OpenProposal>();
  /** The commands that wait for an instance, by their JSON, so that a retry adds nothing. */
  private readonly queue = new Map<string, unknown>();
  /** The highest instance that a promise has reported. New commands get later ones. */
  private lastReported = -1;
  /** The first instance in which this leader may still propose. */
  private next = 0;

  constructor(host: LeaderHost, rules: LeaderRules & ConsensusRules, n: ProposalNumber) {
    this.host = host;
    this.rules = rules;
    this.n = n;
  }

  /** True once a majority has promised. */
  get isElected(): boolean {
    return isMajority(this.promises.size, this.host.config.servers.length);
  }

  /** Phase 1(a): asks for a promise from all acceptors that have not given one. */
  sendPrepares(): void {
    const request = { seq: this.host.firstUnknown(0), n: this.n };
    for (const server of this.acceptors()) {
      if (!this.promises.has(server)) this.host.send(server, 'prepareAll', request);
    }
  }

  /**
   * Counts a promise. Call it only until the leader is elected.
   * @param lastChosen the highest instance whose chosen value the promise has reported, or -1
   */
  onPromise(accepted: ReadonlyMap<number, Proposal>, lastChosen: number, from: string): void {
    this.promises.set(from, accepted);
    this.lastReported = Math.max(this.lastReported, lastChosen);
    for (const seq of accepted.keys()) this.lastReported = Math.max(this.lastReported, seq);
  }

  /** Proposes a command in the next free instance, unless the command is in progress already. */
  submit(command: unknown): void {
    const json = JSON.stringify(command);
    if ([...this.open.values()].some(({ value }) => JSON.stringify(value) === json)) return;
    this.queue.set(json, command);
    this.advance();
  }

  /** Proposes in as many instances as α allows: first the inherited ones, then new commands. */
  advance(): void {
    const { host, rules, queue } = this;
    const first = host.firstUnknown(0);
    for (const seq of this.open.keys()) if (host.firstUnknown(seq) > seq) this.open.delete(seq);
    while (this.isElected) {
      const seq = host.firstUnknown(this.next);
      if (seq >= first + ALPHA) return;
      if (seq <= this.lastReported) {
        const accepted = [...this.promises.values()].flatMap((one) => one.get(seq) ?? []);
        this.propose(seq, rules.inherit(rules.choose(accepted, undefined)));
        continue;
      }
      const [waiting] = queue;
      if (waiting === undefined) return;
      queue.delete(waiting[0]);
      this.propose(seq, waiting[1]);
    }
  }

  /** Phase 2(a): asks all acceptors to accept a value. */
  private propose(seq: number, value: unknown): void {
    const { env, config } = this.host;
    const proposal = { seq, n: this.n, value };
    this.next = seq + 1;
    this.open.set(seq, { value, acceptors: new Set(), isOverdue: false });
    if (value === NO_OP) env.probe(FILLED_GAP);
    env.point('proposer:before-accept');
    config.report({ type: 'proposed', ...proposal });
    for (const [i, server] of this.acceptors().entries()) {
      this.host.send(server, 'acceptOne', proposal);
      if (i === 0) env.point('proposer:after-first-accept');
    }
  }

  /** Counts an acceptance, and announces the value once a majority has accepted it (§2.3). */
  onAccepted(seq: number, from: string): void {
    const { host } = this;
    const proposal = this.open.get(seq);
    if (proposal === undefined) return;
    if (!this.rules.isChosen(proposal.acceptors.add(from).size, host.config.servers.length)) return;
    host.env.point('proposer:before-decided');
    const values = [[seq, proposal.value] as const];
    for (const server of this.acceptors()) host.send(server, 'chosen', { values });
  }

  /** Repeats the accept requests that have been unanswered since the previous call. */
  retransmit(): void {
    for (const [seq, proposal] of this.open) {
      const { value, acceptors, isOverdue } = proposal;
      proposal.isOverdue = true;
      for (const server of isOverdue ? this.acceptors() : []) {
        if (!acceptors.has(server)) this.host.send(server, 'acceptOne', { seq, n: this.n, value });
      }
    }
  }

  /** Returns all servers. The leader's own is last, so that its disk delays no message. */
  private acceptors(): string[] {
    const { env, config } = this.host;
    return [...config.servers.filter((server) => server !== env.id), env.id];
  }
}
