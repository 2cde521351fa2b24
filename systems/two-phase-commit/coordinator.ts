/**
 * A coordinator of two-phase commit: Saltzer and Kaashoek, *Principles of Computer System Design*,
 * §9.6.3. Its record COMMITTED is the commit point; of a transaction without record, "aborted" is
 * the answer (presumed abort, ours).
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { serveMachine, type ServiceReplica } from '../parts/service.ts';
import type { Age, Step } from '../parts/transaction.ts';
import { type AgreedVote, type Committed, Outcomes } from './outcomes.ts';
import type { DoReply, Introduction, Outcome, Patience } from './worker.ts';

/** What a client asks for. It keeps its number when it asks again (ours). */
export interface TransactionRequest {
  readonly number: number;
  readonly steps: readonly Step[];
}

/** The decisions of a coordinator. A known mistake is one of them replaced. */
export const coordinatorRules = {
  /** COMMIT leaves when the record is there: before, nothing is decided (§9.6.3). */
  decide: (record: (done: () => void) => void, tell: () => void): void => record(tell),
  /** What to say of a transaction without record? Nothing, as long as votes may still come. */
  presume: (isOpen: boolean): Outcome | undefined => (isOpen ? undefined : 'ABORTED'),
};
export type CoordinatorRules = typeof coordinatorRules;

/** Where to find a key, and who may answer for this coordinator. */
export interface Places {
  readonly nodes: readonly string[];
  workerOf(key: string): string;
  /** Paxos Commit: these nodes agree on each vote, and not on the outcome. */
  readonly isPaxosCommit: boolean;
}

/** What a client waits for. */
interface Order extends TransactionRequest {
  readonly age: Age;
  readonly reply: LaterReply;
}

/** One try to carry it out. */
interface Attempt extends Introduction {
  readonly order: Order;
  readonly values: number[];
  /** By worker its ticket, once it has answered. */
  readonly tickets: Map<string, string | undefined>;
  /** Have all workers voted? From then on it cannot be given up. */
  isDecided: boolean;
}

export class Coordinator {
  readonly outcomes: Outcomes = new Outcomes();
  private readonly env: Env;
  private readonly places: Places;
  private readonly patience: Patience;
  private readonly rules: CoordinatorRules;
  private readonly replica: ServiceReplica;
  /** 0 = it is not the coordinator just now, but another of its nodes may be. */
  private life = 0;
  private begun = 0;
  /** By client, what it has asked for last. */
  private readonly orders = new Map<string, Order>();
  /** Attempts without an outcome. */
  private readonly open = new Map<string, Attempt>();
  /** Committed transactions that no worker will ask for again. */
  private finished: string[] = [];

  constructor(env: Env, places: Places, patience: Patience, rules: CoordinatorRules) {
    this.env = env;
    this.places = places;
    this.patience = patience;
    this.rules = rules;
    this.replica = serveMachine(env, places.nodes, this.outcomes);
    env.serve({
      transact: (request: TransactionRequest, client) => this.transact(request, client),
      outcome: ({ tid }: { tid: string }) => this.outcome(tid),
      vote: (vote: AgreedVote, worker) => this.hear(vote, worker),
    });
    this.watch();
  }

  /** Does it believe to be the coordinator? Another of its nodes may believe the same. */
  get isLeading(): boolean {
    return this.life !== 0;
  }

  // --- clients ----------------------------------------------------------------------------------

  private transact({ number, steps }: TransactionRequest, client: string): unknown {
    if (this.life === 0) return undefined;
    const last = this.outcomes.state.last[client];
    const asked = this.orders.get(client);
    if (number === last?.number) return last.values;
    if (number === asked?.number) return asked.reply;
    // A late request: the client has its answer.
    if (number < Math.max(last?.number ?? 0, asked?.number ?? 0)) return undefined;
    const age = { start: this.env.now(), client };
    const order = { number, steps, age, reply: new LaterReply() };
    this.orders.set(client, order);
    this.begin(order);
    return order.reply;
  }

