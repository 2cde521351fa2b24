/**
 * A solution to the Paxos lab, with one `async` task per proposed instance and one file per
 * accepted instance. It shares no code with the reference implementation. Grade it with:
 *
 *     faultlab grade examples/systems/paxos.ts
 */
import type { Env } from 'faultlab/sim';
import {
  compareProposalNumbers,
  type MakePaxosPeer,
  type PaxosConfig,
  type PaxosPeer,
  type Proposal,
  type ProposalNumber,
  type Status,
} from 'faultlab/systems/paxos';

const CALL_TIMEOUT_MS = 500;
const SLOT_PREFIX = 'slot-';

/** The acceptor's persistent state for one instance. */
interface Slot {
  readonly promised: ProposalNumber;
  readonly accepted?: Proposal | undefined;
}

/** A prepare or accept request. Only an accept request has a value. */
interface Ballot {
  readonly seq: number;
  readonly n: ProposalNumber;
  readonly value?: unknown;
  /** The sender's highest argument of `done`. */
  readonly done: number;
}

/** An acceptor's reply, with its state after the request. */
interface Vote extends Slot {
  readonly ok: boolean;
  /** Set if the acceptor's peer knows the chosen value. */
  readonly chosen?: { readonly value: unknown };
}

class Peer implements PaxosPeer {
  private readonly env: Env;
  private readonly config: PaxosConfig;
  private readonly others: readonly string[];
  private readonly decided = new Map<number, unknown>();
  private readonly proposing = new Set<number>();
  /** The highest round that this peer has seen, by instance. */
  private readonly rounds = new Map<number, number>();
  private readonly doneBy = new Map<string, number>();
  /** All instances below this one are forgotten. */
  private min: number;

  constructor(env: Env, config: PaxosConfig) {
    this.env = env;
    this.config = config;
    this.others = config.servers.filter((server) => server !== env.id);
    this.min = env.disk.load('min', 0);
    env.serve({
      prepare: (ballot: Ballot, from) => this.vote('prepare', ballot, from),
      accept: (ballot: Ballot, from) => this.vote('accept', ballot, from),
    });
    env.receive({ decided: ({ seq, value }: Ballot) => this.learn(seq, value) });
  }

  start(seq: number, value: unknown): void {
    if (!this.isPending(seq) || this.proposing.has(seq)) return;
    this.proposing.add(seq);
    this.env.spawn('propose', async () => {
      const { waitMs } = this.config;
      for (let limit = 2 * waitMs; this.isPending(seq); limit = Math.min(2 * limit, 100 * waitMs)) {
        await this.runRound(seq, value);
        if (this.isPending(seq)) await this.env.sleep(this.env.random.between(0, limit));
      }
      this.proposing.delete(seq);
    });
  }

  status(seq: number): Status {
    if (seq < this.min) return { is: 'forgotten' };
    if (!this.decided.has(seq)) return { is: 'pending' };
    return { is: 'decided', value: this.decided.get(seq) };
  }

  done(seq: number): void {
    this.recordDone(this.env.id, seq);
  }

  private isPending(seq: number): boolean {
    return this.status(seq).is === 'pending';
  }

  /** Runs both phases with a new proposal number, and announces the value if it is chosen. */
  private async runRound(seq: number, own: unknown): Promise<void> {
    const { env, config } = this;
    const round = (this.rounds.get(seq) ?? 0) + 1;
    this.rounds.set(seq, round);
    const n = [round, config.servers.indexOf(env.id), env.incarnation];
    const promises = await this.askMajority('prepare', { seq, n, done: this.doneOf(env.id) });
    if (promises === undefined || !this.isPending(seq)) return;

    const earlier = promises.flatMap(({ accepted }) => accepted ?? []);
    const highest = earlier.toSorted((a, b) => compareProposalNumbers(a.n, b.n)).at(-1);
    const value = highest === undefined ? own : highest.value;
    const ballot = { seq, n, value, done: this.doneOf(env.id) };
    env.point('proposer:before-accept');
    config.report({ type: 'proposed', seq, n, value });
    if ((await this.askMajority('accept', ballot)) === undefined) return;

    env.point('proposer:before-decided');
    for (const server of this.others) env.send(server, 'decided', ballot);
    this.learn(seq, value);
  }

