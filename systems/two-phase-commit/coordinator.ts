/**
 * The coordinator of two-phase commit (Saltzer and Kaashoek, *Principles of Computer System
 * Design*, §9.6.3). Its COMMITTED record is the commit point. Unlike the book, it uses presumed
 * abort: a transaction that has no record and is no longer running has aborted.
 */
import { type CallHandler, type Env, LaterReply } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { serveWithCheckQuorum, type ServiceReplica } from '../parts/service.ts';
import type { Age } from '../parts/transaction.ts';
import type { CommitCoordinatorConfig, Outcome, TransactionRequest } from './contract.ts';
import type { DoRequest, StepResult } from './messages.ts';
import { type CommitRecord, Outcomes } from './outcomes.ts';

/** The coordinator's key decisions, one method each. Tests override a method to inject a bug. */
export interface CoordinatorRules {
  /**
   * Commits a transaction. Calls `store` to write the COMMITTED record, and once that write is
   * durable, calls `announce` to notify the client and the workers.
   */
  decide(store: (done: () => void) => void, announce: () => void): void;
  /**
   * Returns the reply to a worker that asks about a transaction with no COMMITTED record: ABORTED,
   * or undefined if the transaction is still running and may yet commit.
   */
  presume(isRunning: boolean): Outcome | undefined;
}

export const coordinatorRules: CoordinatorRules = {
  decide: (store, announce) => store(announce),
  presume: (isRunning) => (isRunning ? undefined : 'ABORTED'),
};

/** A client's transaction request. The coordinator retries it until it commits. */
interface PendingRequest extends TransactionRequest {
  readonly age: Age;
  readonly reply: LaterReply;
}

/** One attempt to execute a client's transaction request. */
export interface Attempt {
  readonly tid: string;
  readonly request: PendingRequest;
  /** The values that the transaction's steps have read so far. */
  readonly values: number[];
  /**
   * Maps each worker that this attempt has contacted to the token in the worker's reply (see
   * `DoRequest.ticket`), or to undefined if the worker has not replied yet.
   */
  readonly tickets: Map<string, string | undefined>;
  /** True once the COMMITTED record is being stored. The attempt can then no longer abort. */
  isDecided: boolean;
}

export class Coordinator {
  protected readonly replica: ServiceReplica;
  /** The term in which this node acts as the coordinator, or 0 while it does not. */
  protected term = 0;
  /** The transaction attempts that have no outcome yet, by `tid`. */
  protected readonly running: Map<string, Attempt> = new Map();
  /**
   * The IDs of committed transactions that all workers have acknowledged. Their COMMITTED records
   * are no longer needed, and are deleted with the next commit.
   */
  protected finished: string[] = [];
  private readonly env: Env;
  private readonly config: CommitCoordinatorConfig;
  private readonly rules: CoordinatorRules;
  private readonly outcomes: Outcomes;
  /** The latest request of each client. */
  private readonly requests = new Map<string, PendingRequest>();
  private nextAttempt = 0;