  // --- the transaction does its work ------------------------------------------------------------

  private begin(order: Order): void {
    const { nodes: coordinator } = this.places;
    const tid = `${coordinator[0]}.${this.life}.${this.begun++}`;
    const about = { tid, coordinator, age: order.age };
    const attempt = { ...about, order, values: [], tickets: new Map(), isDecided: false };
    this.open.set(tid, attempt);
    this.env.setTimer(this.patience.giveUpMs, () => this.giveUp(attempt));
    this.do(attempt, 0);
  }

  /** One step after the other: a transaction waits for one lock at a time. */
  private do(attempt: Attempt, k: number): void {
    const { tid, coordinator, age, order, tickets, values } = attempt;
    const step = order.steps[k];
    if (step === undefined) return this.prepare(attempt);
    const worker = this.places.workerOf(step.key);
    const ticket = tickets.get(worker);
    tickets.set(worker, ticket);
    const request = { tid, coordinator, age, k, step, ticket };
    this.ask(attempt, worker, 'do', request, ({ ticket, value }: Exclude<DoReply, string>) => {
      tickets.set(worker, ticket);
      values.push(value);
      this.do(attempt, k + 1);
    });
  }

  // --- phase one --------------------------------------------------------------------------------

  /** All workers vote, also those that have only read (§9.6.3). */
  private prepare(attempt: Attempt): void {
    const { tid, tickets } = attempt;
    if (this.places.isPaxosCommit) return this.agreeOnVotes(attempt);
    const missing = new Set(tickets.keys());
    for (const [worker, ticket] of tickets) {
      this.ask(attempt, worker, 'prepare', { tid, ticket }, () => {
        missing.delete(worker);
        if (missing.size === 0) this.commit(attempt);
      });
    }
  }

  // --- the same, as Paxos Commit does it --------------------------------------------------------

  /** The workers send their votes to whoever leads this group, which agrees on them. */
  private agreeOnVotes(attempt: Attempt): void {
    const { life } = this;
    const record = this.recordOf(attempt);
    for (const [worker, ticket] of attempt.tickets) {
      const request = { tid: attempt.tid, ticket, vote: { life, record } };
      this.ask(attempt, worker, 'prepare', request, () => {});
    }
  }

  private hear(vote: AgreedVote, worker: string): LaterReply {
    const reply = new LaterReply();
    const finished = this.finished.splice(0);
    this.replica.submit({ op: 'commit', worker, finished, ...vote }, (isCommitted) => {
      // Another node leads; or the others have not voted yet, and will hear of the outcome.
      if (isCommitted === undefined) reply.answer(undefined);
      if (isCommitted === false) reply.answer('ABORTED');
      if (isCommitted !== true) return;
      // A node that leads since a moment may be asked before it has told anybody.
      this.show(vote.record);
      this.close(vote.record);
      reply.answer('COMMITTED');
    });
    return reply;
  }

  /** All votes for a transaction are in the log: tell, unless that has been done. */
  private close(record: Committed): void {
    const attempt = this.open.get(record.tid);
    if (this.open.delete(record.tid)) this.tell(record, attempt!.order.reply);
  }

  /** Votes may be on their way into the log: there it is decided who was first. */
  private giveUp(attempt: Attempt): void {
    const { tid } = attempt;
    if (!this.places.isPaxosCommit) return this.abort(attempt);
    if (!this.open.has(tid)) return;
    this.replica.submit({ op: 'give up', tid }, (isCommitted) => {
      if (isCommitted === true) this.close(this.recordOf(attempt));
      if (isCommitted === false) this.abort(attempt);
    });
  }

  /** If a worker has aborted, so does the transaction. */
  private ask<Answer>(
    attempt: Attempt,
    worker: string,
    method: string,
    request: object,
    done: (answer: Answer) => void,
  ): void {
    const take = (answer: Answer | 'ABORTED'): void => {
      if (answer === 'ABORTED') this.abort(attempt);
      else done(answer);
    };
    const { repeatMs } = this.patience;
    const isOver = (): boolean => !this.open.has(attempt.tid);
    retryUntilReply(this.env, [worker], method, request, take, { repeatMs, isOver });
  }