  /** Resolves with the first majority of positive votes, or undefined if the round has failed. */
  private askMajority(phase: 'prepare' | 'accept', ballot: Ballot): Promise<Vote[] | undefined> {
    const { env, config } = this;
    const { seq } = ballot;
    const majority = Math.floor(config.servers.length / 2) + 1;
    const votes: Vote[] = [];
    let missing = config.servers.length;
    return new Promise((resolve) => {
      const count = (vote: Vote | undefined): void => {
        missing--;
        if (vote?.chosen !== undefined) this.learn(seq, vote.chosen.value);
        if (vote?.ok === true) votes.push(vote);
        else if (vote !== undefined) {
          // Do not wait for the remaining replies, because their servers may be down.
          this.rounds.set(seq, Math.max(this.rounds.get(seq) ?? 0, vote.promised[0] ?? 0));
          resolve(undefined);
        }
        if (votes.length >= majority) resolve([...votes]);
        else if (missing === 0) resolve(undefined);
      };
      count(this.vote(phase, ballot, env.id));
      for (const server of this.others) {
        env.request(server, phase, ballot, (vote) => count(vote as Vote | undefined), {
          timeoutMs: CALL_TIMEOUT_MS,
        });
        if (phase === 'accept' && server === this.others[0]) {
          env.point('proposer:after-first-accept');
        }
      }
    });
  }

  /** Handles a request as the acceptor. */
  private vote(phase: 'prepare' | 'accept', ballot: Ballot, from: string): Vote {
    const { env, config } = this;
    const { seq, n, value } = ballot;
    this.recordDone(from, ballot.done);
    if (seq < this.min) return { ok: false, promised: [] };
    if (this.decided.has(seq)) {
      return { ok: false, promised: [], chosen: { value: this.decided.get(seq) } };
    }
    const old = env.disk.load<Slot>(SLOT_PREFIX + seq, { promised: [] });
    if (compareProposalNumbers(n, old.promised) < 0) return { ...old, ok: false };

    const slot = { promised: n, accepted: phase === 'accept' ? { n, value } : old.accepted };
    env.point('acceptor:before-save');
    env.disk.save(SLOT_PREFIX + seq, JSON.stringify(slot));
    if (phase === 'accept') config.report({ type: 'accepted', seq, n, value });
    else config.report({ type: 'promised', seq, n, accepted: slot.accepted });
    env.point('acceptor:before-reply');
    return { ...slot, ok: true };
  }

  private learn(seq: number, value: unknown): void {
    if (!this.isPending(seq)) return;
    this.decided.set(seq, value);
    this.config.report({ type: 'learned', seq, value });
    this.config.onLearned();
  }

  private doneOf(server: string): number {
    return this.doneBy.get(server) ?? -1;
  }

  /** Records a server's `done` value, and forgets the instances that no server needs. */
  private recordDone(server: string, seq: number): void {
    const { env, config } = this;
    this.doneBy.set(server, Math.max(this.doneOf(server), seq));
    const min = 1 + Math.min(...config.servers.map((each) => this.doneOf(each)));
    if (min <= this.min) return;
    env.disk.save('min', JSON.stringify(min));
    config.report({ type: 'forgot', min });
    for (; this.min < min; this.min++) {
      this.decided.delete(this.min);
      this.rounds.delete(this.min);
      if (env.disk.exists(SLOT_PREFIX + this.min)) env.disk.remove(SLOT_PREFIX + this.min);
    }
  }
}

export const makePaxosPeer: MakePaxosPeer = (env, config) => new Peer(env, config);