  constructor(
    env: Env,
    config: CommitCoordinatorConfig,
    rules: CoordinatorRules,
    outcomes: Outcomes = new Outcomes(),
  ) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.outcomes = outcomes;
    this.replica = serveWithCheckQuorum(env, config.group, outcomes);
    env.serve(this.handlers());
    this.watchLeadership();
  }

  protected handlers(): Readonly<Record<string, CallHandler>> {
    return {
      transact: (request: TransactionRequest, client) => this.onTransact(request, client),
      outcome: ({ tid }: { tid: string }) => this.onOutcomeQuery(tid),
    };
  }

  // --- Execution --------------------------------------------------------------------------------

  private onTransact({ number, steps }: TransactionRequest, client: string): unknown {
    if (this.term === 0) return undefined;
    const committed = this.outcomes.state.last[client];
    const pending = this.requests.get(client);
    if (number === committed?.number) return committed.values;
    if (number === pending?.number) return pending.reply;
    // The client has sent a later request, so it already has the reply to this one.
    if (number < Math.max(committed?.number ?? 0, pending?.number ?? 0)) return undefined;
    const age = { start: this.env.now(), client };
    const request = { number, steps, age, reply: new LaterReply() };
    this.requests.set(client, request);
    this.startAttempt(request);
    return request.reply;
  }

  private startAttempt(request: PendingRequest): void {
    const tid = `${this.config.group[0]}.${this.term}.${this.nextAttempt++}`;
    const attempt: Attempt = { tid, request, values: [], tickets: new Map(), isDecided: false };
    this.running.set(tid, attempt);
    this.env.setTimer(this.config.giveUpMs, () => this.onTimeout(attempt));
    this.executeStep(attempt, 0);
  }

  /**
   * Executes step `k` of a transaction, and then the following steps. Steps run one at a time, so
   * that a transaction waits for at most one lock.
   */
  private executeStep(attempt: Attempt, k: number): void {
    const { tid, tickets, values } = attempt;
    const { steps, age, number } = attempt.request;
    const step = steps[k];
    if (step === undefined) {
      this.config.report({ type: 'locked', tid, client: age.client, number });
      return this.prepare(attempt);
    }
    const worker = this.config.workerOf(step.key);
    const ticket = tickets.get(worker);
    // Record the worker now, so that it is notified of an abort even if its reply never arrives.
    tickets.set(worker, ticket);
    const request: DoRequest = { tid, coordinator: this.config.group, age, k, step, ticket };
    this.callWorker(attempt, worker, 'do', request, (result: StepResult) => {
      tickets.set(worker, result.ticket);
      values.push(result.value);
      this.executeStep(attempt, k + 1);
    });
  }

  /**
   * Retransmits a request while the attempt is running.
   * @param onAborted called instead of `done` if the reply is ABORTED. Default: abort the attempt
   */
  protected callWorker<Reply>(
    attempt: Attempt,
    worker: string,
    method: string,
    request: object,
    done: (reply: Reply) => void,
    onAborted: () => void = () => this.abort(attempt),
  ): void {
    const onReply = (reply: Reply | 'ABORTED'): void => {
      if (reply === 'ABORTED') onAborted();
      else done(reply);
    };
    const { repeatMs } = this.config;
    const isOver = (): boolean => !this.running.has(attempt.tid);
    retryUntilReply(this.env, [worker], method, request, onReply, { repeatMs, isOver });
  }

  // --- Phase one --------------------------------------------------------------------------------

  /**
   * Sends PREPARE to all workers, and commits once all have voted PREPARED. Even a worker that only
   * served reads must vote, because a crash may have cost it the transaction's read locks.
   */
  protected prepare(attempt: Attempt): void {
    const { tid, tickets } = attempt;
    const missing = new Set(tickets.keys());
    for (const [worker, ticket] of tickets) {
      this.callWorker(attempt, worker, 'prepare', { tid, ticket }, () => {
        missing.delete(worker);
        if (missing.size === 0) this.commit(attempt);
      });
    }
  }

  protected onTimeout(attempt: Attempt): void {
    this.abort(attempt);
  }

  /**
   * Aborts a transaction attempt and schedules a retry. ABORT is sent only once, because workers
   * also poll for the outcome.
   */
  protected abort({ tid, tickets, request, isDecided }: Attempt): void {
    const { env, term } = this;
    if (isDecided || !this.running.delete(tid)) return;
    this.reportOutcome(tid, 'ABORTED');
    for (const worker of tickets.keys()) env.request(worker, 'abort', { tid }, () => {});
    env.setTimer(env.random.between(1, this.config.repeatMs), () => {
      if (term === this.term) this.startAttempt(request);
    });
  }

  // --- Phase two --------------------------------------------------------------------------------

  private commit(attempt: Attempt): void {
    const { term, finished } = this;
    const record = this.recordOf(attempt);
    attempt.isDecided = true;
    this.finished = [];
    this.env.point('coordinator:before-committed');
    const store = (done: () => void): void =>
      this.replica.submit({ op: 'commit', life: term, record, finished }, (isCommitted) => {
        if (isCommitted === true) done();
        // The commit was not confirmed, so another node has taken over as the coordinator. That
        // node will find the COMMITTED record in the replicated log if it was stored.
        else if (term === this.term) this.stepDown();
      });
    this.rules.decide(store, () => {
      this.running.delete(attempt.tid);
      this.announceCommit(record, attempt.request.reply);
    });
  }

  protected recordOf({ tid, tickets, request, values }: Attempt): CommitRecord {
    const { number, age } = request;
    return { tid, workers: [...tickets.keys()], client: age.client, number, values };
  }

  /**
   * Replies to the client, and sends COMMIT to each worker until that worker acknowledges it.
   * @param reply undefined after a restart. The client then gets its reply when it retransmits
   */
  protected announceCommit({ tid, workers, values }: CommitRecord, reply?: LaterReply): void {
    const { env, term } = this;
    const options = { repeatMs: this.config.repeatMs, isOver: () => term !== this.term };
    const missing = new Set(workers);
    this.reportOutcome(tid, 'COMMITTED');
    env.point('coordinator:after-committed');
    reply?.answer(values);
    for (const worker of workers) {
      const onAcknowledged = (): void => {
        missing.delete(worker);
        if (missing.size === 0) this.finished.push(tid);
      };
      retryUntilReply(env, [worker], 'commit', { tid }, onAcknowledged, options);
      env.point('coordinator:after-first-commit');
    }
  }

  private onOutcomeQuery(tid: string): Outcome | undefined {
    const startedIn = Number(tid.split('.')[1]);
    // Give no outcome if this node is not the active coordinator, or if the transaction started in
    // a later term than this node's. A deposed coordinator has no record of its successors'
    // transactions, and would wrongly presume that they aborted.
    if (this.term === 0 || startedIn > this.term) return undefined;
    return this.outcomes.hasRecord(tid) ? 'COMMITTED' : this.rules.presume(this.running.has(tid));
  }

  protected reportOutcome(tid: string, outcome: Outcome): void {
    this.env.show({ transaction: tid, state: outcome });
    this.config.report({ type: 'outcome', tid, outcome });
  }

  // --- Recovery and failover --------------------------------------------------------------------

  private watchLeadership(): void {
    if (!this.replica.isLeader()) this.stepDown();
    // Take over if this node is the Raft leader but has no current term as the coordinator. Its
    // term can be outdated if one of its own earlier takeovers was logged but never confirmed.
    else if (this.term === 0 || this.term < this.outcomes.state.life) this.takeOver();
    this.env.setTimer(this.config.repeatMs, () => this.watchLeadership());
  }

  /**
   * Takes over as the coordinator in a new term. This aborts all transactions without a commit
   * record, and announces the commit of the unfinished transactions that have one.
   */
  private takeOver(): void {
    this.replica.submit({ op: 'begin life' }, (term) => {
      if (typeof term !== 'number') return;
      this.stepDown();
      this.term = term;
      this.config.report({ type: 'leadership', isLeader: true });
      for (const record of this.outcomes.state.unfinished) this.announceCommit(record);
    });
  }

  private stepDown(): void {
    if (this.term !== 0) this.config.report({ type: 'leadership', isLeader: false });
    this.term = 0;
    this.requests.clear();
    this.running.clear();
    this.finished = [];
  }
}