  /** The workers hear of it at once, or when they ask. The client's order is tried again. */
  private abort(attempt: Attempt): void {
    const { env, life, open } = this;
    const { tid, tickets, order, isDecided } = attempt;
    if (isDecided || !open.delete(tid)) return;
    env.show({ transaction: tid, state: 'ABORTED' });
    for (const worker of tickets.keys()) env.request(worker, 'abort', { tid }, () => {});
    env.setTimer(env.random.between(1, this.patience.repeatMs), () => {
      if (life === this.life) this.begin(order);
    });
  }

  // --- phase two --------------------------------------------------------------------------------

  /** The commit point of a transaction is behind it. */
  private show({ tid, client, number }: Committed): void {
    this.env.show({ transaction: tid, state: 'COMMITTED', client, number });
  }

  private recordOf({ tid, tickets, order, values }: Attempt): Committed {
    const { number, age } = order;
    return { tid, workers: [...tickets.keys()], client: age.client, number, values };
  }

  private commit(attempt: Attempt): void {
    const { env, life, finished, replica } = this;
    const { tid, order } = attempt;
    const { reply } = order;
    const record = this.recordOf(attempt);
    attempt.isDecided = true;
    this.finished = [];
    env.point('coordinator:before-committed');
    this.rules.decide(
      (done) =>
        replica.submit({ op: 'commit', life, record, finished }, (isCommitted) => {
          if (isCommitted === true) done();
          // Another node has taken over, and only the records say what it has found.
          else if (life === this.life) this.retire();
        }),
      () => {
        this.open.delete(tid);
        this.tell(record, reply);
      },
    );
  }

  /**
   * Tell the client, if it waits here, and all workers, until each has acknowledged. Then the
   * transaction may be forgotten.
   */
  private tell(record: Committed, reply?: LaterReply): void {
    const { tid, workers, values } = record;
    const { env, life, patience } = this;
    const { repeatMs } = patience;
    const isOver = (): boolean => life !== this.life;
    const missing = new Set(workers);
    this.show(record);
    env.point('coordinator:after-committed');
    reply?.answer(values);
    for (const worker of workers) {
      const take = (): void => {
        missing.delete(worker);
        if (missing.size === 0) this.finished.push(tid);
      };
      retryUntilReply(env, [worker], 'commit', { tid }, take, { repeatMs, isOver });
      env.point('coordinator:after-first-commit');
    }
  }

  /** A prepared worker asks. */
  private outcome(tid: string): Outcome | undefined {
    const life = Number(tid.split('.')[1]);
    // Only the coordinator may presume anything, and of no later life.
    if (this.life === 0 || life > this.life) return undefined;
    const isCommitted = this.outcomes.state.unfinished.some((record) => record.tid === tid);
    return isCommitted ? 'COMMITTED' : this.rules.presume(this.open.has(tid));
  }

  // --- after a crash, or when another node takes over --------------------------------------------

  private watch(): void {
    if (!this.replica.isLeader()) this.retire();
    // It may not have heard that a later life has begun, even by its own request.
    else if (this.life === 0 || this.life < this.outcomes.state.life) this.takeOver();
    this.env.setTimer(this.patience.repeatMs, () => this.watch());
  }

  /** Go on with what is committed. All else of earlier lives is aborted (§9.6.3). */
  private takeOver(): void {
    this.replica.submit({ op: 'begin life' }, (life) => {
      if (typeof life !== 'number') return;
      this.retire();
      this.life = life;
      for (const record of this.outcomes.state.unfinished) this.tell(record);
    });
  }

  private retire(): void {
    this.life = 0;
    this.orders.clear();
    this.open.clear();
    this.finished = [];
  }
}
